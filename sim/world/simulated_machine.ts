// The clock, random numbers, environment and locale that packages see inside simulated handlers.
// Many packages read these as defaults, and then do not use them. The values follow from the seed,
// so a run is the same everywhere. sim/search/package_reads.ts repeats such a run with other
// values.

import { deriveSeed, type Random, seededRandom } from "../../core/random.ts";
import type { PackageCall } from "../../core/call_site.ts";
import { firstWallMs } from "./clock.ts";

/** What differs between computers, and between two moments on one. */
export interface MachineTraits {
  /** The time of day when a run begins. */
  readonly startMs: number;
  /** How far each read moves the clock, since a package may wait for it. */
  readonly tickMs: number;
  readonly locale: string;
  readonly timeZone: string;
  readonly variables: Readonly<Record<string, string>>;
  /** The value of every other environment variable. */
  readonly otherVariables?: string;
}

export const usualMachine: MachineTraits = {
  startMs: firstWallMs,
  tickMs: 1,
  locale: "en-US",
  timeZone: "UTC",
  variables: {},
};

// One alternative machine is decades before the usual one, and one is decades after. At any moment,
// one of their time zones has a different date than UTC.
const earlierMachine: MachineTraits = {
  startMs: 1_068_760_058_291, // 2003-11-13, in the evening
  tickMs: 7,
  locale: "tr-TR",
  timeZone: "Etc/GMT+11",
  variables: { NODE_ENV: "production", TZ: "Etc/GMT+11", LANG: "tr_TR.UTF-8" },
  otherVariables: "1",
};
const laterMachine: MachineTraits = {
  startMs: 3_191_800_794_736, // 2071-02-22, at night
  tickMs: 13,
  locale: "sv-SE",
  timeZone: "Etc/GMT-14",
  variables: { NODE_ENV: "development", TZ: "Etc/GMT-14", LANG: "sv_SE.UTF-8" },
  otherVariables: "true",
};

/** The alternative machine on which the run of a seed is repeated. */
export const otherMachineOf = (seed: bigint): MachineTraits =>
  seed % 2n === 0n ? earlierMachine : laterMachine;

/** One read, by a package, of something that differs between machines. */
export interface PackageRead extends PackageCall {
  readonly of: "clock" | "random numbers" | "environment" | "locale" | "time zone";
  /** The call that the package has made, such as `Date.now()`. */
  readonly call: string;
}

/** Called for each read by a package. Returns the machine that answers it. */
export type MachineChooser = (read: PackageRead) => MachineTraits;

/** The values that a simulated machine gives to packages. */
export interface MachineReadings {
  readonly machine: MachineTraits;
  /** The milliseconds since the process began. */
  uptimeMs(): number;
  wallNow(): number;
  readonly random: Random;
  variable(name: string): string | undefined;
}

let choose: MachineChooser = () => usualMachine;
let seed = 0n;
const readers = new Set<string>();
const readings = new Map<MachineTraits, MachineReadings>();

/** Resets the clocks of all simulated machines, and reseeds their random numbers. */
export function restartMachines(newSeed: bigint): void {
  seed = newSeed;
  readings.clear();
}

/** The packages that have read from a simulated machine in this process. */
export const readingPackages: ReadonlySet<string> = readers;

/** Calls `act`, during which `chooser` decides what packages read. */
export function withChooser<T>(chooser: MachineChooser, act: () => T): T {
  const before = choose;
  choose = chooser;
  try {
    return act();
  } finally {
    choose = before;
  }
}

export function readMachine(read: PackageRead): MachineReadings {
  readers.add(read.package);
  return readings.getOrInsertComputed(choose(read), startMachine);
}

function startMachine(machine: MachineTraits): MachineReadings {
  const { startMs, tickMs, variables, otherVariables } = machine;
  let ticks = 0;
  const uptimeMs = () => ++ticks * tickMs;
  return {
    machine,
    uptimeMs,
    wallNow: () => startMs + uptimeMs(),
    random: seededRandom(deriveSeed(seed, `machine ${startMs}`)),
    variable: (name) => Object.hasOwn(variables, name) ? variables[name] : otherVariables,
  };
}
