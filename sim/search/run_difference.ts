// Compares the events of two runs of one seed, and reports the first that differs.

import { agentOf, formatEvent, hashEvent, type WorldEvent } from "../world/event.ts";
import { HashWords, RunningHash } from "../world/running_hash.ts";
import type { Result } from "./run.ts";

/** An event as JSON, so that another process can compare it. */
export interface RecordedEvent {
  readonly hash: string;
  readonly line: string;
  /** The agent, box or link that caused the event, in words. */
  readonly who: string;
}

export function eventRecorder(): { events: RecordedEvent[]; add(event: WorldEvent): void } {
  const words = new HashWords();
  const events: RecordedEvent[] = [];
  function add(event: WorldEvent): void {
    // Hashed immediately: a later change to the event would hide the difference.
    const hash = new RunningHash(words);
    hashEvent(hash, event);
    events.push({ hash: hash.digest(), line: formatEvent(event), who: executorOf(event) });
  }
  return { events, add };
}

export interface RunDifference {
  /** The index of the first event that differs. */
  readonly at: number;
  readonly who: string;
  /** The event of each run at that index; undefined if that run has already ended. */
  readonly first: RecordedEvent | undefined;
  readonly second: RecordedEvent | undefined;
}

export function firstDifference(
  firsts: readonly RecordedEvent[],
  seconds: readonly RecordedEvent[],
): RunDifference | undefined {
  const at = [...firsts, undefined].findIndex((event, at) => event?.hash !== seconds[at]?.hash);
  const first = firsts[at];
  const second = seconds[at];
  const who = (first ?? second)?.who;
  return who === undefined ? undefined : { at, who, first, second };
}

export const moduleCause =
  "An agent depends on something outside its state, such as a variable at the top of its module, " +
  "which all runs of a process share. Keep it in what init or durable returns.";

export function asUnrepeatable(result: Result, failure: string): Result {
  return { ...result, verdict: "determinism", failure, finding: undefined };
}

export function withDifference(
  result: Result,
  failure: string,
  { first, second }: RunDifference,
): Result {
  return {
    ...asUnrepeatable(result, failure),
    storyTitle: "Where the runs differ",
    story: [`first:  ${first?.line ?? "(the end)"}`, `second: ${second?.line ?? "(the end)"}`],
  };
}

function executorOf(event: WorldEvent): string {
  if (event.kind === "mail") return `agent "${event.envelope.from}"`;
  if (!("box" in event)) return `the link "${event.from}" -> "${event.to}"`;
  const agent = agentOf(event);
  return agent === undefined ? `box "${event.box}"` : `agent "${agent}"`;
}
