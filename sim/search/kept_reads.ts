// Finds values that a package reads once and caches, such as the locale. It compares a run with the
// same run in a second process, whose packages have only ever seen another simulated machine.

import type { SeedTrial } from "./guide.ts";
import type { Result } from "./run.ts";
import { moduleCause, type RecordedEvent, withDifference } from "./run_difference.ts";
import type { Scenario } from "./scenario.ts";
import { otherMachineOf, usualMachine } from "../world/simulated_machine.ts";
import {
  describeCulprits,
  differenceIn,
  eventsOf,
  firstReadsOf,
  type PlacedRead,
} from "./package_reads.ts";

/** The result of a run in the second process. */
export interface OtherRun {
  readonly events: readonly RecordedEvent[];
  /**
   * The reads that earlier runs made and this one did not, so that their values are probably
   * cached.
   */
  readonly kept: readonly PlacedRead[];
}

export function runOnOtherMachine(
  scenario: Scenario,
  trial: SeedTrial,
  eventsMax: number,
): OtherRun {
  const machine = otherMachineOf(trial.seed);
  const frames = new Set<string>();
  const events = eventsOf(scenario, trial, eventsMax, {
    timeZone: machine.timeZone,
    choose: ({ frame }) => (frames.add(frame), machine),
  });
  return { events, kept: firstReadsOf(scenario).filter(({ frame }) => !frames.has(frame)) };
}

/**
 * Returns `result`, or a failure if the run has other events in the second process.
 *
 * @param runThere Runs the trial in the second process; gives undefined if that was stopped.
 */
export async function withKeptReads(
  scenario: Scenario,
  trial: SeedTrial,
  result: Result,
  runThere: () => Promise<OtherRun | undefined>,
): Promise<Result> {
  const there = await runThere();
  if (there === undefined) return result;
  const here = eventsOf(scenario, trial, result.events, { choose: () => usualMachine });
  const difference = differenceIn(here, there.events);
  if (difference === undefined) return result;
  // Only a second run shows which reads are cached. A cached `DateTimeFormat` also holds its time
  // zone.
  const kept =
    (await runThere())?.kept.flatMap((read): PlacedRead[] =>
      read.call.includes("DateTimeFormat") ? [read, { ...read, of: "time zone" }] : [read]
    ) ?? [];
  const failure = kept.length > 0
    ? describeCulprits(difference.who, kept)
    : `In a new process the run differs, by ${difference.who}\n${moduleCause}`;
  return withDifference(result, failure, difference);
}
