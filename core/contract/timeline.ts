// What an entity has done and what it waits for, as an operator reads it.

import type { Json } from "../data/data.ts";

/** One line of a timeline, such as a step of a workflow. */
export type TimelineEntry = {
  /** What it is, in a few words: `run pay`. */
  readonly name: string;
  /** Where it stands, in a word or two: `waiting`, `done`, `failed`. */
  readonly status: string;
  /** The time of day at which it began. */
  readonly since: number;
  /** When it ended; missing while the entity waits for it. */
  readonly endedAt?: number;
  /** When the wait is over at the latest, if it has a limit. */
  readonly dueAt?: number;
  /** Anything else worth knowing, such as an error. */
  readonly detail?: string;
};

/**
 * The attempts of an activity or a durable question, of which at least one has failed.
 *
 * @internal
 */
export type Retries = { readonly attempts: number; readonly lastError: string };

/**
 * The values of a workflow's run, by their ids: `input`, `progress`, `output`, and `3.input` or
 * `3.result` for entry 3 of its timeline. A value is undefined if it must be asked for by its id.
 *
 * @internal
 */
export type RunValues = ReadonlyMap<string, Json | undefined>;

/**
 * Where a run of a workflow is in its code. A line reads `trip.ts:12:5`, and is undefined if no stack has it.
 *
 * @internal
 */
export type CodeLines = {
  /** The line that has begun each step. */
  readonly steps: readonly (string | undefined)[];
  /** The line at which the code throws, or gets stuck. */
  readonly end: string | undefined;
  /** Why it gets stuck, if it does. */
  readonly trouble: string | undefined;
};
