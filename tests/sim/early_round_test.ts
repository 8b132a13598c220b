// The round that confirms a batch of reads may begin before the batch runs. Simulated runs must take
// that path, and the check of linearizability must notice a read that uses a round from before its
// arrival.

import { assert, assertEquals, assertMatch } from "@std/assert";
import type { ExecutorRules } from "../../agents/replicated/rules.ts";
import { faultNames } from "../../core/config/fault_kinds.ts";
import { runScenario } from "../../sim/search/run.ts";
import type { Scenario } from "../../sim/search/scenario.ts";
import { clientBoxes } from "../../sim/workload/request_sender.ts";
import { canarySeeds } from "../rigs/canary_seeds.ts";
import { clientsScenario, places, registerScenario } from "./register_trials.ts";

const earlyRound = "reads.early_round";

/** Cuts a leader and one client off from all other boxes, soon after an early round. */
function deposingScenario(place: object, rules?: Partial<ExecutorRules>): Scenario {
  const scenario = clientsScenario(place, rules, {
    gets: 12,
    sizes: { clients: [8, 8], requests: [15, 15], keys: [1, 1] },
    faults: { spares: faultNames.filter((kind) => kind !== "slow") },
  });
  return {
    ...scenario,
    play(stage) {
      const { world } = stage;
      let hasAimed = false;
      world.observe((event) => {
        if (hasAimed || event.kind !== "note" || event.note.event !== earlyRound) return;
        hasAimed = true;
        const minority = [event.box, ...clientBoxes(1)];
        const others = world.grid.boxes.filter((box) => !minority.includes(box));
        world.at(world.now + 20, () => {
          for (const box of minority) for (const other of others) world.cut(box, other);
        });
        world.at(world.now + 1000, () => world.heal());
      });
      return scenario.play(stage);
    },
  };
}

for (const [name, recorded] of Object.entries({ vr: 10, paxos: 1 })) {
  Deno.test(`${name}: the usual runs sometimes begin a round before its reads run`, () => {
    const scenario = registerScenario(places[name]);
    assert([1n, 2n, 3n, 4n, 5n, 6n, 7n, 8n].some((seed) => {
      const { failure, counters } = runScenario(scenario, seed, { brief: true });
      assertEquals(failure, undefined);
      return counters[`note.${earlyRound}`] > 0;
    }));
  });

  Deno.test(`canary: a read that uses a round from before its arrival is noticed, with ${name}`, () => {
    const failureOf = (seed: bigint, rules?: Partial<ExecutorRules>) =>
      runScenario(deposingScenario(places[name], rules), seed, { brief: true }).failure;
    for (const seed of canarySeeds(recorded, 20)) {
      const failure = failureOf(seed, { hadArrived: () => true });
      if (failure === undefined) continue;
      assertMatch(failure, /not linearizable/);
      return assertEquals(failureOf(seed), undefined);
    }
    assert(false, "nothing was noticed in 20 seeds");
  });
}
