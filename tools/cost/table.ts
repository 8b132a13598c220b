// Formats costs as the cells of a table, and as lists of functions.

import { rounded } from "./figures.ts";
import type { Counts } from "./probe/protocol.ts";

/** A cell for each of `columns`: the total, and its multiple of that in `base`. */
export function formatTotals(
  columns: readonly string[],
  totals: Counts,
  base: Counts = {},
): string[] {
  return columns.map((name) => {
    const amount = totals[name] ?? 0;
    return `${rounded(amount)}${base[name] ? ` x${(amount / base[name]).toFixed(3)}` : ""}`;
  });
}

/** A line for each function, with its calls less those in `base`. The greatest differences come first. */
export function formatFunctions(functions: Counts, base: Counts = {}): string[] {
  return Object.keys({ ...base, ...functions })
    .map((name) => ({ name, calls: (functions[name] ?? 0) - (base[name] ?? 0) }))
    .sort((one, other) => Math.abs(other.calls) - Math.abs(one.calls))
    .map(({ name, calls }) => `${calls.toFixed(2).padStart(12)} ${name}`);
}
