import { assert, assertEquals, assertStrictEquals, assertThrows } from "@std/assert";
import { z } from "zod";
import { keepShared } from "../../../core/data/sharing.ts";
import { defineAgent } from "../../../core/definitions/define.ts";
import { agentId } from "../../../core/id.ts";
import { graft, replaceBySnapshot } from "./own_snapshot.ts";
import { plainGrid } from "../plain_grid.ts";
import { World } from "../world.ts";

const agent = agentId("bank");

function stateOf() {
  const account = { at: new Date(5), mean: NaN, bytes: new Uint8Array([1]), tags: new Set([{}]) };
  return { byName: new Map([["ann", account]]), all: [account] };
}

Deno.test("replaceBySnapshot() touches nothing that survives", () => {
  const state = keepShared(stateOf());
  const [account] = state.all;
  assertEquals(replaceBySnapshot(agent, state), []);
  assertStrictEquals(state.byName.get("ann"), account);
  assertStrictEquals(state.all[0], account);
});

Deno.test("replaceBySnapshot() splits an object that the snapshot writes twice", () => {
  const state = stateOf();
  assertEquals(replaceBySnapshot(agent, state), ["durable.all.0"]);
  assertEquals(state, stateOf());
  assert(state.all[0] !== state.byName.get("ann"));
});

Deno.test("replaceBySnapshot() names the agent whose state cannot be written", () => {
  assertThrows(() => replaceBySnapshot(agent, { act() {} }), Error, '"bank" does not survive');
});

Deno.test("graft() makes a state what was read, in the objects that it has", () => {
  const inner = { at: new Date(5), mean: NaN, gone: 1 };
  const state = { inner, list: [1, 2], map: new Map([["a", 1]]), set: new Set([1, 2]) };
  const read = {
    inner: { at: "1970", mean: null },
    list: [1],
    map: new Map([["b", 1]]),
    set: new Set([2]),
  };
  assert(graft(state, structuredClone(read)).includes("durable.inner.at"));
  assertEquals<unknown>(state, read);
  assertStrictEquals(state.inner, inner);
});

Deno.test("graft() keeps an object that comes back with another prototype", () => {
  const table = Object.create(null);
  const state = { table };
  assertEquals(graft(state, { table: {} }), ["durable.table"]);
  assert(state.table === table && "constructor" in table);
});

Deno.test("World.replaceBySnapshot() lets an agent go on with what its snapshot holds", () => {
  const hiding = defineAgent({
    type: "hiding",
    doc: "Keeps a field where no snapshot looks.",
    protocol: {},
    record: z.object({}),
    durable: () => ({ list: Object.assign([1], { hidden: 2 }) }),
    apply() {},
    on: {},
  });
  const grid = plainGrid({ it: { type: "hiding", box: "b1" } });
  const world = new World({ grid, definitions: [hiding], seed: 1n });
  assertEquals(world.replaceBySnapshot("b1"), 0);
  world.start();
  assertEquals(world.replaceBySnapshot("b1"), 1);
  assertEquals(Object.keys(Object(world.stateOf("it")).durable.list), ["0"]);
  assert(world.transcript.lines().some((line) => line.includes("snapshot.differs")));
});
