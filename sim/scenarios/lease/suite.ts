import type { Suite } from "../suite.ts";
import { leaseCases } from "./cases.ts";
import { leaseSubject } from "./explore.ts";
import { leaseScenario } from "./scenario.ts";

export const lease: Suite = {
  scenario: leaseScenario,
  show: {
    title: "Pause the owner of a lease",
    hint:
      "Three nodes compete for a lease by PaxosLease. Pause its owner: no other node gets the lease before it has run out, so there are never two owners.",
    answer: "pause@300+600=box_n3",
    sizes: {
      nodes: 3,
      contenders: 3,
      lease: 200,
      spare: 0,
      renew: 50,
      round: 60,
      requests: 0,
      drift: 0,
    },
  },
  cases: leaseCases,
  subject: leaseSubject,
};
