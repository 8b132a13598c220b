// The protocol between a box and its activity process. Each line is a JSON array of messages. The pipes are not the
// standard ones, which belong to the activities and to the programs that they start.

import type { AttemptOutcome } from "../../../core/activities/attempt_outcome.ts";
import type {
  ActivityCall,
  ActivityReply,
  ActivityStart,
} from "../../../core/contract/activity.ts";
import { assert } from "../../../core/error.ts";
import { LineDecoder } from "../../../transport/lines.ts";
import type { BoxLog } from "../../box_options.ts";

/** The file descriptors of the pipes, in the activity process. */
export const pipes = { commands: 3, reports: 4, samples: 5 } as const;

/** A user's module as the box first saw it. Each process gets this, whatever has become of the files. */
export interface PinnedModule {
  readonly id: number;
  readonly file: string;
  /** The module's own files, each with the files that its imports resolved to. */
  readonly files: readonly (readonly [path: string, text: string, imports: [string, string][]])[];
  /** The path and text of each package's package.json. Packages are not pinned, but a change is reported. */
  readonly manifests: readonly (readonly [string, string])[];
}

/** The modules that the attempts of one agent need. Its plugin has the schemas of inputs, events and results. */
export interface ActivityProgram {
  readonly id: number;
  readonly plugin: PinnedModule;
  readonly activities: PinnedModule;
  /** The number of the reload that has last changed either module, or 0. Programs with one number share their files. */
  readonly reload: number;
  /** The functions that `activities` must have. */
  readonly declared: readonly string[];
}

/**
 * Starts an attempt. A ticket names an attempt within one process. Tickets rise from 1, and attempts begin in order.
 */
export type StartAttempt = {
  readonly type: "start";
  readonly ticket: number;
  /** The `epoch` of the latest sample that the box has seen. */
  readonly epoch: number;
  readonly program: number;
  readonly agent: string;
  readonly start: ActivityStart;
};

export type ParentMessage =
  | StartAttempt
  | { readonly type: "load"; readonly program: ActivityProgram }
  /** Both run the listeners that modules have for the signal. */
  | { readonly type: "signal" | "exit"; readonly signal: Deno.Signal }
  | { readonly type: "reply"; readonly ticket: number; readonly reply: ActivityReply }
  | { readonly type: "abort"; readonly ticket: number; readonly why: string };

export type ChildMessage =
  | {
    readonly type: "loaded";
    readonly program: number;
    readonly error?: { readonly code: string; readonly message: string };
  }
  | { readonly type: "log"; readonly level: keyof BoxLog; readonly text: string }
  | { readonly type: "listens"; readonly signal: Deno.Signal }
  | { readonly type: "call"; readonly ticket: number; readonly call: Omit<ActivityCall, "run"> }
  /** The code has begun. Only for a start with `wantsStarted`. */
  | { readonly type: "started"; readonly ticket: number }
  | { readonly type: "end"; readonly ticket: number; readonly outcome: AttemptOutcome }
  /** The attempt has timed out. Its code keeps running, so an "end" may follow. */
  | { readonly type: "timeout"; readonly ticket: number }
  /** The attempt has not begun, since its epoch is over. */
  | { readonly type: "refused"; readonly ticket: number };

/** What the watchdog thread sees. It reports once a second, and each `sampleMs` during a stall or while memory grows. */
export interface WatchdogSample {
  readonly isStalled: boolean;
  /** The ticket whose code runs; 0 if that is not known. */
  readonly running: number;
  /** Rises when a stall has lasted a second. No earlier command with a ticket above `begun` is carried out then. */
  readonly epoch: number;
  readonly begun: number;
  readonly residentBytes: number;
}

export const sampleMs = 100;

/** Returns a function that sends a message. Those of one microtask round share a line. */
export function batching<T>(write: (line: string) => void): (message: T) => void {
  const batch: T[] = [];
  const flush = () => {
    while (batch.length > 0) write(`${JSON.stringify(batch.splice(0, batchMax))}\n`);
  };
  return (message) => {
    if (batch.push(message) === 1) queueMicrotask(flush);
  };
}

/** The most messages in a line. It keeps a line of large inputs below the maximum length of a string. */
const batchMax = 128;

/** Returns a function that decodes a pipe's bytes, and passes each message to `take`. */
export function unbatching<T>(take: (message: T) => void): (bytes: Uint8Array) => void {
  const decoder = new LineDecoder(2 ** 30);
  return (bytes) => {
    const { lines, problem } = decoder.push(bytes);
    for (const line of lines) for (const message of JSON.parse(line)) take(message);
    assert(problem === undefined, "the pipes of an activity process carry lines of text");
  };
}
