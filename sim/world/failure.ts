// Why a simulated run fails, as data. An agent that throws ends its run, unless a client is there to judge that.

import type { Fault } from "../../core/messages/envelope.ts";
import { type Grid, typeOf } from "../../core/grid/grid.ts";
import type { BoxId } from "../../core/id.ts";
import { StepError } from "./ambient.ts";
import { describeThrown, placeOfThrow, type StackOf } from "./thrown.ts";
import { OvidError } from "../../core/error.ts";

/** Why a run has failed. Two runs show the same bug if they agree in `kind` and `subject`, or without one in `place`. */
export interface Finding {
  /** `host`: Ovid has made the mistake, and no agent. `tooLong`: a search has given up the run. */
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
  /** Which one of its kind: the name of the invariant, or what the run has waited for. */
  readonly subject?: string;
  /** Where the user's code has thrown, as `/own/counter.ts:3:7`. */
  readonly place?: string | undefined;
  /** The handler that acts differently when it is repeated, as `on.add`, with its entity. */
  readonly culprit?: { readonly handler: string; readonly agent: string; readonly key: unknown };
  /** For an invariant: whether its own code has failed, so that it says nothing about the agents. */
  readonly isCodeError?: boolean;
  /** For an invariant: what it expects, and what it has seen. */
  readonly mismatch?: { readonly expected: string; readonly seen: string };
}

/** Ends a run. */
export class RunFailure extends OvidError {
  /** The message without the last events, which a result has in its own field. */
  readonly summary: string;

  constructor(
    readonly verdict: "safety" | "liveness" | "determinism" | "unknown",
    readonly finding: Finding,
    options: ErrorOptions & { readonly moment?: string; readonly story?: string } = {},
  ) {
    const summary = options.moment ? `${finding.text} (${options.moment})` : finding.text;
    super(`sim.${verdict}`, options.story ? `${summary}; ${options.story}` : summary, options);
    this.summary = summary;
  }
}

/** Something has happened that must never happen. */
export function failRun(finding: Finding): never {
  throw new RunFailure("safety", finding);
}

/** A failure that is no mistake of an agent. */
export function brokenPromise(what: string): RunFailure {
  return new RunFailure("safety", { kind: "host", text: `Ovid has broken a promise: ${what}` });
}

/** @param why What is still missing, which differs between runs with the same bug. */
export function timedOut(withinMs: number, subject: string, why = ""): Finding {
  const text = `Timed out after ${withinMs} virtual ms waiting for ${subject}${why && `: ${why}`}`;
  return { kind: "timeout", text, subject };
}

/** An agent that faulted. */
export interface Failure {
  /** When it happened, in virtual milliseconds. */
  readonly atMs: number;
  /** The box that ran the agent. */
  readonly box: BoxId;
  /** The agent, what it threw, and what followed. */
  readonly fault: Fault;
}

/** Whether only a message has failed, of an agent that stands for a client and hears of that. */
export function isForClient({ client, then, error }: Fault, { agents }: Grid): boolean {
  if (client === undefined || then === "stopped" || error instanceof StepError) return false;
  return agents.get(client)?.isClient === true;
}

/**
 * What an agent has thrown, and where.
 *
 * @param which Words for the code that it ran, if there are two.
 */
export function describeFault(
  fault: Fault,
  { grid, stackOf }: { readonly grid: Grid; readonly stackOf: StackOf | undefined },
  which: string,
): Finding {
  const { agent, error, client, then } = fault;
  const isStopped = client !== undefined && then === "stopped";
  const end = isStopped ? ", and was stopped for a client's message" : "";
  const stack = stackOf?.(typeOf(agent, grid) ?? "", error);
  const thrown = describeThrown(error, stack);
  const text = `Agent "${agent}" faulted${which}${end}: ${thrown}`;
  return { kind: "other", text, place: placeOfThrow(error, stack) };
}
