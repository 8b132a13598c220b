// The range of the deadlines and waits that a client accepts.

/** The longest possible deadline: a day. */
export const longestMs = 86_400_000;

/** Clamps a duration to between 1 ms and a day. `setTimeout` fires at once on an overflow. */
export function possibleMs(ms: number): number {
  return Math.min(longestMs, Math.max(1, Math.ceil(ms)));
}
