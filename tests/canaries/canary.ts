// A canary is a deliberate bug in one rule of a protocol, which the simulator must catch.

import { checkDeterminism } from "../../sim/search/determinism.ts";
import { type Result, runScenario, type RunVerdict } from "../../sim/search/run.ts";
import type { Scenario } from "../../sim/search/scenario.ts";

/** A mistake, and a scenario with it. */
export interface Canary {
  readonly name: string;
  readonly scenario: Scenario;
  /** The verdict that counts, where others have another reason; default: any but "fine". */
  readonly verdict?: RunVerdict;
}

/** The run of a seed, if it catches the mistake. */
export function catchCanary({ scenario, verdict }: Canary, seed: bigint): Result | undefined {
  const run = verdict === "determinism" ? checkDeterminism : runScenario;
  const result = run(scenario, seed, { brief: true });
  const isCaught = verdict === undefined ? result.verdict !== "fine" : result.verdict === verdict;
  return isCaught ? result : undefined;
}

/** Large checkpoints in small parts: the next one is due before a member has all of the last one. */
export function withLargeCheckpoints(scenario: Scenario): Scenario {
  const large = { machine: [0, 0], keys: [3, 3], padding: [2000, 2000], part: [100, 100] } as const;
  const often = { checkpoint: [1, 3], keep: [0, 0], clients: [8, 10], requests: [60, 60] } as const;
  return { ...scenario, sizes: { ...scenario.sizes, ...large, ...often } };
}
