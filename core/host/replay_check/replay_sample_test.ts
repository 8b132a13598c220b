// The sample finds what the guard of each step cannot: an impure `apply` or `durable`.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { Buffer } from "node:buffer";
import { defineAgent } from "ovid";
import { z } from "zod";
import { Stepper } from "../../../tests/rigs/stepper.ts";

const applying = {
  durable: () => ({ n: 0, rows: Array.from({ length: 200 }, () => ({ n: 0 })) }),
  record: z.int(),
  apply: (durable, n) => void (durable.n += n),
};

/** Runs an agent whose request `go` calls `act`. Its `go` returns the step's error, or "". */
function hosted(parts: object, act: (durable, ctx, n) => unknown, checks = false) {
  const agent = new Stepper(defineAgent({
    type: "it",
    protocol: { go: z.object({ key: z.string(), n: z.int() }), done: z.object({}) },
    requests: { go: "done" },
    on: { go: ({ durable }, { n }, ctx) => (act(durable, ctx, n), ctx.answer({ type: "done" })) },
    ...applying,
    ...parts,
  }));
  agent.options = { checks };
  // With the same definition, a restart would take a snapshot, which refuses a subclass.
  agent.restart({ ...agent.definition });
  let count = 0;
  const go = (n = 1): string => {
    agent.request("ann", ++count, { type: "go", key: "k", n });
    return agent.errors.splice(0).join();
  };
  return { agent, go };
}

for (const keys of [{}, { keyedBy: "key" }]) {
  const where = `${keys.keyedBy ? "with" : "without"} keys`;

  Deno.test(`a right handler runs once for each message, and does not fail, ${where}`, () => {
    let calls = 0;
    const { go } = hosted(keys, (_, ctx, n) => {
      calls++;
      ctx.append(1);
      if (keys.keyedBy && n % 3 === 0) ctx.delete();
      if (n % 2 === 0) ctx.append(1);
    });
    for (let n = 0; n < 12; n++) assertEquals(go(n), "");
    assertEquals(calls, 12);
  });
}

Deno.test("canary: a subclass that durable makes gets a warning in a step that stores nothing", () => {
  const { agent, go } = hosted(
    { durable: () => ({ map: new (class extends Map {})() }) },
    () => {},
  );
  assertEquals([go(), agent.notes.includes("state.unstored")], ["", true]);
});

Deno.test("canary: a box fails a step whose initial state or apply depends on its module", () => {
  let count = 0;
  const own = [
    { durable: () => ({ n: count++ }) },
    { apply: (durable) => void (durable.n = count++) },
  ];
  for (const parts of own) {
    const { go } = hosted({ keyedBy: "key", ...parts }, (_, ctx) => ctx.append(1));
    assertMatch(go(), /would change durable.n after on.go/);
  }
});

Deno.test("a rig applies a record once", () => {
  let applied = 0;
  const { go } = hosted({ apply: () => void applied++ }, (_, ctx) => ctx.append(1), true);
  assertEquals([go(), applied], ["", 1]);
});

Deno.test("a Buffer and a shared object are no mistakes", () => {
  const apply = (durable) => {
    durable.bytes = Buffer.from("a");
    durable.alias ??= durable.rows;
    durable.alias.push(1);
  };
  const { go } = hosted({ apply }, (_, ctx) => ctx.append(1));
  assertEquals([1, 2, 3].map(go), ["", "", ""]);
});

Deno.test("a busy handler is checked seldom, and again as time passes", () => {
  let applied = 0;
  const apply = ({ rows }, n) => void (applied++, n < 0 && (rows[0].n = applied));
  const { agent, go } = hosted({ apply }, (_, ctx, n) => ctx.append(n));
  for (let n = 0; n < 1000; n++) go(n);
  assert(applied > 1010 && applied < 1100, `${applied - 1000} replays`);
  agent.advance(1000);
  assertMatch(go(-1), /would change durable.rows\[0\].n/);
});

Deno.test("the largest fields of a state are not copied", () => {
  let reads = 0;
  const large = new Proxy(Array(50_000).fill(0), {
    get: (list, name) => (reads += Number(name === "0"), Reflect.get(list, name)),
  });
  const { go } = hosted({ durable: () => ({ large, n: 0 }) }, () => {}, true);
  reads = 0;
  assertEquals([go(), reads], ["", 0]);
});
