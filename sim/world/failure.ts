// Why a simulated run fails, as data. An agent that throws ends the run, unless the error goes to a
// client, which then judges it.

import type { Fault } from "../../core/messages/envelope.ts";
import { type Grid, typeOf } from "../../core/grid/grid.ts";
import type { BoxId } from "../../core/id.ts";
import { StepError } from "./ambient.ts";
import { describeThrown, placeOfThrow, type StackOf } from "./thrown.ts";
import { OvidError } from "../../core/error.ts";

/**
 * Why a run has failed. Two runs show the same bug if they agree in `kind` and `subject`, or in
 * `kind` and `place` if there is no subject.
 */
export interface FailureCause {
  /** The kind of failure. `host`: a bug in Ovid, not in an agent. `tooLong`: a search gave up. */
  readonly kind:
    | "invariant"
    | "history"
    | "timeout"
    | "standstill"
    | "upgrade"
    | "replicas"
    | "workflow"
    | "host"
    | "tooLong"
    | "other";
  /** What was wrong, for people. */
  readonly text: string;
  /** What failed: the name of the invariant, or what the run was waiting for. */
  readonly subject?: string;
  /** Where the user's code has thrown, as `/own/counter.ts:3:7`. */
  readonly place?: string | undefined;
  /** The handler that acts differently when it is repeated, as `on.add`, with its entity. */
  readonly culprit?: { readonly handler: string; readonly agent: string; readonly key: unknown };
  /** For an invariant: whether its own code has failed, which says nothing about the agents. */
  readonly isCodeError?: boolean;
  /** Whether the run has used up its skips of time, as every run with this bug will. */
  readonly hasGivenUp?: boolean;
  /** For an invariant: what it expects, and what it has seen. */
  readonly mismatch?: { readonly expected: string; readonly seen: string };
  /** For `onRequest` and `onChange` of an invariant: the steps that it was shown. */
  readonly steps?: readonly StepPointer[];
}

/** Finds a step again when its run is repeated. */
export interface StepPointer {
  readonly agent: string;
  readonly key: string | undefined;
  /** As in the definition: `on.add`. */
  readonly handler: string;
  readonly atUs: number;
  /** How often this handler of this entity had run at that time already. */
  readonly earlier: number;
}

/** The error that ends a failed run. */
export class RunFailure extends OvidError {
  /** The message without the last events, which a result has in its own field. */
  readonly summary: string;

  constructor(
    readonly verdict: "safety" | "liveness" | "determinism" | "unknown",
    readonly finding: FailureCause,
    options: ErrorOptions & { readonly moment?: string; readonly story?: string } = {},
  ) {
    const summary = options.moment ? `${finding.text} (${options.moment})` : finding.text;
    super(`sim.${verdict}`, options.story ? `${summary}; ${options.story}` : summary, options);
    this.summary = summary;
  }
}

/** Fails the run with a safety violation. */
export function failRun(finding: FailureCause): never {
  throw new RunFailure("safety", finding);
}

/** A failure that is caused by a bug in Ovid itself, and not in an agent. */
export function brokenPromise(what: string): RunFailure {
  return new RunFailure("safety", { kind: "host", text: `Ovid has broken a promise: ${what}` });
}

/**
 * @param why What is still missing. It is not part of `subject`, since it differs between runs with
 * the same bug.
 */
export function timedOut(withinMs: number, subject: string, why = ""): FailureCause {
  const text = `Timed out after ${withinMs} virtual ms waiting for ${subject}${why && `: ${why}`}`;
  return { kind: "timeout", text, subject };
}

/** An agent that faulted. */
export interface Failure {
  /** When the agent faulted, in virtual milliseconds. */
  readonly atMs: number;
  /** The box that ran the agent. */
  readonly box: BoxId;
  /** The agent, what it threw, and what followed. */
  readonly fault: Fault;
}

/** Whether a fault only fails one message of a client agent, which is told of the error. */
export function isForClient({ client, then, error }: Fault, { agents }: Grid): boolean {
  if (client === undefined || then === "stopped" || error instanceof StepError) return false;
  return agents.get(client)?.isClient === true;
}

/**
 * What an agent has thrown, and where.
 *
 * @param which Says whether the old or the new code ran, in an upgrade; otherwise empty.
 */
export function describeFault(
  fault: Fault,
  { grid, stackOf }: { readonly grid: Grid; readonly stackOf: StackOf | undefined },
  which: string,
): FailureCause {
  const { agent, error, client, then } = fault;
  const isStopped = client !== undefined && then === "stopped";
  const end = isStopped ? ", and was stopped for a client's message" : "";
  const stack = stackOf?.(typeOf(agent, grid) ?? "", error);
  const thrown = describeThrown(error, stack);
  const text = `Agent "${agent}" faulted${which}${end}: ${thrown}`;
  return { kind: "other", text, place: placeOfThrow(error, stack) };
}
