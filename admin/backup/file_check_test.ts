import { assert, assertEquals } from "@std/assert";
import {
  concat,
  encodeGroup,
  encodeJournalHeader,
  encodeSnapshot,
} from "../../core/host/journal/journal_format.ts";
import { agentId } from "../../core/id.ts";
import { checkOf } from "./file_check.ts";

const agent = agentId("a");
const groups = [7, 8, 9].map((sequence) =>
  encodeGroup(sequence, [{ agent, record: "1".repeat(10 * sequence) }])
);
const files = {
  "journal-2": concat([encodeJournalHeader({ generation: 2, sequence: 7 }), ...groups]),
  "snapshot-2": encodeSnapshot(2, new Map([[agent, { version: 1, durable: ["1".repeat(200)] }]])),
};

function validate(
  name: string,
  bytes: Uint8Array,
  partLength: number,
  from = 0,
): string | undefined {
  const check = checkOf(name, from);
  for (let at = 0; at < bytes.length; at += partLength) {
    const why = check(
      bytes.subarray(at, at + partLength),
      Math.max(0, bytes.length - at - partLength),
    );
    if (why !== undefined) return why;
  }
}

for (const [name, bytes] of Object.entries(files)) {
  Deno.test(`checkOf() passes ${name} in any parts, and finds a wrong bit in each byte`, () => {
    for (let at = 0; at < bytes.length; at++) {
      assertEquals(validate(name, bytes, 60 + at), undefined);
      assert(validate(name, bytes.with(at, bytes[at] ^ 1 << at % 8), 60 + at % 50), `byte ${at}`);
    }
  });
}

Deno.test("checkOf() goes on in a journal after an earlier point, and finds a group out of order", () => {
  assertEquals(validate("journal-2", concat(groups), 1, 100), undefined);
  assertEquals(
    validate("journal-2", concat(groups.toReversed()), 1, 100),
    "found group 8, expected group 10",
  );
});
