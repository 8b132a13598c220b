// One trial: a new grid under load, one fault that lasts at least 7 s, its repair, and 3 s more.

import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "../../../core/error.ts";
import { deriveSeed, seededRandom } from "../../../core/random.ts";
import type { RowFigures, TurnSite } from "../harness/benchmark.ts";
import type { Fault } from "./faults.ts";
import { Grid, type GridOptions } from "./grid.ts";
import { nowUs, Traffic } from "./traffic.ts";

const faultMsMin = 7000;
const recoveryMs = 3000;

/** For so long before the fault, the rate of writes counts as the usual one. */
const baselineUs = 2_000_000;

/** A violation fails the benchmark, but lets the other trials run. */
export async function runTrial(
  fault: Fault,
  options: GridOptions,
  site: TurnSite,
): Promise<RowFigures> {
  await using grid = new Grid(fault.name.replaceAll(/\W+/g, "_"), options, site);
  try {
    return await measure(grid, fault, site);
  } catch (error) {
    throw new Error(`${messageOf(error)}\n${grid.servers.lastLines()}`);
  }
}

async function measure(grid: Grid, fault: Fault, site: TurnSite): Promise<RowFigures> {
  const seed = BigInt(site.seed);
  const violations: string[] = [];
  grid.servers.failure.catch(() => violations.push("box ended"));
  await grid.start();
  const traffic = new Traffic(grid, seededRandom(deriveSeed(seed, "traffic")));
  await traffic.awaitAnswers(500);

  const electionsBefore = grid.leaders().length;
  const target = { grid, traffic, random: seededRandom(seed), ...grid.roles() };
  const causedUs = nowUs();
  traffic.resetLongest();
  const [slowCall] = await Promise.all([fault.cause(target), sleep(site.ms ?? faultMsMin)]);
  const repairedUs = nowUs();
  await grid.repair();
  await sleep(recoveryMs);

  violations.push(...await traffic.end());
  if (slowCall?.outcome === "doubled") violations.push("doubled");
  if (slowCall) console.error(`    the slow call: ${slowCall.outcome}`);
  if (traffic.errors.length > 0) console.error(`    errors: ${tally(traffic.errors)}`);
  if (violations.length > 0) {
    console.error(`    FAILED: ${tally(violations)}`);
    process.exitCode = 1;
  }
  const { writeMs, readMs } = traffic.longest;
  const usualRate = traffic.writeRate(causedUs - baselineUs, causedUs);
  return {
    "longest call, ms": Math.max(writeMs, readMs),
    "write": writeMs,
    "read": readMs,
    "rate": traffic.writeRate(causedUs, repairedUs) / usualRate,
    "elections": grid.leaders().length - electionsBefore,
    "errors": traffic.errors.length,
    "violations": violations.length,
    ...slowCall ? { "slow call, ms": slowCall.ms, "runs": grid.handlerRuns() } : {},
  };
}

/** For example, "2 lost, 1 stale". */
function tally(words: readonly string[]): string {
  const groups = Map.groupBy(words, (word) => word);
  return Array.from(groups, ([word, same]) => `${same.length} ${word}`).join(", ");
}
