import type { Suite } from "../suite.ts";
import { kvsCast } from "./cast.ts";
import { kvsSubject } from "./explore.ts";
import { kvsScenario } from "./scenario.ts";

export const kvs: Suite = {
  scenario: kvsScenario,
  show: {
    title: "Pull the plug of a database",
    hint:
      "A store on one disk. Cut its power while it writes: all that was answered is there again, and what was not answered is asked again.",
    answer: "powerCut@300+100=store",
    sizes: { clients: 2, requests: 25, keys: 2 },
  },
  cast: kvsCast,
  subject: kvsSubject,
};
