// Counts durations in fixed buckets.

/** The upper bounds of the buckets. `ovid watch` reads the counts of other boxes by them, so they never change. */
export const boundsMs: readonly number[] = [0.1, 1, 10, 100, 1000]
  .flatMap((ms) => [ms, 2.5 * ms, 5 * ms]).concat(10_000, 30_000);

/** A bound in seconds. It is parsed from text, since a division could give 17 digits. */
export const inSeconds = (boundMs: number): number => Number(`${boundMs}e-3`);

export class Histogram {
  /** A count for each bound, and one for longer durations. They are not cumulative. */
  readonly counts: number[] = Array.from({ length: boundsMs.length + 1 }, () => 0);
  sumMs = 0;
  readonly #forward: ((ms: number) => void) | undefined;

  /** @param forward Also called with each duration, since OpenTelemetry cannot take finished counts. */
  constructor(forward?: (ms: number) => void) {
    this.#forward = forward;
  }

  add(ms: number): void {
    let bucket = 0;
    while (ms > (boundsMs[bucket] ?? Infinity)) bucket++;
    this.counts[bucket] = (this.counts[bucket] ?? 0) + 1;
    this.sumMs += ms;
    this.#forward?.(ms);
  }
}
