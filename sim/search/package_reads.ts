// A package may read the clock, random numbers, the environment and the locale, unless that changes
// what an agent stores or sends. So a run with such reads is repeated on another simulated machine.
// If the two differ, further runs vary one read at a time, to find the one that matters.

import { type Result, runScenario, type SeedRunOptions } from "./run.ts";
import {
  eventRecorder,
  firstDifference,
  moduleCause,
  type RecordedEvent,
  type RunDifference,
  withDifference,
} from "./run_difference.ts";
import type { SeedTrial } from "./guide.ts";
import type { Scenario } from "./scenario.ts";
import { muted } from "../world/ambient.ts";
import { stackBelow } from "../../core/call_site.ts";
import { RunFailure } from "../world/failure.ts";
import {
  type MachineTraits,
  otherMachineOf,
  type PackageRead,
  readingPackages,
  usualMachine,
  withChooser,
} from "../world/simulated_machine.ts";
import { placeOfThrow } from "../world/thrown.ts";
import { inTimeZone, watchingLocalTime } from "./time_zone.ts";

/** A read, and the place in the user's code that has led to it. */
export interface PlacedRead extends PackageRead {
  readonly place: string | undefined;
}

/** How many reads are varied one at a time to find the culprit, and how many a failure lists. */
const limits = { varied: 20, listed: 3 };

const framesMax = 100;

/**
 * For each scenario, the first read by each line of a package. A package may cache what it has
 * read, so once a scenario has an entry, all its later runs are repeated too.
 */
const firstReads = new WeakMap<Scenario, Map<string, PlacedRead>>();

/**
 * Calls `run`, which runs this seed. Returns its result, or a failure if the result depends on what
 * packages read from the machine.
 */
export function checkPackageReads(
  scenario: Scenario,
  seed: bigint,
  { changes = {}, progress }: SeedRunOptions,
  run: () => Result,
): Result {
  const result = runFirst(scenario, run);
  if (!firstReads.has(scenario)) return result;
  const trial = { seed, changes };
  const other = otherMachineOf(seed);
  const options = { changes, progress, brief: true, eventsMax: result.events };
  const repeat = () => onMachine(scenario, () => other, () => runScenario(scenario, seed, options));
  const again = muted(() => inTimeZone(other.timeZone, repeat));
  const isSame = again.hash === result.hash;
  if (isSame && result.verdict !== "determinism") return result;
  const blamed = isSame ? undefined : blame(scenario, trial, result);
  if (blamed !== undefined) return blamed;
  // A service's handlers are also run twice, which catches a value that only reaches volatile
  // state. A package may be the cause of such a failure too.
  if (result.finding?.culprit === undefined) return result;
  return { ...result, failure: [result.failure, ...otherCauses(scenario)].join("\n") };
}

function runFirst(scenario: Scenario, run: () => Result): Result {
  const usual = () => onMachine(scenario, () => usualMachine, run);
  if (readingPackages.size === 0 || firstReads.has(scenario)) return usual();
  // A package may have cached its reads in another scenario, and read only the local time in this
  // one.
  return watchingLocalTime((read) => {
    if (readingPackages.has(read.package)) noteRead(scenario, read);
  }, usual);
}

function noteRead(scenario: Scenario, read: PackageRead): void {
  firstReads.getOrInsertComputed(scenario, () => new Map())
    .getOrInsertComputed(read.frame, () => withPlace(scenario, read));
}

/**
 * Calls `act` with `choose` picking the machine for each read, and records the reads in
 * `firstReads`.
 */
function onMachine<T>(
  scenario: Scenario,
  choose: (read: PackageRead) => MachineTraits,
  act: () => T,
): T {
  return withChooser((read) => {
    noteRead(scenario, read);
    return choose(read);
  }, act);
}

/**
 * Adds the place in the user's code to a read. It must be called while the read is on the stack.
 */
function withPlace({ definitions, stackOf }: Scenario, read: PackageRead): PlacedRead {
  const error = Object.assign(new Error(), { stack: stackBelow(withPlace, framesMax) });
  // Only the agent type that the code belongs to has the source map for its frames, so try each
  // type.
  const types = definitions instanceof Map ? [...definitions.keys()] : [];
  const stacks = types.map((type) => stackOf?.(type, error));
  const stack = stacks.find((each) => each !== undefined && each !== error.stack);
  return { ...read, place: placeOfThrow(error, stack) };
}

const eventLimitReached = new RunFailure("unknown", {
  kind: "tooLong",
  text: "The run has enough events",
});

interface Variation {
  readonly timeZone?: string;
  /** Picks the machine that answers a read. `at` is the number of events before the read. */
  choose(read: PackageRead, at: number): MachineTraits;
  /** Called for each read of the local time. `at` is the number of events before the read. */
  onLocalTime?(read: PackageRead, at: number): void;
}

/**
 * Runs a trial, and returns its first `eventsMax` events. Notes are omitted, since they change
 * nothing.
 */
export function eventsOf(
  scenario: Scenario,
  { seed, changes }: SeedTrial,
  eventsMax: number,
  { timeZone, choose, onLocalTime }: Variation,
): RecordedEvent[] {
  const { events, add } = eventRecorder();
  const run = () =>
    runScenario(scenario, seed, {
      changes,
      brief: true,
      observer(event) {
        if (events.length === eventsMax) throw eventLimitReached;
        if (event.kind !== "note") add(event);
      },
    });
  const chosen = () => onMachine(scenario, (read) => choose(read, events.length), run);
  const watched = () =>
    onLocalTime ? watchingLocalTime((read) => onLocalTime(read, events.length), chosen) : chosen();
  muted(() => timeZone === undefined ? watched() : inTimeZone(timeZone, watched));
  return events;
}

/**
 * Like `firstDifference`, but a run that merely ends sooner does not differ, since an invariant may
 * have failed only because of the time zone.
 */
export function differenceIn(
  first: readonly RecordedEvent[],
  second: readonly RecordedEvent[],
): RunDifference | undefined {
  const difference = firstDifference(first, second);
  return difference?.first && difference.second && difference;
}

/**
 * Returns the failure for a run whose hash differs on the other machine; undefined if only its
 * notes differ.
 */
function blame(scenario: Scenario, trial: SeedTrial, result: Result): Result | undefined {
  const other = otherMachineOf(trial.seed);
  const run = (variation: Variation) => eventsOf(scenario, trial, result.events, variation);
  const usual = run({ choose: () => usualMachine });
  const difference = differenceIn(usual, run({ timeZone: other.timeZone, choose: () => other }));
  if (difference === undefined) return undefined;
  const again = differenceIn(usual, run({ choose: () => usualMachine }));
  if (again !== undefined) {
    const lines = [`Two runs differ, by ${again.who}`, moduleCause, ...otherCauses(scenario)];
    // If running a handler twice has already found the culprit, keep that more precise failure.
    return result.finding?.culprit ? undefined : withDifference(result, lines.join("\n"), again);
  }
  const culprits = findCulprits(scenario, trial, usual.slice(0, difference.at + 1));
  return withDifference(result, describeCulprits(difference.who, culprits), difference);
}

/**
 * Returns the read that changes the events `usual` when it alone is varied. If no single read does,
 * returns the suspects, the latest first.
 */
function findCulprits(
  scenario: Scenario,
  trial: SeedTrial,
  usual: readonly RecordedEvent[],
): PlacedRead[] {
  const other = otherMachineOf(trial.seed);
  const differs = (variation: Variation) =>
    differenceIn(usual, eventsOf(scenario, trial, usual.length, variation)) !== undefined;
  const keyOf = ({ frame, call, place }: PlacedRead) => `${frame} ${call} ${place}`;
  const reads = new Map<string, PlacedRead>();
  const note = (read: PackageRead, at: number) => {
    if (at >= usual.length) return usualMachine;
    const each = withPlace(scenario, read);
    reads.delete(keyOf(each));
    reads.set(keyOf(each), each);
    return usualMachine;
  };
  const dependsOnZone = differs({ timeZone: other.timeZone, choose: note, onLocalTime: note });
  const latest = [...reads.values()].reverse();
  const { zoned = [], others = [] } = Object.groupBy(
    latest,
    ({ of, call }) => of === "time zone" && !call.includes(".") ? "zoned" : "others",
  );
  const culprit = others.slice(0, limits.varied).find((suspect) => {
    const isSuspect = (read: PackageRead) =>
      read.frame === suspect.frame && keyOf(withPlace(scenario, read)) === keyOf(suspect);
    return differs({ choose: (read) => isSuspect(read) ? other : usualMachine });
  });
  if (culprit !== undefined) return [culprit];
  if (!dependsOnZone) return others.length > 0 ? others : firstReadsOf(scenario);
  // A date format that is created without a time zone uses that of the machine.
  const formats = others.filter(({ call }) => /DateTimeFormat|toLocale/.test(call));
  return [...zoned, ...formats, ...others].slice(0, 1).map((read) => ({
    ...read,
    of: "time zone",
  }));
}

const advice: Record<PackageRead["of"], string> = {
  "clock": "Give the package the time, from ctx.wallNow.",
  "random numbers": "Give the package numbers from ctx.random(), or call it in an activity.",
  "environment": "Give the package the value, from attrs.",
  "locale": 'Give the package a locale, such as "en".',
  "time zone": 'Name a time zone, such as "UTC".',
};

function describeRead({ package: name, call, place }: PlacedRead): string {
  const verb = call.startsWith("process.env") ? "reads" : "calls";
  const who = name === "" ? "a handler" : `package ${name}`;
  return `${who} ${verb} ${call}${place === undefined ? "" : `, reached from ${place}`}`;
}

/**
 * The text of the failure that says which reads an agent depends on, with advice for each kind of
 * read.
 */
export function describeCulprits(who: string, culprits: readonly PlacedRead[]): string {
  const listed = culprits.slice(0, limits.listed);
  const kinds = [...new Set(listed.map(({ of }) => of))];
  const reads = [...new Set(listed.map(describeRead))].join("; ");
  return [
    `What ${who} stores or sends depends on the machine's ${kinds.join(" or ")}: ${reads}`,
    ...kinds.map((kind) => advice[kind]),
  ].join("\n");
}

/** The first read of each line of a package in the runs of a scenario. */
export const firstReadsOf = (scenario: Scenario): PlacedRead[] => [
  ...firstReads.get(scenario)?.values() ?? [],
];

function otherCauses(scenario: Scenario): string[] {
  const reads = firstReadsOf(scenario).slice(-limits.listed).map(describeRead);
  return [`The value may also come from a package: ${reads.join("; ")}`];
}
