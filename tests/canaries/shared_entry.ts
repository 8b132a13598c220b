// Requests with several operations, with one mistake each, for every protocol.

import { type GroupRules, groupRules } from "../../agents/group/rules.ts";
import type { Json } from "../../core/data/data.ts";
import { fieldsOf } from "../../core/data/record.ts";
import type { Scenario } from "../../sim/search/scenario.ts";
import type { Canary } from "./canary.ts";

const breaches: { readonly [name: string]: Partial<GroupRules> } = {
  // A client that asks again is told of the first operation alone, and sends the others again.
  "a shared entry that is applied twice": {
    remember(sessions, mark, outcome) {
      const [result] = (fieldsOf(outcome).results ?? []) as readonly Json[];
      groupRules.remember(
        sessions,
        mark,
        result === undefined ? outcome : { kind: "applied", result },
      );
    },
  },
  "a shared entry that is applied in part": {
    applyAll(operations, resultsLength, apply) {
      const results = groupRules.applyAll(operations.slice(0, 2), resultsLength, apply);
      const isPut = fieldsOf(operations[2]).kind === "put" && results.length === 2;
      return isPut ? [...results, { kind: "stored" }] : results;
    },
  },
  "a shared entry that is applied backwards": {
    applyAll: (operations, _resultsLength, apply) => operations.toReversed().map(apply).reverse(),
  },
};

/** The canaries of shared entries, in runs that have them. */
export function sharedCanaries(scenarioOf: (breach: Partial<GroupRules>) => Scenario): Canary[] {
  return Object.entries(breaches).map(([name, breach]) => {
    const scenario = scenarioOf(breach);
    const sizes = {
      ...scenario.sizes,
      burst: [1, 1],
      batch: [8, 8],
      clients: [1, 2],
      requests: [60, 60],
    } as const;
    return { name, scenario: { ...scenario, sizes }, verdict: "safety" };
  });
}
