// One trial: a new grid under load, one fault that lasts at least 7 s, its repair, and 3 s more.

import { setTimeout as sleep } from "node:timers/promises";
import { deriveSeed, seededRandom } from "../../../core/random.ts";
import type { Violation } from "./check.ts";
import type { Fault, SlowCall } from "./faults.ts";
import type { Grid } from "./grid.ts";
import { nowUs, Traffic } from "./traffic.ts";

const faultMsMin = 7000;
const recoveryMs = 3000;

/** For so long before the fault, the rate of writes counts as the usual one. */
const baselineUs = 2_000_000;

export interface Outcome {
  /** The longest write of the ordinary clients, from the fault to the end. */
  readonly writeMs: number;
  /** Likewise, their longest query or list. */
  readonly readMs: number;
  /** Their rate of writes during the fault, as a share of the rate before it. */
  readonly writeShare: number;
  readonly answers: number;
  /** The codes of their errors. They repeat a call that has failed. */
  readonly errors: readonly string[];
  readonly elections: number;
  /** `runs` is how often its handler has begun. */
  readonly slowCall: SlowCall & { readonly runs: number } | undefined;
  /** Empty if all is well. */
  readonly violations: readonly (Violation | "stuck" | "box ended")[];
}

export async function runTrial(grid: Grid, fault: Fault, seed: bigint): Promise<Outcome> {
  const violations: Outcome["violations"][number][] = [];
  grid.crash.catch(() => violations.push("box ended"));
  await grid.start();
  const traffic = new Traffic(grid, seededRandom(deriveSeed(seed, "traffic")));
  await traffic.awaitAnswers(500);

  const electionsBefore = grid.leaders().length;
  const target = { grid, traffic, random: seededRandom(seed), ...grid.roles() };
  const causedUs = nowUs();
  traffic.resetLongest();
  const [slowCall] = await Promise.all([fault.cause(target), sleep(faultMsMin)]);
  const repairedUs = nowUs();
  await grid.repair();
  await sleep(recoveryMs);

  violations.push(...await traffic.end());
  if (slowCall?.outcome === "doubled") violations.push("doubled");
  const usualRate = traffic.writeRate(causedUs - baselineUs, causedUs);
  return {
    ...traffic.longest,
    writeShare: traffic.writeRate(causedUs, repairedUs) / usualRate,
    answers: traffic.answers,
    errors: traffic.errors,
    elections: grid.leaders().length - electionsBefore,
    slowCall: slowCall ? { ...slowCall, runs: grid.handlerRuns() } : undefined,
    violations,
  };
}
