// Percentiles by nearest rank, for the figures of simulations and of benchmarks.

/** The least of the values that at least this share of them does not exceed; undefined without values. */
export function percentile(values: readonly number[], share: number): number | undefined {
  return Float64Array.from(values).sort()[Math.max(0, Math.ceil(share * values.length) - 1)];
}
