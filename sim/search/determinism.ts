// Runs a seed twice, and finds the first event that differs. The agent of that event depends on
// something outside its state, most often on a module variable that an earlier run has changed.

import { checkPackageReads } from "./package_reads.ts";
import {
  asUnrepeatable,
  eventRecorder,
  firstDifference,
  moduleCause as cause,
  withDifference,
} from "./run_difference.ts";
import { type Result, runScenario, type SeedRunOptions } from "./run.ts";
import type { Scenario } from "./scenario.ts";
import type { WorldEvent } from "../world/event.ts";

/**
 * Runs a scenario once, and again on another simulated machine if a package has read the clock or
 * the like.
 */
export function judgeSeed(scenario: Scenario, seed: bigint, options: SeedRunOptions = {}): Result {
  return checkPackageReads(scenario, seed, options, () => runScenario(scenario, seed, options));
}

/**
 * Runs a scenario twice. Returns the first result, or one with verdict `determinism` if the second
 * run differed.
 */
export function checkDeterminism(
  scenario: Scenario,
  seed: bigint,
  options: SeedRunOptions = {},
): Result {
  return checkPackageReads(scenario, seed, options, () => runTwice(scenario, seed, options));
}

function runTwice(scenario: Scenario, seed: bigint, options: SeedRunOptions): Result {
  const first = record(scenario, seed, options);
  const second = record(scenario, seed, { ...options, observer() {} });
  const { result } = first;
  const difference = firstDifference(first.events, second.events);
  if (difference !== undefined) {
    const { at, who } = difference;
    return withDifference(
      result,
      `Two runs differ at step ${at + 1}, by ${who}\n${cause}`,
      difference,
    );
  }
  if (result.hash === second.result.hash && result.failure === second.result.failure) return result;
  return asUnrepeatable(result, `Two runs with equal events end differently\n${cause}`);
}

function record(scenario: Scenario, seed: bigint, options: SeedRunOptions) {
  const { events, add } = eventRecorder();
  function observer(event: WorldEvent): void {
    add(event);
    options.observer?.(event);
  }
  return { events, result: runScenario(scenario, seed, { ...options, observer }) };
}

/**
 * Returns the failure if a second run of its seed has reproduced it, and otherwise a failure of
 * determinism.
 *
 * @param again The result of {@linkcode checkDeterminism} in a process that had run nothing before.
 */
export function confirmFailure(failed: Result, again: Result): Result {
  if (again.hash === failed.hash && again.failure === failed.failure) return failed;
  const before = `The failure that did not repeat: ${failed.failure?.split("\n", 1)[0]}`;
  if (again.verdict === "determinism") return { ...again, failure: `${again.failure}\n${before}` };
  const outcome = again.verdict === "fine" ? "is fine" : "fails differently";
  const what = `State outside the agents: in a new process, this seed ${outcome}`;
  return asUnrepeatable(failed, [what, cause, before].join("\n"));
}
