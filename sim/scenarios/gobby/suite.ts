import type { Suite } from "../suite.ts";
import { gobbyCases } from "./cases.ts";
import { gobbyScenario } from "./scenario.ts";

export const gobby: Suite = {
  scenario: gobbyScenario,
  show: {
    title: "Take a lock service's master away",
    hint:
      "Gobby lends locks, in the manner of Google's Chubby. Kill the master: another server takes over, and who held a lock still holds it.",
    answer: "kill@600=box_s2",
    sizes: {
      wide: 0,
      spares: 0,
      reconfigurations: 0,
      seats: 0,
      engine: 0,
      clients: 2,
      turns: 20,
      lease: 200,
      session: 500,
      drift: 0,
      reads: 0,
      line: 0,
      patience: 3,
      refresh: 300,
      suspensions: 0,
    },
  },
  cases: gobbyCases,
};
