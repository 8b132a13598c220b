import type { Suite } from "../suite.ts";
import { paxosCases } from "./cases.ts";
import { paxosChatroomScenario } from "./scenario.ts";

export const paxosChatroom: Suite = {
  scenario: paxosChatroomScenario,
  show: {
    title: "Agree on a conversation",
    hint:
      "Three replicas write down what clients say, all in the same order. Kill any of them, and compare what they hold.",
    answer: "kill@300=127.0.0.1:5001",
    sizes: { failures: 1, clients: 2, requests: 25 },
  },
  cases: paxosCases,
};
