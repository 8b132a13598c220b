// The vertical axes of plots, with round numbers that enclose the values.

export interface Scale {
  readonly ticks: readonly number[];
  /** The vertical position of a value, in percent of the height from the top. */
  readonly yOf: (value: number) => number;
}

export function linearScale(values: readonly number[]): Scale {
  const highest = Math.max(0, ...values) || 1;
  const power = 10 ** Math.floor(Math.log10(highest));
  const top = power * ([1, 2, 3, 4, 6, 8].find((factor) => factor * power >= highest) ?? 10);
  return { ticks: [0, top / 2, top], yOf: (value) => 100 * (1 - value / top) };
}

/**
 * A scale for latencies, which must be positive. On a linear scale, one slow request would flatten
 * the line of the median.
 */
export function logarithmicScale(values: readonly number[]): Scale {
  const exponents = values.length === 0 ? [0] : values.map(Math.log10);
  const bottom = Math.floor(Math.min(...exponents));
  const top = Math.max(bottom + 2, Math.ceil(Math.max(...exponents)));
  return {
    ticks: Array.from({ length: top - bottom + 1 }, (_, at) => 10 ** (bottom + at)),
    yOf: (value) => 100 * (top - Math.log10(value)) / (top - bottom),
  };
}
