// A canary is a deliberate bug in one rule of a protocol, which the simulator must catch.

import { checkDeterminism } from "../../sim/search/determinism.ts";
import { type Result, runScenario, type Verdict } from "../../sim/search/run.ts";
import type { Scenario } from "../../sim/search/scenario.ts";

/** A mistake, and a scenario with it. */
export interface Canary {
  readonly name: string;
  readonly scenario: Scenario;
  /** The verdict that counts, where others have another reason; default: any but "fine". */
  readonly verdict?: Verdict;
}

/** The run of a seed, if it catches the mistake. */
export function catchCanary({ scenario, verdict }: Canary, seed: bigint): Result | undefined {
  const run = verdict === "determinism" ? checkDeterminism : runScenario;
  const result = run(scenario, seed, { brief: true });
  const isCaught = verdict === undefined ? result.verdict !== "fine" : result.verdict === verdict;
  return isCaught ? result : undefined;
}
