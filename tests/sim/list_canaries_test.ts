// The rules of core/host/handlers/list_writes.ts are broken in turn, and the simulator must notice.
// With all rules in force, the same seed finds nothing.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { ListWrites } from "../../core/host/handlers/list_writes.ts";
import { RecentWrites } from "../../core/host/handlers/recent_writes.ts";
import { runScenario } from "../../sim/search/run.ts";
import { canarySeeds } from "../rigs/canary_seeds.ts";
import { cardScenario } from "./list_trials.ts";
import { places } from "./register_trials.ts";

const { add } = RecentWrites.prototype;
const { of } = ListWrites.prototype;

/** Forgets the writes under the keys that match. */
const without = (pattern: RegExp) => ({
  add(key, write) {
    if (!pattern.test(key)) add.call(this, key, write);
  },
});

/** Judges each list by other reads than it has made. */
const misread = (change) => ({
  of(reads) {
    return of.call(this, { ...reads, ...change(reads) });
  },
});

const misreadFilter = (change) =>
  misread(({ filter }) => ({ filter: { ...filter, ...change(filter) } }));

/** The first of these seeds that fails, with its failure. */
function firstCaught(place: object, breakage, seeds: Iterable<bigint>) {
  const scenario = cardScenario(place);
  RecentWrites.prototype.add = breakage.add ?? add;
  ListWrites.prototype.of = breakage.of ?? of;
  try {
    for (const seed of seeds) {
      const { failure } = runScenario(scenario, seed, { brief: true });
      if (failure !== undefined) return { seed, failure };
    }
  } finally {
    RecentWrites.prototype.add = add;
    ListWrites.prototype.of = of;
  }
}

const canaries = [
  {
    what: "the writes of its own entities",
    breakage: without(/^[a-z]$/),
    seeds: { "one box": 3, vr: 15, shards: 90 },
  },
  {
    what: "creations and deletions",
    breakage: without(/^exists$/),
    seeds: { "one box": 3, paxos: 13, shards: 15 },
  },
  {
    what: "a field of its filter",
    breakage: misread(({ fields }) => ({ fields: fields.filter((each) => each === "rank") })),
    seeds: { "one box": 3, vr: 15 },
  },
  {
    what: "the field of its order or its count",
    breakage: misread(({ filter }) => ({ fields: filter.conditions.map(({ field }) => field) })),
    seeds: { "one box": 3, vr: 15 },
  },
  {
    what: "the elements of an array",
    breakage: without(/^value tags /),
    seeds: { "one box": 3 },
  },
  {
    what: "all values of a condition but the first",
    breakage: misreadFilter(({ conditions }) => ({
      conditions: conditions.map(({ sortKeys, ...condition }) => ({
        ...condition,
        sortKeys: sortKeys && new Set(sortKeys.values().take(1)),
      })),
    })),
    seeds: { "one box": 9 },
  },
  {
    what: "a change of the text that it searches",
    breakage: misreadFilter(() => ({ terms: [] })),
    seeds: { "one box": 25 },
  },
  {
    what: "that a condition is negated",
    breakage: misreadFilter(({ conditions }) => ({
      conditions: conditions.map((condition) => ({ ...condition, isNegated: false })),
    })),
    seeds: { "one box": 3 },
  },
  {
    what: "the entities behind it",
    breakage: {
      of(reads) {
        return reads.shown.length === 0 ? of.call(this, reads) : 0;
      },
    },
    seeds: { "one box": 3, vr: 15 },
  },
];

for (const { what, breakage, seeds } of canaries) {
  for (const [name, recorded] of Object.entries(seeds)) {
    Deno.test(`canary: a page that overlooks ${what} is noticed, with ${name}`, () => {
      const caught = firstCaught(places[name], breakage, canarySeeds(recorded, 400));
      assert(caught !== undefined, "nothing was noticed in 400 seeds");
      assertMatch(caught.failure, /which no durable versions explain/);
      assertEquals(firstCaught(places[name], {}, [caught.seed]), undefined);
    });
  }
}
