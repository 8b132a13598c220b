// Measures how long a service was away, from the times of its answers.

/** The longest time between two successive moments. */
export function longestGap(moments: readonly number[]): number {
  return Math.max(...moments.map((at, index) => at - (moments[index - 1] ?? at)));
}

export function medianOf(values: readonly number[]): number {
  return [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)] ?? Infinity;
}
