// Requests with several operations.

import { assertEquals } from "@std/assert";
import { z } from "zod";
import { jsonLength, lengths } from "../../core/data/lengths.ts";
import { boxes, ChangingCode } from "../../tests/rigs/changing_code.ts";
import { defineMachine } from "../machine/machine.ts";
import { makePaxosMember, makeVrReplica } from "../built_in_replicas.ts";

/** Its result is its state itself. */
const list = defineMachine({
  name: "list",
  doc: "Appends.",
  operation: z.object({ push: z.string().optional() }),
  result: z.array(z.string()),
  initial: () => ({ items: [] }),
  apply({ items }, { push }) {
    if (push !== undefined) items.push(push);
    return items;
  },
  isRead: ({ push }) => push === undefined,
});

const replicas = ["r1", "r2", "r3"];
const read = {};
const push = (push) => ({ push });

for (const make of [makeVrReplica, makePaxosMember]) {
  const code = make({ machines: new Map([["list", list]]) });

  const open = (more) => {
    const attrs = { replicas, machine: "list", ...more };
    const agents = replicas.map((id, at) => [id, { type: "code", box: boxes[at], attrs }]);
    const grid = new ChangingCode(Object.fromEntries(agents), code, {
      asks: ["request"],
      answers: ["reply"],
    });
    grid.world.runFor(1000);
    const ask = (fields) =>
      grid.ask(grid.leader().agent, { type: "request", client: "ann", ...fields }).outcome;
    const { session } = ask({ session: 0, request: 1, command: { kind: "open" } });
    let latest = 0;
    const send = ([operation, ...more], request = ++latest) =>
      ask({ session, request, command: { kind: "apply", operation }, more });
    return { grid, send };
  };

  for (const leaseMs of [0, 100]) {
    Deno.test(`${code.type}, leaseMs ${leaseMs}: a request ends before a refusal, a write after a first read, or a limit`, () => {
      const { send } = open({ leaseMs, batch: { operations: 4 } });
      const texts = ({ results }) => results.map((items) => items.join(""));
      assertEquals(texts(send([push("a"), read, push("b"), push(7), push("c")], 10)), [
        "a",
        "a",
        "ab",
      ]);
      assertEquals(texts(send([push("a"), read, push("b"), push(7), push("c")], 10)), [
        "a",
        "a",
        "ab",
      ]);
      assertEquals(send([push(7), push("c")], 11).kind, "refused");
      assertEquals(texts(send([read, read, push("c")], 12)), ["ab", "ab"]);
      assertEquals(texts(send([..."cdefg"].map(push), 13)).at(-1), "abcdef");
      const long = send([push("x".repeat(lengths.part / 10)), push("g"), push("h")], 14);
      assertEquals([long.results.length, jsonLength(long) < lengths.part], [2, true]);
      assertEquals(send([read, read, read], 15).results.map((items) => items.at(-1)), ["g", "g"]);
      const half = push("y".repeat(lengths.operation / 2));
      assertEquals(send([half, half], 16).kind, "applied");
    });
  }
}
