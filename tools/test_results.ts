// What a run of `deno test` has found, read from its output and from its JUnit report.

import type { GateStepResult } from "./steps.ts";

export interface Totals {
  readonly passed: number;
  readonly failed: number;
  /** The names of the skipped tests. */
  readonly skipped: readonly string[];
}

/** A file of tests, and how long they took. */
export type FileTime = readonly [file: string, seconds: number];

/** The totals in the output of `deno test`. An error that belongs to no test counts as one failure. */
export function readTotals({ success, output }: GateStepResult): Totals {
  const lines = output.matchAll(/^(?:ok|FAILED) \| (\d+) passed[^|\n]*\| (\d+) failed/gm);
  // An earlier line of this kind was printed by a test.
  const [, passed = "0", failed = "0"] = [...lines].at(-1) ?? [];
  const skipped = Array.from(
    output.matchAll(/^ *(.*) \.\.\. ignored \(/gm),
    ([, name = ""]) => name,
  );
  return { passed: Number(passed), failed: Math.max(Number(failed), success ? 0 : 1), skipped };
}

/** A line for each canary that has passed only after a search, which makes every run slower: see `canarySeeds`. */
export function readStaleSeeds(output: string): string[] {
  const notices = output.matchAll(/^(.*) \.\.\.\n-+ output -+\n(Seed \d+ no longer catches .*)/gm);
  return Array.from(notices, ([, test, notice]) => `${test}: ${notice}`);
}

export function addTotals(all: readonly Totals[]): Totals {
  return {
    passed: all.reduce((sum, { passed }) => sum + passed, 0),
    failed: all.reduce((sum, { failed }) => sum + failed, 0),
    skipped: all.flatMap(({ skipped }) => skipped),
  };
}

export function formatTotals({ passed, failed, skipped }: Totals): string {
  const more = skipped.length > 0 ? `, ${skipped.length} skipped` : "";
  return `${passed} passed, ${failed} failed${more}`;
}

/** The time of each file in a JUnit report. A test counts for the file that calls `Deno.test`. */
export function readFileTimes(report: string): FileTime[] {
  const seconds = new Map<string, number>();
  const cases = /<testcase name="([^"]*)" classname="(?:\.\/)?([^"]*)" time="([\d.]+)"/g;
  let test: string | undefined;
  for (const [, name = "", file = "", time] of report.matchAll(cases)) {
    // A step follows its test, as "test > step", and its time is part of the test's.
    if (test !== undefined && name.startsWith(`${test} &gt; `)) continue;
    test = name;
    seconds.set(file, (seconds.get(file) ?? 0) + Number(time));
  }
  return [...seconds];
}

/** A line for each of the `count` slowest files. */
export function formatSlowest(times: readonly FileTime[], count: number): string[] {
  return times.toSorted(([, a], [, b]) => b - a).slice(0, count)
    .map(([file, seconds]) => `${seconds.toFixed(1).padStart(13)} s  ${file}`);
}
