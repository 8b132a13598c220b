// Refuses a late copy of a durable question that its asker has given up, once a later question of
// the same pair of entities has taken effect (../work/question_order.ts):
//
//   1. Question 1 times out, while a copy of it is on its way.
//   2. Question 2 is sent, and takes effect.
//   3. The copy arrives. It would take effect after question 2.
//
// Usually the `acked` of question 2 covers question 1. If it may not, its tag has `isFence`, and
// the receiver stores its number for the pair. That entry is kept among the idempotency keys, which
// move with their entity, and expire by themselves.

import type { AnyMessage } from "../../contract/agent.ts";
import { optionsOf, receiptType, type RequestTag } from "../../contract/tags.ts";
import type { Step } from "../step.ts";
import { questionNote } from "../work_rules.ts";
import { recordRequest } from "./retention.ts";
import { entityKeyOf } from "../../contract/entity_key.ts";

/** How many later questions a {@linkcode questionNote} lists. */
const laterMax = 100;

/**
 * Names the pair of entities of a question that keeps its order; undefined for any other request.
 * The name has three elements, so that no idempotency key has it.
 */
export function pairOfRequest(
  step: Step,
  message: AnyMessage,
  tag: RequestTag | undefined,
): string | undefined {
  const asker = optionsOf(tag)?.asker;
  if (asker === undefined) return undefined;
  const { keyedBy } = step.instance.definition;
  const entity = keyedBy === undefined ? null : entityKeyOf(message[keyedBy]);
  return JSON.stringify([entity, step.from, asker]);
}

/** Whether a later question of the pair has taken effect, as far as a fence has recorded that. */
export function isOvertaken({ instance }: Step, pair: string, number: number): boolean {
  const [fence = 0] = instance.data?.ledger.findKey(pair) ?? [];
  return number < fence;
}

/** Records that a question of a pair has taken effect. */
export function recordOrder(step: Step, pair: string, type: string, tag: RequestTag): void {
  const [number] = tag;
  if (optionsOf(tag)?.isFence) {
    recordRequest(step, ["keys", pair, number], tag, { type: receiptType });
  }
  if (!step.checks) return;
  step.note(questionNote, { from: step.from, pair, type, number, later: laterThan(step, number) });
}

/** The higher numbers among the sender's questions that have taken effect, for any entity. */
function laterThan({ instance, from }: Step, number: number): number[] {
  const sessions = [...instance.ledger?.answers.peers ?? []]
    .filter(([name, { highest }]) => highest > number && name.startsWith(`${from} `));
  return sessions.values().flatMap(([, { answers }]) => answers.keys())
    .filter((each) => each > number).take(laterMax).toArray();
}
