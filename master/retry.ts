// Decides whether a failure on a busy machine counts, and runs the test again if it does not.

import type { Contention } from "./fair_clock.ts";
import type { TestRun } from "./report.ts";

/** One run of a test, and how much other programs hindered it. */
export interface TestAttempt {
  readonly run: TestRun;
  readonly contention: Contention;
}

export interface RetryOptions {
  /** An earlier failure that does not count by itself, but can confirm a later one. */
  readonly earlier?: TestAttempt;
  readonly signal?: AbortSignal | undefined;
  readonly onWait?: ((why: string) => void) | undefined;
}

/** The reason given for a test that is ungraded because other programs kept it from running. */
export const tooBusy =
  "The machine was too busy for a fair verdict; grade again when its load is lower";

const attemptsMax = 3;

/**
 * Repeats a test until a verdict can be trusted despite the load. After `attemptsMax` runs, the
 * test is ungraded.
 */
export async function retryUnderLoad(
  attempt: () => Promise<TestAttempt>,
  { earlier, signal, onWait }: RetryOptions,
): Promise<TestRun> {
  const failures = earlier === undefined ? [] : [earlier];
  const retries: string[] = [];
  let ms = 0;
  for (let runs = 1;; runs++) {
    const latest = await attempt();
    ms += latest.run.ms;
    const run = { ...latest.run, runs, ms, notes: [...retries, ...latest.run.notes] };
    if (signal?.aborted || counts(latest, failures)) return run;
    if (runs === attemptsMax) {
      const faults = [tooBusy, ...run.faults];
      const notes = [tooBusy, ...run.notes];
      return { ...run, verdict: "ungraded", faults, notes };
    }
    failures.push(latest);
    retries.push(`Run again; while the machine was busy: ${run.verdict}`);
    onWait?.(`${run.name} did not pass while the machine was busy, and runs again`);
  }
}

function counts({ run, contention }: TestAttempt, failures: readonly TestAttempt[]): boolean {
  if (run.verdict === "correct" || run.verdict === "ungraded" || contention === "none") return true;
  // A repeated failure counts if the servers were only slowed: they still had all their time, and
  // bad luck seldom gives the same output twice.
  return contention === "slowed" &&
    failures.some((other) =>
      other.contention !== "starved" && other.run.verdict === run.verdict &&
      other.run.actual === run.actual
    );
}
