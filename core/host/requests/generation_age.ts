// How old the recent generation of idempotency keys or of sessions is. The time of day can jump, so it only tells how much
// time had passed before the agent started. From then on the monotonic clock counts.

import { type Step, volatilePart } from "../step.ts";

/** The tables that have generations. */
export type Rotated = "keys" | "sessions";

interface Beginning {
  /** What the table says. */
  readonly since: number;
  /** The generation began at this monotonic time, or earlier. */
  at: number;
  /** Whether that includes the time before the agent started. */
  isComplete: boolean;
}

function beginningsOf(step: Step): { [K in Rotated]?: Beginning } {
  return volatilePart(step, "ovid.generations", () => ({}));
}

/**
 * The least age, in milliseconds, of a generation that began at `since`.
 *
 * @param confirmed The time of day, if a caller's clock agrees with it.
 */
export function ageOf(
  step: Step,
  kind: Rotated,
  since: number,
  confirmed: number | undefined,
): number {
  const { now } = step;
  if (!step.hasWallClock) return now - since;
  const beginnings = beginningsOf(step);
  let known = beginnings[kind];
  if (known?.since !== since) known = beginnings[kind] = { since, at: now, isComplete: false };
  if (!known.isComplete && confirmed !== undefined) {
    known.at = Math.min(known.at, now - (confirmed - since));
    known.isComplete = true;
  }
  return now - known.at;
}

/** The table has a new `since` for a generation of this age. */
export function setAge(step: Step, kind: Rotated, since: number, ageMs: number): void {
  if (!step.hasWallClock) return;
  beginningsOf(step)[kind] = { since, at: step.now - ageMs, isComplete: true };
}
