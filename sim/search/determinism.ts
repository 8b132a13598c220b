// Runs a seed twice and finds the first event that differs. The agent that it names depends on something outside its
// state, most often on a module variable that an earlier run has changed.

import { HashWords, RunningHash } from "../world/running_hash.ts";
import { type Result, type RunOptions, runScenario } from "./run.ts";
import type { Scenario } from "./scenario.ts";
import { agentOf, formatEvent, hashEvent, type WorldEvent } from "../world/event.ts";

interface Difference {
  /** From 1. */
  readonly step: number;
  readonly first: WorldEvent | undefined;
  readonly second: WorldEvent | undefined;
}

/** Runs a scenario twice. Returns the first result, or one with verdict `determinism` if the second run differed. */
export function checkDeterminism(
  scenario: Scenario,
  seed: bigint,
  options: RunOptions = {},
): Result {
  const words = new HashWords();
  const events: WorldEvent[] = [];
  const hashes: string[] = [];
  const result = runScenario(scenario, seed, {
    ...options,
    observer(event) {
      // Hashed immediately: a later change to the event would hide the difference.
      events.push(event);
      hashes.push(hashOf(event, words));
      options.observer?.(event);
    },
  });
  let difference: Difference | undefined;
  let step = 0;
  const again = runScenario(scenario, seed, {
    ...options,
    observer(event) {
      step++;
      if (difference !== undefined || hashes[step - 1] === hashOf(event, words)) return;
      difference = { step, first: events[step - 1], second: event };
    },
  });
  if (difference === undefined && step < events.length) {
    difference = { step: step + 1, first: events[step], second: undefined };
  }
  if (difference !== undefined) return withDifference(result, difference);
  if (result.hash === again.hash && result.failure === again.failure) return result;
  return asUnrepeatable(result, `Two runs with equal events end differently\n${cause}`);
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

function hashOf(event: WorldEvent, words: HashWords): string {
  const hash = new RunningHash(words);
  hashEvent(hash, event);
  return hash.digest();
}

function withDifference(result: Result, { step, first, second }: Difference): Result {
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
