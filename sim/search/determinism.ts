// Runs a seed twice and finds the first event that differs. The agent that it names depends on something outside its
// state, most often on a module variable that an earlier run has changed.

import { HashWords, RunningHash } from "../world/running_hash.ts";
import { type Result, type RunOptions, runScenario } from "./run.ts";
import type { Scenario } from "./scenario.ts";
import { agentOf, formatEvent, hashEvent, type WorldEvent } from "../world/event.ts";

/** Runs a scenario twice. Returns the first result, or one with verdict `determinism` if the second run differed. */
export function checkDeterminism(
  scenario: Scenario,
  seed: bigint,
  options: RunOptions = {},
): Result {
  const first = record(scenario, seed, options);
  const second = record(scenario, seed, { ...options, observer() {} });
  const { result } = first;
  // The empty hash stands for the end of a run.
  const at = [...first.hashes, ""].findIndex((hash, at) => hash !== (second.hashes[at] ?? ""));
  if (at >= 0) return withDifference(result, at + 1, [first.events[at], second.events[at]]);
  if (result.hash === second.result.hash && result.failure === second.result.failure) return result;
  return asUnrepeatable(result, `Two runs with equal events end differently\n${cause}`);
}

function record(scenario: Scenario, seed: bigint, options: RunOptions) {
  const words = new HashWords();
  const events: WorldEvent[] = [];
  const hashes: string[] = [];
  function observer(event: WorldEvent): void {
    // Hashed immediately: a later change to the event would hide the difference.
    const hash = new RunningHash(words);
    hashEvent(hash, event);
    hashes.push(hash.digest());
    events.push(event);
    options.observer?.(event);
  }
  return { events, hashes, result: runScenario(scenario, seed, { ...options, observer }) };
}

/**
 * What to report for a failure after its seed has run again: the failure, or that the second run differed.
 *
 * @param again The result of {@linkcode checkDeterminism} in a process that had run nothing before.
 */
export function confirmFailure(failed: Result, again: Result): Result {
  if (again.hash === failed.hash && again.failure === failed.failure) return failed;
  const before = `The failure that did not repeat: ${failed.failure?.split("\n", 1)[0]}`;
  if (again.verdict === "determinism") return { ...again, failure: `${again.failure}\n${before}` };
  const outcome = again.verdict === "fine" ? "is fine" : "fails differently";
  const what = `State outside the agents: in a new process, this seed ${outcome}`;
  return asUnrepeatable(failed, [what, cause, before].join("\n"));
}

function asUnrepeatable(result: Result, failure: string): Result {
  return { ...result, verdict: "determinism", failure, finding: undefined };
}

const cause =
  "An agent depends on something outside its state, such as a variable at the top of its module, " +
  "which all runs of a process share. Keep it in what init or durable returns.";

function withDifference(result: Result, step: number, events: (WorldEvent | undefined)[]): Result {
  const [first, second] = events;
  const line = (event: WorldEvent | undefined) =>
    event === undefined ? "(the end)" : formatEvent(event);
  const who = executorOf(first) ?? executorOf(second) ?? "the world";
  return {
    ...asUnrepeatable(result, `Two runs differ at step ${step}, by ${who}\n${cause}`),
    storyTitle: "Where the runs differ",
    story: [`first:  ${line(first)}`, `second: ${line(second)}`],
  };
}

/** Who caused an event. */
function executorOf(event: WorldEvent | undefined): string | undefined {
  if (event === undefined) return undefined;
  if (event.kind === "mail") return `agent "${event.envelope.from}"`;
  if (!("box" in event)) return `the link "${event.from}" -> "${event.to}"`;
  const agent = agentOf(event);
  return agent === undefined ? `box "${event.box}"` : `agent "${agent}"`;
}
