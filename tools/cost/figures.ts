// The recorded cost of each operation on one box, and the rule by which a measured cost fails.

import { join } from "@std/path";
import { ROOT } from "../files.ts";
import type { Counts } from "./probe/protocol.ts";

/** By operation. */
export type Figures = Record<string, Counts>;

export const figuresFile = "tools/cost/figures.json";

/** The counts that repeat. The allocated bytes vary by over 1 %, and the syncs with the speed of the disk. */
const recordedCounts = ["calls", "json", "reads", "rows"];
const risePercentMax = 3;
/** A count near zero may rise by this much, since rounding alone moves it by more than 3 %. */
const negligibleRise = 0.05;

export function readFigures(): Figures {
  return JSON.parse(Deno.readTextFileSync(join(ROOT, figuresFile)));
}

export function writeFigures(figures: Figures): void {
  Deno.writeTextFileSync(join(ROOT, figuresFile), `${JSON.stringify(figures, undefined, 2)}\n`);
}

export function rounded(amount: number): number {
  return Number(amount.toFixed(amount < 100 ? 2 : 0));
}

/** The part of an operation's totals that is recorded and compared. */
export function figuresOf(totals: Counts): Counts {
  return Object.fromEntries(recordedCounts.map((name) => [name, rounded(totals[name] ?? 0)]));
}

/** Why the measured figures of one operation fail, if they do. */
export function findRegressions(measured: Counts, recorded: Counts = {}): string[] {
  return Object.entries(measured).flatMap(([name, now]) => {
    const before = recorded[name];
    if (before === undefined) return [`${name} has no recorded figure`];
    if (now === 0 && before > negligibleRise) {
      return [`${name} fell from ${before} to 0; check that the probe still counts it`];
    }
    if (now - before <= Math.max(before * risePercentMax / 100, negligibleRise)) return [];
    return [`${name} rose from ${before} to ${now}, by more than ${risePercentMax} %`];
  });
}
