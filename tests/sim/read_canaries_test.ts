// Each condition on which a query's answer overtakes writes is broken in turn, and the simulator
// must notice. With all conditions in force, the same seed finds nothing.

import { assert, assertEquals, assertMatch } from "@std/assert";
import type { ExecutorRules } from "../../agents/replicated/rules.ts";
import { RecentWrites } from "../../core/host/handlers/recent_writes.ts";
import { runScenario } from "../../sim/search/run.ts";
import { canarySeeds } from "../rigs/canary_seeds.ts";
import { places, registerScenario } from "./register_trials.ts";

interface Breakage {
  readonly rules?: Partial<ExecutorRules>;
  readonly add?: RecentWrites["add"];
}

/** The first of these seeds that fails, with its failure. */
function firstCaught(place: object, breakage: Breakage, seeds: Iterable<bigint>) {
  const scenario = registerScenario(place, breakage.rules);
  const { add } = RecentWrites.prototype;
  RecentWrites.prototype.add = breakage.add ?? add;
  try {
    for (const seed of seeds) {
      const { failure } = runScenario(scenario, seed, { brief: true });
      if (failure !== undefined) return { seed, failure };
    }
  } finally {
    RecentWrites.prototype.add = add;
  }
}

const canaries = [
  {
    what: "a read of an uncommitted write",
    breakage: { add() {} },
    failure: /which is on [01] disks/,
    seeds: { "one box": 1, vr: 2, paxos: 2 },
  },
  {
    what: "a read before the leader has synced its vote",
    breakage: { rules: { writesBeforeRead: () => 0 } },
    failure: /which is on 1 disks/,
    seeds: { vr: 119, paxos: 122 },
  },
  {
    what: "a read from a deposed leader",
    breakage: { rules: { mayRead: () => true } },
    failure: /is answered in term|not linearizable/,
    seeds: { vr: 11, paxos: 10 },
  },
];

for (const { what, breakage, failure, seeds } of canaries) {
  for (const [name, recorded] of Object.entries(seeds)) {
    Deno.test(`canary: ${what} is noticed, with ${name}`, () => {
      const caught = firstCaught(places[name], breakage, canarySeeds(recorded, 400));
      assert(caught !== undefined, "nothing was noticed in 400 seeds");
      assertMatch(caught.failure, failure);
      assertEquals(firstCaught(places[name], {}, [caught.seed]), undefined);
    });
  }
}
