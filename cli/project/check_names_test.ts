import { assertEquals, assertMatch } from "@std/assert";
import { z } from "zod";
import { unusableNames } from "./check_names.ts";

function warningsOf(name: string, fields = {}): string {
  const protocol = { [name]: z.object(fields), ok: z.object({}) };
  const findings = unusableNames("it", { protocol, requests: { [name]: "ok" } });
  return findings.map(({ found }) => found).join("\n");
}

Deno.test("unusableNames() finds the names that cannot work", () => {
  assertMatch(warningsOf("ovid.list"), /"ovid.list" has the reserved prefix/);
  assertMatch(warningsOf("add", { "ovid.shard": z.int() }), /field "ovid.shard"/);
  assertMatch(warningsOf("add", { valueOf: z.int().optional() }), /optional field "valueOf"/);
  for (const type of [z.enum(["bug", "idea"]), z.literal("bug"), z.int()]) {
    assertMatch(warningsOf("add", { type }), /its own field "type"/);
  }
});

Deno.test("unusableNames() accepts the names that work", () => {
  assertEquals(warningsOf("text", { type: z.literal("text"), valueOf: z.int() }), "");
  assertEquals(warningsOf("toString", { type: z.string(), of: z.object({ type: z.int() }) }), "");
});
