// Validates the options of `simulate`, since a test in JavaScript has no compiler to notice a
// misspelt one.

import { type FaultKind, faultNames } from "../../core/config/fault_kinds.ts";
import { show } from "../../core/text/wording.ts";
import { parseSeed } from "../../core/random.ts";
import { adviceOn, type OptionTable, requireOptions } from "../../core/text/option_table.ts";

/**
 * What runs can leave untested: lines of handlers that never ran, and requests that never changed
 * anything.
 */
export type UntestedKind = "lines" | "requests";

export const untestedKinds: readonly UntestedKind[] = ["lines", "requests"];

/** How {@linkcode simulate} searches. */
export interface SimulateOptions {
  /** How many seeds to run. Default: 100. */
  readonly runs?: number | undefined;
  /**
   * The first seed, from which the others count up. Default: 1, so that a test does the same every
   * time.
   */
  readonly seed?: number | bigint | string | undefined;
  /** Kinds of faults to leave out. Default: none. */
  readonly without?: readonly FaultKind[] | "all" | undefined;
  /** Whether to shorten the story of a failure, for at most 15 s. Default: true. */
  readonly shrink?: boolean | undefined;
  /**
   * Ends the search after the current run. `simulate` then throws the signal's reason, or the
   * failure that it has found.
   */
  readonly signal?: AbortSignal | undefined;
  /**
   * Fails if a line of a handler never ran, or a request never changed anything; `true` is both.
   * Default: false.
   */
  readonly failOnUntested?: boolean | "lines" | "requests" | undefined;
  /**
   * What may stay untested, such as `"listing.ts:60-62"`, `"listing.ts"` or `"listings.remove"`.
   * Default: nothing.
   */
  readonly acceptUntested?: readonly string[] | undefined;
  /**
   * Runs plugins that ask for a sandbox without one, with all your permissions. Default: such a grid
   * is refused.
   */
  readonly runPlugins?: boolean | undefined;
}

/** The options of `simulate`, checked and with their defaults. */
export interface SimulateSettings {
  readonly runs: number;
  readonly first: bigint;
  readonly without: readonly FaultKind[];
  readonly shrink: boolean;
  readonly signal: AbortSignal | undefined;
  readonly demand: Demand;
}

/** What the runs must test, from `failOnUntested` and `acceptUntested`. */
export interface Demand {
  readonly kinds: readonly UntestedKind[];
  /**
   * The exceptions: `FILE`, `FILE:LINE`, `FILE:FIRST-LAST`, an agent type without counted lines, or
   * `AGENT.REQUEST`.
   */
  readonly accepted: readonly string[];
}

const simulateOptions: OptionTable<SimulateOptions> = {
  runs: true,
  seed: true,
  without: true,
  shrink: true,
  signal: true,
  failOnUntested: true,
  acceptUntested: true,
  runPlugins: true,
};

/** @throws {TypeError} for an unknown option, or a value that cannot be used. */
export function readOptions(options: SimulateOptions): SimulateSettings {
  requireOptions("simulate", options, simulateOptions);
  const { runs = 100, seed = 1, without = [], shrink = true, signal } = options;
  if (!Number.isSafeInteger(runs) || runs < 1) refuse("runs", runs, "a whole number, at least 1");
  if (typeof seed === "number" && seed > Number.MAX_SAFE_INTEGER) {
    refuse("seed", seed, "a bigint or a string, since so large a number loses digits");
  }
  const kinds = without === "all" ? faultNames : without;
  if (!Array.isArray(kinds)) refuse("without", without, 'a list of faults, or "all"');
  for (const kind of kinds) requireFault(String(kind));
  if (typeof shrink !== "boolean") refuse("shrink", shrink, "true or false");
  if (signal !== undefined && typeof signal?.throwIfAborted !== "function") {
    refuse("signal", signal, "an AbortSignal");
  }
  return {
    runs,
    first: parseSeed(String(seed)),
    without: kinds,
    shrink,
    signal,
    demand: readDemand(options),
  };
}

function readDemand({ failOnUntested = false, acceptUntested }: SimulateOptions): Demand {
  const kinds = untestedKinds.filter((kind) => failOnUntested === true || failOnUntested === kind);
  if (kinds.length === 0 && failOnUntested !== false) {
    refuse("failOnUntested", failOnUntested, 'true, false, "lines" or "requests"');
  }
  const accepted = acceptUntested ?? [];
  if (!Array.isArray(accepted) || accepted.some((each) => typeof each !== "string")) {
    refuse("acceptUntested", accepted, 'a list such as ["agent.ts:12", "orders.remove"]');
  }
  return { kinds, accepted };
}

function refuse(name: string, value: unknown, wanted: string): never {
  const found = typeof value === "bigint" ? `${value}n` : show(value);
  throw new TypeError(`Cannot simulate: ${name} is ${found}, expected ${wanted}`);
}

function requireFault(name: string): void {
  if (faultNames.some((known) => known === name)) return;
  throw new TypeError(`Cannot simulate: unknown fault ${show(name)}${adviceOn(name, faultNames)}`);
}
