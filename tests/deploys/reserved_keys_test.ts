// An agent without rows can have entities under the keys that rows would use, as in every release before rows.

import { assert, assertEquals, assertMatch, assertThrows } from "@std/assert";
import { z } from "zod";
import { headKeyOf, migratedKey, ownedPrefix, purgeKeyOf } from "../../core/contract/owned_keys.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { seededRandom } from "../../core/random.ts";
import { inGrids, onHost } from "../property/lists/placements.ts";
import { a, b, c } from "../rigs/change.ts";
import { slow } from "../rigs/slow.ts";
import { Stepper } from "../rigs/stepper.ts";
import { Deployment } from "./deployment.ts";

const head = headKeyOf("a");
const keys = ["a", ownedPrefix, head, `${head}notes 1 4bff `, purgeKeyOf("a"), migratedKey, "é"];

/** The step to version 2 multiplies each count by 10. */
const codeOf = (version = 1, hasRows = false) =>
  defineAgent({
    type: "it",
    version,
    keyedBy: "key",
    protocol: {
      add: z.object({ key: z.string() }),
      drop: z.object({ key: z.string() }),
      is: z.object({ count: z.int() }),
    },
    requests: { add: "is", drop: null },
    durable: z.object({ count: z.int().default(0) }),
    index: ({ count }) => ({ count }),
    ...version > 1 && { upgrade: { 2: ({ count }) => ({ count: 10 * count }) } },
    ...hasRows && { rows: { notes: { schema: z.object({}) } } },
    on: {
      add({ durable }, _, ctx) {
        ctx.update({ count: durable.count + 1 });
        return { count: ctx.rows.notes?.add({}) ?? durable.count };
      },
      drop: (_, __, ctx) => ctx.delete(),
    },
  });

function play(place): void {
  const placement = place(codeOf(), seededRandom(1n));
  const addToAll = (count: number) => {
    const answers = placement.send(keys.map((key) => ({ type: "add", key })));
    assertEquals(answers.map((each) => each.count ?? each.why), keys.map(() => count));
    placement.wait(2000);
    const [{ items }] = placement.send([{ type: "ovid.entities", where: { count } }]);
    assertEquals(items.map(({ key }) => key).sort(), keys.toSorted());
  };
  addToAll(1);
  placement.deploy(codeOf());
  addToAll(2);
  placement.flush?.();
  placement.deploy(codeOf(2));
  placement.wait(2000);
  addToAll(21);
  for (let count = 22; placement.change(); count++) addToAll(count);
}

Deno.test("entities with the prefix of rows outlast crashes, flushes and upgrades", () =>
  play(onHost));

slow.test("entities with the prefix of rows outlast moves and changes of shards", () => {
  const sharded = (into: number) => ({ boxes: [a, b, c], shard: { by: "key", into } });
  play(inGrids({ box: a }, sharded(2), sharded(3), { box: b }));
});

Deno.test("without a disk they outlast a snapshot, and keep handlers from using rows", () => {
  const agent = new Stepper(codeOf());
  let number = 0;
  const add = (key) => agent.request("ann", ++number, { type: "add", key })[0];
  keys.forEach(add);
  agent.compact();
  keys.forEach(add);
  agent.restart(codeOf(1, true));
  assertMatch(add("a").why, /Cannot use rows: it has the entity "\\u007fr\\u007f"/);
  agent.restart(codeOf(2));
  assertEquals(keys.map((key) => add(key).count), keys.map(() => 21));
});

for (const [place, isReplicated] of Object.entries({ "one box": false, "three boxes": true })) {
  Deno.test(`an agent gains rows only without such an entity, and never has one again: ${place}`, () => {
    const types = { asks: ["add", "drop"], answers: ["is", "done"] };
    const it = new Deployment(codeOf(), { seed: 1, types, isReplicated });
    it.ask({ type: "add", key: head });
    assertMatch(it.deploy(codeOf(1, true)), /it has the entity "\\u007fr\\u007f5a ".*delete it/);
    assertEquals(it.ask({ type: "add", key: head }).count, 2);
    it.ask({ type: "drop", key: head });
    it.settle();
    assertEquals(it.deploy(codeOf(1, true)), undefined);
    assertEquals(it.ask({ type: "add", key: "a" }).count, 1);
    assertEquals(it.deploy(codeOf()), undefined);
    assertThrows(() => it.grid.ask("it", { type: "drop", key: head }), Error, "Timed out");
    assert(it.grid.notes.some(({ detail }) => detail?.why?.includes("the agent has had rows")));
    assertEquals(it.deploy(codeOf(1, true)), undefined);
    assertEquals(it.ask({ type: "add", key: "a" }).count, 2);
  });
}
