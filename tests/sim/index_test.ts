// Each store makes its own index. It must be right wherever the entities have come from, and whichever code the others run.

import { assert, assertEquals, assertMatch, assertThrows } from "@std/assert";
import { vrClient } from "../../agents/group/client/client.ts";
import { asNew } from "../../agents/new_group.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { faultNames } from "../../core/config/fault_kinds.ts";
import { simulationSchema } from "../../core/config/simulation.ts";
import { roleOf } from "../../core/grid/parts.ts";
import { gridScenario } from "../../sim/grid/scenario.ts";
import { runScenario } from "../../sim/search/run.ts";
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
import { agentIn } from "../../core/host/inner_view.ts";

const byParity = ({ total }) => ({ isPicked: total % 2 === 1 });
const bySize = ({ total }) => ({ isPicked: total > 8 });
const where = { isPicked: true };
const totals = Array.from({ length: 12 }, (_, at) => at + 1);
const keyOf = (total: number) => `n${100 + total}`;
const keysOf = (entities) => entities.map(({ key }) => key).filter((key) => key.startsWith("n"));
const expectedBy = (index) => totals.filter((total) => index({ total }).isPicked).map(keyOf);
const typesOf = (index, more = {}) => ({ "./counter.ts": { ...keyedCounter, index, ...more } });
const three = { boxes: [a, b, c] };

function programOf(place: object, index, more = {}) {
  const { grid } = written({ counter: counterOn(place) });
  const definitions = withParts(
    new Map(Object.entries({ ...typesOf(index, more), [vrClient.type]: vrClient })),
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
      roleOf(type) === "executor" && agentIn(world.inspect(id))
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

const byDigits = ({ total }) => ({ rank: total % 7 - 2.5, digits: [...String(total)] });
const sorted = { sortable: ["rank"] };

function scenarioWith(place: object, index, more = {}) {
  const { laterGrid: grid, definitions } = programOf(place, index, more);
  const simulation = simulationSchema.parse(counting());
  return gridScenario({ name: "counter", grid, definitions, simulation, invariants: [] });
}

Deno.test("arrays, ranges, orders and counts are right under faults during a change of shards", async () => {
  const grids = [2, 3].map((into) => ({ counter: counterOn(shards(into)("key")) }));
  assert((await passChange({ grids, types: typesOf(byDigits, sorted) }, 2))("counts checked") > 0);
});

/** Stores that get another text for each `fields` row, or none if `change` returns undefined. */
const miswriting = (change) => ({
  storeRules: {
    transactionsOf: (changes) => [changes.flatMap(([table, key, value]) => {
      if (table !== "indexed" || !key.startsWith("fields ")) return [[table, key, value]];
      const text = value && change(value, key);
      return text === undefined ? [] : [[table, key, text]];
    })],
  },
});

/** Changes the fields of each message that the operator sends, or gets. */
const distorting = ({ question = (_) => ({}), answer = (_) => ({}) }) => ({
  world({ operator }: World) {
    const ask = operator.ask.bind(operator);
    operator.ask = (agent, sent, then) =>
      ask(agent, { ...sent, ...question(sent) }, (got) => then({ ...got, ...answer(got) }));
  },
});

const sharded = () => scenarioWith(shards(2)("key"), byParity);
const ordered = () => scenarioWith({ box: a }, byDigits, sorted);
const wrongEntity = /the list of counter where .* has .* for "key\d", expected/;

const canaries = {
  "a list that lacks an entity": [
    sharded,
    miswriting(() => undefined),
    /has nothing for "key\d", expected/,
  ],
  "a list that has wrong fields": [
    sharded,
    miswriting((row) => row.replace("}", ',"more":1}')),
    wrongEntity,
  ],
  "a list that misses an element of an array": [
    ordered,
    miswriting((row) => row.replace(/("digits":\[)"\d",?/, "$1")),
    /where .*"digits".* expected/,
  ],
  "an order that has wrong values": [
    ordered,
    miswriting((row) => row.replace(/"rank":[^,]+/, '"rank":-2.5')),
    /"rank".* (out of order|expected)/,
  ],
  "a page in the wrong order": [
    ordered,
    distorting({ answer: ({ items }) => ({ items: items?.toReversed() }) }),
    /out of order/,
  ],
  "a range that includes its open end": [
    ordered,
    distorting({
      question: ({ where }) => ({
        where: JSON.parse(JSON.stringify(where).replace(/"([gl]t)"/, '"$1e"')),
      }),
    }),
    /"[gl]t".* expected (nothing|at most)/,
  ],
  "a count that is too high": [
    ordered,
    distorting({ answer: ({ count }) => ({ count: count + 1 }) }),
    /the count of counter .* is \d+, expected at most/,
  ],
  "a count that lacks a value": [
    ordered,
    distorting({ answer: ({ counts }) => ({ counts: counts?.slice(1) }) }),
    /the count of counter .* by .* is 0 for .*, expected at least/,
  ],
};

for (const [what, [scenarioFor, { storeRules, world }, expected]] of Object.entries(canaries)) {
  Deno.test(`canary: ${what} is noticed within 50 seeds`, () => {
    const whole = scenarioFor();
    const { seed = "", failure = "" } = Array(50).keys()
      .map((at) => runScenario({ ...whole, storeRules }, BigInt(at + 1), { brief: true, world }))
      // One fault can also trip the check of counts, which says nothing about the check of lists.
      .find(({ failure }) => expected.test(failure ?? "")) ?? {};
    console.log(`${what}: seed ${seed}`);
    assertMatch(failure, expected);
    assertEquals(runScenario(whole, BigInt(seed)).failure, undefined);
  });
}

Deno.test("canary: a host that ignores unique is noticed within 50 seeds", () => {
  const whole = scenarioWith({ box: a }, byParity, { unique: ["isPicked"] });
  const { definitions } = scenarioWith({ box: a }, byParity);
  const { seed = "", failure = "" } = Array(50).keys()
    .map((at) => runScenario({ ...whole, definitions }, BigInt(at + 1), { brief: true }))
    .find(({ failure }) => failure !== undefined) ?? {};
  assertMatch(failure, /the unique field isPicked of counter is \w+ for both "key\d" and "key\d"/);
  assertEquals(runScenario(whole, BigInt(seed)).failure, undefined);
});
