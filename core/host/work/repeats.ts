// Limits how fast durable questions are repeated to one receiver. Otherwise many open ones would keep it too busy to take any:
//
//   1. After a failover, 50,000 questions are asked again, and each is repeated until its receipt comes.
//   2. The receiver falls behind, and drops mail. Its heartbeats are late, so there is another failover.

import type { AgentId } from "../../id.ts";
import { type Step, volatilePart } from "../step.ts";
import { questionId, workTimer } from "./work.ts";

/** The timer, with the receiver as its key, on which the next questions have their turn. */
export const repeatTimer = "ovid.repeat";

/** How many questions are repeated together, and the time until the next ones. */
export const pace = { atOnce: 200, everyMs: 100 } as const;

interface Repeats {
  /** When the present interval began, and how many have been repeated in it. */
  since: number;
  count: number;
  /** The numbers of those that wait, in order, and of those whose turn has come. */
  readonly waiting: Set<number>;
  admitted: Set<number>;
}

function repeatsTo(step: Step, to: string): Repeats {
  return volatilePart(step, repeatTimer, () => new Map<string, Repeats>())
    .getOrInsertComputed(
      to,
      () => ({ since: step.now, count: 0, waiting: new Set(), admitted: new Set() }),
    );
}

/** Whether a question may be repeated now. If not, its timer goes off when it may. */
export function mayRepeat(step: Step, to: AgentId, number: number): boolean {
  const repeats = repeatsTo(step, to);
  if (repeats.admitted.delete(number)) return true;
  if (step.now >= repeats.since + pace.everyMs) [repeats.since, repeats.count] = [step.now, 0];
  if (repeats.waiting.size === 0 && repeats.count++ < pace.atOnce) return true;
  repeatLater(step, to, number);
  return false;
}

export function repeatLater(step: Step, to: AgentId, number: number): void {
  const { waiting } = repeatsTo(step, to);
  if (waiting.size === 0) step.armTimer(repeatTimer, pace.everyMs, to);
  waiting.add(number);
}

/** A question has been taken or has ended, and needs no turn. */
export function forgetRepeat(step: Step, to: AgentId, number: number): void {
  if (repeatTimer in step.instance.state) repeatsTo(step, to).waiting.delete(number);
}

/** The handler of {@linkcode repeatTimer}. */
export function repeatSome(step: Step, to: string): void {
  const repeats = repeatsTo(step, to);
  repeats.admitted = new Set(repeats.waiting.values().take(pace.atOnce));
  [repeats.since, repeats.count] = [step.now, repeats.admitted.size];
  for (const number of repeats.admitted) {
    repeats.waiting.delete(number);
    step.armTimer(workTimer, 0, questionId(number));
  }
  if (repeats.waiting.size > 0) step.armTimer(repeatTimer, pace.everyMs, to);
}
