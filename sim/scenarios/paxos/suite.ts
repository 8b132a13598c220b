import { paxosMember } from "../../../agents/built_in_replicas.ts";
import { shownGroup } from "../group/scenario.ts";
import type { Suite } from "../suite.ts";
import { paxosSubject } from "./explore.ts";
import { paxosScenario, paxosScenarioOf } from "./scenario.ts";

export const paxos: Suite = {
  scenario: paxosScenario,
  show: {
    title: "Cut off the leader",
    hint:
      "Three replicas agree by Multi-Paxos. Cut the leader off from the others: they choose another one, and what the old one proposes is never decided.",
    answer: "cut@250=box_r1",
    sizes: { replicas: 3, ...shownGroup },
  },
  replica: paxosMember,
  scenarioOf: (variant) => paxosScenarioOf(variant),
  subject: paxosSubject,
};
