// A package may read the clock, random numbers, the environment and the locale, unless that changes what an agent
// stores or sends. So a run with such reads is repeated on another simulated machine. If the two differ, further runs
// vary one read at a time, to find the one that matters.

import { type Result, type RunOptions, runScenario } from "./run.ts";
import {
  type Difference,
  eventRecorder,
  firstDifference,
  moduleCause,
  type RecordedEvent,
  withDifference,
} from "./run_difference.ts";
import type { Trial } from "./guide.ts";
import type { Scenario } from "./scenario.ts";
import { muted } from "../world/ambient.ts";
import { stackBelow } from "../world/call_site.ts";
import { RunFailure } from "../world/failure.ts";
import {
  type Machine,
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

/** How many reads are varied on their own, and how many a failure lists. */
const limits = { varied: 20, listed: 3 };

const framesMax = 100;

/**
 * The first read of each line of a package, by scenario. A package may keep what it has read, so all later runs are
 * repeated too.
 */
const firstReads = new WeakMap<Scenario, Map<string, PlacedRead>>();

/** The result of `run`, which runs this seed, or a failure if that depends on what packages read. */
export function checkPackageReads(
  scenario: Scenario,
  seed: bigint,
  { changes = {} }: RunOptions,
  run: () => Result,
): Result {
  const result = runFirst(scenario, run);
  if (!firstReads.has(scenario)) return result;
  const trial = { seed, changes };
  const other = otherMachineOf(seed);
  const options = { changes, brief: true, eventsMax: result.events };
  const repeat = () => onMachine(scenario, () => other, () => runScenario(scenario, seed, options));
  const again = muted(() => inTimeZone(other.timeZone, repeat));
  const isSame = again.hash === result.hash;
  if (isSame && result.verdict !== "determinism") return result;
  const blamed = isSame ? undefined : blame(scenario, trial, result);
  if (blamed !== undefined) return blamed;
  // The repeated steps of a service also notice a value in its volatile state.
  if (result.finding?.culprit === undefined) return result;
  return { ...result, failure: [result.failure, ...otherCauses(scenario)].join("\n") };
}

function runFirst(scenario: Scenario, run: () => Result): Result {
  const usual = () => onMachine(scenario, () => usualMachine, run);
  if (readingPackages.size === 0 || firstReads.has(scenario)) return usual();
  // A package that has kept its reads from another scenario may now ask only for local time.
  return watchingLocalTime((read) => {
    if (readingPackages.has(read.package)) noteRead(scenario, read);
  }, usual);
}

function noteRead(scenario: Scenario, read: PackageRead): void {
  firstReads.getOrInsertComputed(scenario, () => new Map())
    .getOrInsertComputed(read.frame, () => withPlace(scenario, read));
}

/** Calls `act`, and notes the first reads. */
function onMachine<T>(scenario: Scenario, choose: (read: PackageRead) => Machine, act: () => T): T {
  return withChooser((read) => {
    noteRead(scenario, read);
    return choose(read);
  }, act);
}

/** Call it while the read is on the stack. */
function withPlace({ definitions, stackOf }: Scenario, read: PackageRead): PlacedRead {
  const error = Object.assign(new Error(), { stack: stackBelow(withPlace, framesMax) });
  // Only the type that the code belongs to can map the frames of its bundle.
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
  /** Gets each read, and the number of events before it. */
  choose(read: PackageRead, at: number): Machine;
  /** Gets each read of local time, and the number of events before it. */
  onLocalTime?(read: PackageRead, at: number): void;
}

/** The first events of a run. Notes are left out, since they change nothing. */
export function eventsOf(
  scenario: Scenario,
  { seed, changes }: Trial,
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

/** A run that only ends sooner has done nothing else: an invariant may have minded its time zone. */
export function differenceIn(
  first: readonly RecordedEvent[],
  second: readonly RecordedEvent[],
): Difference | undefined {
  const difference = firstDifference(first, second);
  return difference?.first && difference.second && difference;
}

/** The failure for a run that may differ on the other machine; undefined if only its notes do. */
function blame(scenario: Scenario, trial: Trial, result: Result): Result | undefined {
  const other = otherMachineOf(trial.seed);
  const run = (variation: Variation) => eventsOf(scenario, trial, result.events, variation);
  const usual = run({ choose: () => usualMachine });
  const difference = differenceIn(usual, run({ timeZone: other.timeZone, choose: () => other }));
  if (difference === undefined) return undefined;
  const again = differenceIn(usual, run({ choose: () => usualMachine }));
  if (again !== undefined) {
    const lines = [`Two runs differ, by ${again.who}`, moduleCause, ...otherCauses(scenario)];
    // What the repeated steps have found says more.
    return result.finding?.culprit ? undefined : withDifference(result, lines.join("\n"), again);
  }
  const culprits = findCulprits(scenario, trial, usual.slice(0, difference.at + 1));
  return withDifference(result, describeCulprits(difference.who, culprits), difference);
}

/** The read that changes these events on its own, or else the last reads before their end. */
function findCulprits(
  scenario: Scenario,
  trial: Trial,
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
  // A format that is made without a time zone has that of the machine.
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

/** The text of a failure. */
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
