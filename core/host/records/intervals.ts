// Sets of keys as sorted, disjoint, half-open ranges. All keys are printable ASCII.

import type { Interval } from "../../store_index.ts";

/** The least text that sorts after a key. */
export const successorOf = (key: string): string => `${key} `;

export const hasKey = (ranges: readonly Interval[], key: string): boolean =>
  ranges.some(([low, high]) => low <= key && key < high);

export function withRange(ranges: readonly Interval[], added: Interval): Interval[] {
  const before = ranges.filter(([, high]) => high < added[0]);
  const after = ranges.filter(([low]) => low > added[1]);
  const bounds = [...ranges.slice(before.length, ranges.length - after.length), added].flat()
    .sort();
  return [...before, [bounds[0] ?? "", bounds.at(-1) ?? ""], ...after];
}

/** The parts of `range` that are in none of `ranges`. */
export function partsOutside([low, high]: Interval, ranges: readonly Interval[]): Interval[] {
  const parts: Interval[] = [];
  for (const [start, end] of ranges) {
    if (start >= high) break;
    if (start > low) parts.push([low, start]);
    if (end > low) low = end;
  }
  return low < high ? [...parts, [low, high]] : parts;
}
