// Compares a run with one in a process whose packages have only seen another machine. That finds the values that a
// package has read once and kept.

import type { Trial } from "./guide.ts";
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

/** What the other process answers. */
export interface OtherRun {
  readonly events: readonly RecordedEvent[];
  /** The reads of earlier runs that this one has not made again. */
  readonly kept: readonly PlacedRead[];
}

export function runOnOtherMachine(scenario: Scenario, trial: Trial, eventsMax: number): OtherRun {
  const machine = otherMachineOf(trial.seed);
  const frames = new Set<string>();
  const events = eventsOf(scenario, trial, eventsMax, {
    timeZone: machine.timeZone,
    choose: ({ frame }) => (frames.add(frame), machine),
  });
  return { events, kept: firstReadsOf(scenario).filter(({ frame }) => !frames.has(frame)) };
}

/**
 * The result of a run, or a failure if the other process runs it differently.
 *
 * @param runThere Asks that process; undefined if it was stopped.
 */
export async function withKeptReads(
  scenario: Scenario,
  trial: Trial,
  result: Result,
  runThere: () => Promise<OtherRun | undefined>,
): Promise<Result> {
  const there = await runThere();
  if (there === undefined) return result;
  const here = eventsOf(scenario, trial, result.events, { choose: () => usualMachine });
  const difference = differenceIn(here, there.events);
  if (difference === undefined) return result;
  // Only a second run shows which reads are kept. A format of dates also keeps its time zone.
  const kept =
    (await runThere())?.kept.flatMap((read): PlacedRead[] =>
      read.call.includes("DateTimeFormat") ? [read, { ...read, of: "time zone" }] : [read]
    ) ?? [];
  const failure = kept.length > 0
    ? describeCulprits(difference.who, kept)
    : `In a new process the run differs, by ${difference.who}\n${moduleCause}`;
  return withDifference(result, failure, difference);
}
