import { vrReplica } from "../../../agents/built_in_replicas.ts";
import { shownGroup } from "../group/scenario.ts";
import type { Suite } from "../suite.ts";
import { vrCast } from "./cast.ts";
import { vrSubject } from "./explore.ts";
import { vrScenario, vrScenarioOf } from "./scenario.ts";

export const vr: Suite = {
  scenario: vrScenario,
  show: {
    title: "Kill the primary",
    hint:
      "Three replicas of a store agree by Viewstamped Replication. Kill the primary: the other two choose a new one, and no answer is lost.",
    answer: "kill@250=box_r1",
    sizes: { replicas: 3, ...shownGroup },
  },
  replica: vrReplica,
  scenarioOf: (variant) => vrScenarioOf(variant),
  cast: vrCast,
  subject: vrSubject,
};
