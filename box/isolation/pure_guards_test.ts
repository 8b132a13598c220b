import { assert, assertEquals, assertStringIncludes, assertThrows } from "@std/assert";
import { toFileUrl } from "@std/path";
import { z } from "zod";
import { defineAgent, defineWorkflow, rig } from "../../mod.ts";
import { Folder } from "../../tests/rigs/boxes.ts";
import { indexFieldsOf } from "../../core/contract/index_fields.ts";
import { searchTextOf } from "../../core/contract/search_text.ts";
import { installPureGuards } from "./pure_guards.ts";
import { runFor } from "./time_limit/interrupt.ts";

const before = new Date(5);
installPureGuards();

const { now } = Date;
class Day extends Date {}

const reads = {
  "Date.now()": [() => Date.now(), () => now()],
  "new Date()": [() => new Date(), () => new Day()],
  "Date()": [() => Date()],
  "Math.random()": [() => Math.random(), () => [1].map(Math.random)],
  "performance.now()": [
    () => performance.now(),
    () => process.hrtime(),
    () => process.hrtime.bigint(),
    () => process.uptime(),
  ],
  "crypto.randomUUID()": [() => crypto.randomUUID()],
  "crypto.getRandomValues()": [() => crypto.getRandomValues(new Uint8Array(1))],
  "Temporal.Now.plainDateISO()": [() => Temporal.Now.plainDateISO()],
};

const agentWith = (parts) =>
  defineAgent({
    type: "it",
    keyedBy: "key",
    protocol: { put: z.object({ key: z.string() }) },
    requests: { put: null },
    durable: () => ({}),
    record: z.object({}),
    apply() {},
    on: { put: (_, __, ctx) => ctx.append({}) },
    ...parts,
  });

/** Each calls `read` in the function of its name. */
const callers = {
  index: (read) => indexFieldsOf(agentWith({ index: () => ({ a: String(read()) }) }), {}),
  search: (read) => searchTextOf(agentWith({ search: () => String(read()) }), {}),
  apply: (read) => agentWith({ apply: () => void read() }).apply(new Map(), ["a", {}]),
  upgrade: (read) =>
    agentWith({ version: 2, upgrade: () => ({ a: read() }) }).upgrade(new Map([["a", {}]]), 1),
};

for (const [name, call] of Object.entries(callers)) {
  Deno.test(`the clock and random numbers throw in ${name}, and work again after it`, () => {
    for (const [what, all] of Object.entries(reads)) {
      for (const read of all) {
        assertThrows(() => call(read), TypeError, `${name}() must not call ${what}, since`);
        assert(read() !== undefined);
      }
    }
    call(() => [new Date(5), new Date(2020, 1), Date.UTC(2020), Date.parse("2020")]);
  });
}

Deno.test("the guarded Date makes the same dates", () => {
  assertEquals([new Date(5), new Date(before), structuredClone(before)], [before, before, before]);
  assertEquals([new Date(2020, 1, 3).getDate(), new Date(undefined).getTime()], [3, NaN]);
  assert(before instanceof Date && before.constructor === Date && new Day(5) instanceof Day);
  assertEquals([Date.name, typeof Date(), new Day(5).getTime()], ["Date", "string", 5]);
});

Deno.test("a package may read the clock in index", async () => {
  using folder = new Folder();
  const path = folder.write("node_modules/cache/index.mjs", "export const age = () => Date.now();");
  const { age } = await import(toFileUrl(path).href);
  assertEquals(callers.index(() => age() > 0), { a: "true" });
});

Deno.test("the clock works again after an index was interrupted", () => {
  const loop = () => {
    for (;;);
  };
  assertEquals(runFor(50, () => callers.index(loop)), undefined);
  assert(Date.now() > 0);
});

Deno.test("the clock throws in the index of a workflow, but not in its input schema", () => {
  const fieldsWith = (index) => {
    const input = z.object({ at: z.number().refine((at) => at < Date.now()) });
    const workflow = defineWorkflow({ type: "it", input, output: z.null(), index, *run() {} });
    const run = { ...workflow.derived.entity.durable(), beginning: { input: { at: 1 } } };
    return indexFieldsOf(workflow, run);
  };
  assertEquals(fieldsWith(({ at }) => ({ at })).at, 1);
  assertThrows(() => fieldsWith(() => ({ at: Date.now() })), TypeError, "index() must not call");
});

Deno.test("a rig refuses the clock in index with the same advice", () => {
  const agent = rig(agentWith({ index: () => ({ at: Date.now() }) }));
  const { message } = assertThrows(() => agent.request("ann", { type: "put", key: "a" }), Error);
  assertStringIncludes(message, "index() must not call Date.now(), since its result is stored");
});
