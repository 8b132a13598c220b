// Shrinks the limits on requests, so that a simulation with a few dozen of them reaches those limits.

import type { AgentDefinition } from "../../core/definitions/define.ts";
import { type WorkRules, workRules, workRulesOf } from "../../core/host/work_rules.ts";
import { withDerived } from "../../core/contract/own_parts.ts";

export const smallLimits = { unconfirmedMax: 2, reportedMax: 2, questionsMax: 12 } as const;

/** A definition that has rules of its own keeps them. */
export function withSmallLimits(definition: AgentDefinition): AgentDefinition {
  return workRulesOf(definition) === workRules
    ? withWorkRules(definition, smallLimits)
    : definition;
}

/** A copy of a definition with smaller limits, or with some rules broken to check that the error is noticed. */
export function withWorkRules(
  definition: AgentDefinition,
  broken: Partial<WorkRules>,
): AgentDefinition {
  return Object.freeze({
    ...definition,
    ...withDerived(definition, { workRules: { ...workRules, ...broken } }),
  });
}
