// The rules of pending work that depend only on their arguments, and the limits that simulations shrink.

import type { AgentDefinition } from "../contract/definition.ts";
import { fieldsOf } from "../data/record.ts";
import type { Work } from "./records/ledger.ts";

/** The note by which a host with checks tells the simulator that a handler takes the result of an activity. */
export const resultNote = "activity.result";

export const workRules = {
  /** Whether the handler of cancelled work is told so, by whether it has had a result already. */
  tellsCancelled: (hadResult: boolean): boolean => !hadResult,
  /** Whether the result of an activity is stored when its handler throws. */
  keepsResult: (): boolean => true,
  /** The latest time of day for which a wait can have been set. One that ends later was set by a clock that was ahead. */
  latestEnd: (now: number, waitMsMax: number): number => Math.ceil(now + waitMsMax) + 1,
  /** Whether the window of a value admits another activity. One that waits for a retry counts like any other. */
  hasRoom: (size: number, concurrency: number, _latest: Work): boolean => size < concurrency,
  /** With this many answers in a session, its sender is asked which requests are still open: see requests/confirmation.ts. */
  unconfirmedMax: 1000,
  /** How many open requests one report lists. */
  reportedMax: 1000,
  /** How many durable questions of one agent or shard a receiver keeps. Further ones wait. */
  questionsMax: 1_000_000,
};

export type WorkRules = typeof workRules;

/** The field of a definition in which a test gives it other rules. */
export const rulesField = "~workRules";

export function workRulesOf(definition: AgentDefinition): WorkRules {
  return fieldsOf(definition)[rulesField] as WorkRules | undefined ?? workRules;
}
