// The settings of a batch, and the trial that they define for each seed.

import { parseScript } from "../../sim/faults/script.ts";
import type { NamedScenario } from "../../sim/report/report.ts";
import type { SeedTrial } from "../../sim/search/guide.ts";
import type { Changes } from "../../sim/search/plan.ts";
import type { Seeds } from "../../sim/search/seeds.ts";
import type { LineCoverage } from "../../sim/simulate/lines/line_coverage.ts";
import { readSeed } from "../shell/command.ts";
import type { InterruptListener } from "../shell/signals.ts";

/** Which seeds to run, and how. */
export interface SeedBatch extends NamedScenario, Seeds {
  /** Whether to start no more seeds after a failure. */
  readonly untilFailure: boolean;
  readonly jobs: number;
  readonly changes: Changes;
  /** Whether each seed runs twice, for --check-determinism. */
  readonly twice: boolean;
  /** Whether plugins that ask for a sandbox run without one; default false. */
  readonly runsPlugins?: boolean;
  /** Counts the lines that the runs reach, in all processes; default: they are not counted. */
  readonly lines?: LineCoverage | undefined;
  /** Gets a line on how far a slow seed has come, from any process; default: none is made. */
  readonly onSlowSeed?: (text: string) => void;
  /** Gets a line on the first failure, before the runs that confirm and explain it. */
  readonly onFirstFailure?: (text: string) => void;
  /** Ends the batch early. */
  readonly interruption: InterruptListener;
}

/** The trial for a seed of the batch, with the script that a guided search has added, if any. */
export function trialOf(
  { changes }: SeedBatch,
  { seed, script = "" }: { readonly seed: string; readonly script?: string | undefined },
): SeedTrial {
  return {
    seed: readSeed(seed),
    changes: script === "" ? changes : { ...changes, script: parseScript(script) },
  };
}
