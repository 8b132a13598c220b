// The error that makes a run stuck, and how to find its line in the user's code.

import { stackOf } from "../error.ts";

export class StuckError extends Error {
  /** The number of the step at which the run is stuck, if a step is the cause. */
  step: number | undefined;
  /** Set if the code has diverged from the recorded steps. */
  divergence: Divergence | undefined;
  /** Whether only `workflow.repair`, or the old code, can free the run. */
  needsRepair = false;
}

export function stuckAt(step: number | undefined, message: string): StuckError {
  return Object.assign(new StuckError(message), { step });
}

/** How many events and steps the code had replayed when it diverged from the record. */
export type Divergence = { readonly events: number; readonly steps: number };

/**
 * A run's stored error has this phrase if its code no longer repeats the recorded steps. Nothing
 * else in the stored run says so.
 */
export const divergenceWords = "takes another path";

/** The error classes that indicate a bug. Throwing one makes a run stuck instead of failed. */
const bugClasses = [TypeError, RangeError, ReferenceError, SyntaxError, URIError];
const bugNames = [
  "AssertionError",
  "AmbientError",
  "ZodError",
  "$ZodError",
  "ValiError",
  "TraversalError",
];

export const isBug = (thrown: unknown): boolean =>
  bugClasses.some((kind) => thrown instanceof kind) ||
  (thrown instanceof Error && bugNames.includes(thrown.name));

const framesIn = (error: unknown): string[] =>
  Array.from(
    stackOf(error).matchAll(/^ +at (?:.*? \()?(.*\/.*:\d+:\d+)\)?$/gm),
    ([, place = ""]) => place,
  );

/** The first frame of an error's stack that is in the user's code, such as `trip.ts:12:5`. */
export function lineOf(error: unknown): string | undefined {
  // Ovid's frames are in this file if it is a bundle, and otherwise under core/ and sim/.
  const [own = ""] = framesIn(new Error());
  const root = /^(.*\/)core\/workflow\/stuck\.ts:/.exec(own)?.[1];
  const prefixes = root === undefined
    ? [own.replace(/:\d+:\d+$/, "")]
    : [`${root}core/`, `${root}sim/`];
  const isOwn = (place: string) =>
    prefixes.some((prefix) => place.startsWith(prefix)) && !place.includes("_test.");
  const found = framesIn(error).find((place) =>
    !isOwn(place) && !/^(node|ext):|\/(node_modules|npm)\//.test(place)
  );
  return found?.replace(/^.*\//, "").replace(/\?[^:]*/, "");
}
