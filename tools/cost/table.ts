// Formats costs as the lines of a table.

import { rounded } from "./figures.ts";
import type { Counts } from "./probe/protocol.ts";

/** The totals in `columns`, each also as a multiple of that in `base`. */
export function formatTotals(
  columns: readonly string[],
  totals: Counts,
  base: Counts = {},
): string {
  const cells = columns.map((name) => {
    const amount = totals[name] ?? 0;
    const ratio = base[name] ? ` x${(amount / base[name]).toFixed(3)}` : "";
    return `${name} ${rounded(amount)}${ratio}`.padEnd(19);
  });
  return cells.join(" ").trimEnd();
}

/** A line for each function, with its calls less those in `base`. The greatest differences come first. */
export function formatFunctions(functions: Counts, base: Counts = {}): string[] {
  return Object.keys({ ...base, ...functions })
    .map((name) => ({ name, calls: (functions[name] ?? 0) - (base[name] ?? 0) }))
    .sort((one, other) => Math.abs(other.calls) - Math.abs(one.calls))
    .map(({ name, calls }) => `${calls.toFixed(2).padStart(12)} ${name}`);
}
