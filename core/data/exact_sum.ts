// Adds numbers without rounding, so that a sum does not depend on the order of its parts, nor on how
// they are split among stores, shards and steps. `Math.sumPrecise` would round each such part.

/** A sum without rounding, in units of 2^-1074. Every finite number is a multiple of that. */
export type ExactSum = bigint;

/** Stands for an infinity of either sign. No finite numbers can cancel it. */
const overflow: ExactSum = 1n << 2200n;

const view = new DataView(new ArrayBuffer(8));

export function exactOf(number: number): ExactSum {
  if (!Number.isFinite(number)) return overflow;
  view.setFloat64(0, Math.abs(number));
  const bits = view.getBigUint64(0);
  // The smallest numbers have the exponent 0, and no leading one.
  const shift = BigInt(Math.max(0, (view.getUint16(0) >> 4) - 1));
  const magnitude = (bits - (shift << 52n)) << shift;
  return number < 0 ? -magnitude : magnitude;
}

/** The nearest number, with ties to even; null if the sum is too large for a number. */
function rounded(sum: ExactSum): number | null {
  const magnitude = sum < 0n ? -sum : sum;
  const shift = BigInt(Math.max(0, magnitude.toString(2).length - 53));
  const kept = magnitude >> shift;
  const twiceRest = (magnitude - (kept << shift)) * 2n;
  const isUp = twiceRest + (kept & 1n) > 1n << shift && shift > 0n;
  const bits = (shift << 52n) + kept + BigInt(isUp);
  if (bits >= 0x7ffn << 52n) return null;
  view.setBigUint64(0, bits);
  return sum < 0n ? -view.getFloat64(0) : view.getFloat64(0);
}

/**
 * Adds numbers exactly. Two floating-point numbers hold most sums, and are far faster than a
 * bigint.
 */
export function exactSumOf(numbers: readonly number[]): ExactSum {
  let high = 0;
  let low = 0;
  let rest = 0n;
  for (const number of numbers) {
    const error = errorOfAdding(high, number);
    if (errorOfAdding(low, error) === 0) {
      high += number;
      low += error;
    } else rest += exactOf(number);
  }
  return exactOf(high) + exactOf(low) + rest;
}

/** What `a + b` loses by rounding (Knuth's TwoSum); NaN if it overflows. */
function errorOfAdding(a: number, b: number): number {
  const sum = a + b;
  const ofB = sum - a;
  return (a - (sum - ofB)) + (b - ofB);
}

/** A sum, or a part of one, as messages and records have it. */
export interface SumFields {
  /** The nearest number; null if it is too large for one. */
  readonly sum?: number | null | undefined;
  /** The {@linkcode ExactSum} in decimal digits. Release 0.7.0 has none. */
  readonly exactSum?: string | undefined;
}

export function readSum({ sum = 0, exactSum }: SumFields): ExactSum {
  const exact = exactSum === undefined ? undefined : BigInt(exactSum);
  // A shard of release 0.7.0 adds to `sum`, and passes `exactSum` on unchanged.
  return exact !== undefined && rounded(exact) === sum ? exact : exactOf(sum ?? Infinity);
}

export function formatSum(exact: ExactSum): { sum: number | null; exactSum: string } {
  return { sum: rounded(exact), exactSum: String(exact) };
}
