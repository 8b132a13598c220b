// Each store makes its own index. It must be right wherever the entities have come from, and whichever code the others run.

import { assert, assertEquals, assertMatch, assertThrows } from "@std/assert";
import { vrClient } from "../../agents/group/client.ts";
import { asNew } from "../../agents/new_group.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { faultNames } from "../../core/config/fault_kinds.ts";
import { simulationSchema } from "../../core/config/simulation.ts";
import { agentIn } from "../../core/host/whole_agents.ts";
import { roleOf } from "../../core/grid/parts.ts";
import { gridScenario } from "../../sim/grid/scenario.ts";
import { runScenario } from "../../sim/runs/run.ts";
import { World } from "../../sim/world/world.ts";
import {
  a,
  b,
  c,
  counterOn,
  counting,
  d,
  keyedCounter,
  passChange,
  scenarioOf,
  written,
} from "../rigs/change.ts";
import { shards } from "./shards_trials.ts";

const byParity = ({ total }) => ({ isPicked: total % 2 === 1 });
const bySize = ({ total }) => ({ isPicked: total > 8 });
const where = { isPicked: true };
const totals = Array.from({ length: 12 }, (_, at) => at + 1);
const keyOf = (total: number) => `n${100 + total}`;
const keysOf = (entities) => entities.map(({ key }) => key).filter((key) => key.startsWith("n"));
const expectedBy = (index) => totals.filter((total) => index({ total }).isPicked).map(keyOf);
const typesOf = (index) => ({ "./counter.ts": { ...keyedCounter, index } });
const three = { boxes: [a, b, c] };

function programOf(place: object, index) {
  const { grid } = written({ counter: counterOn(place) });
  const definitions = withParts(
    new Map(Object.entries({ ...typesOf(index), [vrClient.type]: vrClient })),
    grid,
  );
  return { grid: asNew(grid, definitions), laterGrid: grid, definitions };
}

function fill(world: World, then: () => void): void {
  let left = totals.length;
  for (const amount of totals) {
    world.operator.ask(
      "counter",
      { type: "add", key: keyOf(amount), amount },
      () => --left || then(),
    );
  }
}

function filled(options): World {
  const world = new World({ ...options, seed: 1n });
  let isFilled = false;
  world.start();
  fill(world, () => isFilled = true);
  world.runUntil(() => isFilled);
  return world;
}

/** Restarts the box that runs the agent, until this one does. */
function listOn(world: World, box: string): string[] {
  for (let turn = 0; turn < 10; turn++) {
    const { entities } = world.operator.list("counter", { where });
    const leader = world.grid.agents.values().find(({ id, type }) =>
      roleOf(type) === "executor" && agentIn(world.stateOf(id) ?? {})
    ).box;
    if (leader === box) {
      return keysOf(entities);
    }
    world.crash(leader);
    world.operator.entity("counter", "any");
    world.start(leader);
    world.runFor(500);
  }
  throw new Error(`${box} never runs the agent`);
}

Deno.test("a replica whose store was copied has the index", () => {
  const world = filled(programOf(three, byParity));
  let isCopied = false;
  world.observe(({ note }) => void (isCopied ||= note?.event === "store.copied"));
  for (let count = 0, isDone; count < 600; count++, isDone = false) {
    world.operator.ask("counter", { type: "add", key: "other", amount: 2 }, () => isDone = true);
    world.runUntil(() => isDone);
  }
  world.crash(b);
  world.loseDisk(b);
  world.start(b);
  world.runUntil(() => isCopied);
  world.runFor(1000);
  assertEquals(listOn(world, b), expectedBy(byParity));
  assertThrows(() => world.operator.list("conter"), RangeError, "no such agent");
});

Deno.test("while boxes have different code for the index, each lists by its own", () => {
  const world = filled({
    ...programOf(three, bySize),
    old: { ...programOf(three, byParity), ...three },
  });
  world.observe(({ note }) => assert(note?.event !== "replicas.differ"));
  world.upgrade(b);
  world.restart(b);
  assertEquals(
    [a, b, c].map((box) => listOn(world, box)),
    [byParity, bySize, byParity].map(expectedBy),
  );
});

const changes = {
  "a move to another box": [{ box: a }, { box: b }],
  "a move to three boxes": [{ box: d }, three],
  "a change from 2 shards to 3": [shards(2)("key"), shards(3)("key")],
  "a change from 3 shards to one box": [shards(3)("key"), { box: a }],
};

for (const [change, places] of Object.entries(changes)) {
  const trial = {
    grids: places.map((place) => ({ counter: counterOn(place) })),
    types: typesOf(byParity),
  };

  Deno.test(`a cursor spans ${change}`, () => {
    let first, rest;
    const conclude = ({ operator }: World) =>
      rest = operator.list("counter", { where, after: first.next });
    const begin = (world: World) =>
      fill(
        world,
        () =>
          world.operator.ask("counter", { type: "ovid.list", where, limit: 4 }, (page) => {
            assertEquals(world.grid.boxes.filter((box) => world.staging.orderOf(box) > 0), []);
            first = page;
          }),
      );
    const { failure } = runScenario(scenarioOf({ ...trial, conclude }), 1n, {
      changes: { without: faultNames },
      world: (world) => world.at(1, () => begin(world)),
    });
    assertEquals(failure, undefined);
    assert(keysOf(first.items).length > 0);
    assertEquals(keysOf([...first.items, ...rest.entities]), expectedBy(byParity));
  });

  Deno.test(`lists are right under faults during ${change}`, async () => {
    assert((await passChange(trial, 1))("lists checked") > 0);
  });
}

const canaries = {
  "lacks an entity": ([table, key]) => table === "indexed" && key.startsWith("value"),
  "has wrong fields": ([table, key]) => table === "indexed" && key.startsWith("fields"),
};

for (const [what, isLost] of Object.entries(canaries)) {
  Deno.test(`canary: a list that ${what} is noticed within 50 seeds`, () => {
    const { laterGrid: grid, definitions } = programOf(shards(2)("key"), byParity);
    const simulation = simulationSchema.parse(counting());
    const whole = gridScenario({ name: "counter", grid, definitions, simulation, invariants: [] });
    const storeRules = { transactionsOf: (changes) => [changes.filter((each) => !isLost(each))] };
    const { seed = "", failure = "" } = Array(50).keys()
      .map((at) => runScenario({ ...whole, storeRules }, BigInt(at + 1), { brief: true }))
      .find(({ failure }) => failure !== undefined) ?? {};
    console.log(`a list ${what}: seed ${seed}`);
    assertMatch(failure, /the list of counter where .* has .* for "key\d", expected/);
    assertEquals(runScenario(whole, BigInt(seed)).failure, undefined);
  });
}
