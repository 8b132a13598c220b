// Shows how far a slow seed has come, and what has failed, so that a batch does not look hung.

import { formatSpan } from "../../core/text/span.ts";
import { plural } from "../../core/text/wording.ts";
import type { Result, RunProgress } from "../../sim/search/run.ts";

/** How long a seed runs before its first report, and between two reports. */
const reportMs = 1000;

/** Returns the `progress` option for one seed. It passes a line to `report` once a second. */
export function watchSeed(
  report: (text: string) => void,
): (progress: RunProgress) => void {
  const startedAt = performance.now();
  let reportedAt = startedAt;
  return ({ seed, events, virtualMs, skippedMs }) => {
    if (performance.now() - reportedAt < reportMs) return;
    reportedAt = performance.now();
    const seconds = Math.floor((reportedAt - startedAt) / 1000);
    const simulated = `${formatSpan(virtualMs + skippedMs)} simulated`;
    report(`seed ${seed} has run for ${seconds} s: ${plural(events, "event")}, ${simulated}`);
  };
}

/** The line for a seed whose first run has failed. */
export function describeFailedSeed({ seed, failure = "" }: Result): string {
  return `seed ${seed} has failed, and runs again for the report: ${failure.split("\n", 1)[0]}`;
}
