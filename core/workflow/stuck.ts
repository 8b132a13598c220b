// Why a run cannot go on with its code, and where in that code.

import { stackOf } from "../error.ts";

export class StuckError extends Error {
  /** The step that the code was about to take, if that is the trouble. */
  step: number | undefined;
  /** Set if the code no longer fits the recorded steps. */
  divergence: Divergence | undefined;
}

export function stuckAt(step: number | undefined, message: string): StuckError {
  return Object.assign(new StuckError(message), { step });
}

/** How many events and steps of a run the code has repeated before it took another path. */
export type Divergence = { readonly events: number; readonly steps: number };

/** In the stored error of a run, these words are all that marks a divergence. */
export const divergenceWords = "takes another path";

/** Code throws these by mistake, and any other error on purpose. */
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

const placesIn = (error: unknown): string[] =>
  Array.from(
    stackOf(error).matchAll(/^ +at (?:.*? \()?(.*\/.*:\d+:\d+)\)?$/gm),
    ([, place = ""]) => place,
  );

/** The first place of an error's stack that is in the user's own code, as `trip.ts:12:5`. */
export function lineOf(error: unknown): string | undefined {
  // Ovid is in a folder of bundles, or in its sources.
  const [own = ""] = placesIn(new Error());
  const root = /^(.*\/)core\/workflow\/stuck\.ts:/.exec(own)?.[1];
  const prefixes = root === undefined
    ? [own.replace(/:\d+:\d+$/, "")]
    : [`${root}core/`, `${root}sim/`];
  const isOwn = (place: string) =>
    prefixes.some((prefix) => place.startsWith(prefix)) && !place.includes("_test.");
  const found = placesIn(error).find((place) =>
    !isOwn(place) && !/^(node|ext):|\/(node_modules|npm)\//.test(place)
  );
  return found?.replace(/^.*\//, "").replace(/\?[^:]*/, "");
}
