// The two ways to find a mistake: random runs with shrinking, and exhaustive search. Both find it, and the search gives
// the shorter story.

import { assert, assertEquals, assertLess } from "@std/assert";
import { makeVrReplica } from "../../agents/built_in_replicas.ts";
import { impatientVr, vrSubject } from "../../sim/scenarios/vr/explore.ts";
import { runScenario } from "../../sim/search/run.ts";
import { vrScenarioOf } from "../../sim/scenarios/vr/scenario.ts";
import { shrink } from "../../sim/search/shrink.ts";
import { explore } from "../rigs/explore.ts";
import { withAgents } from "../rigs/with_agents.ts";

const broken = makeVrReplica({
  rules: {
    ...impatientVr,
    chooseLog: (votes) => [...votes].sort(([, a], [, b]) => a.op - b.op)[0]?.[0],
  },
});

const name =
  "a new primary that takes the shortest log: the search tells a shorter story than any run";

Deno.test(name, async () => {
  const scenario = vrScenarioOf(broken);
  let seed = 1n;
  while (runScenario(scenario, seed).verdict === "fine") seed++;
  const { result } = await shrink(scenario, seed, {}, { seedsMax: 100 });
  assertEquals(result.verdict, "safety");
  const { violation } = explore(withAgents(vrSubject, broken));
  assert(violation !== undefined);
  // Each event of a run is a line of a story, too.
  assertLess(violation.story.length, result.events);
});
