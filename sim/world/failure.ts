// Agents that threw in a simulated world. That ends a run, unless a client is there to judge it.

import type { Fault } from "../../core/messages/envelope.ts";
import { type Grid, typeOf } from "../../core/grid/grid.ts";
import type { BoxId } from "../../core/id.ts";
import { StepError } from "./ambient.ts";
import { describeThrown, type StackOf } from "./thrown.ts";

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
  { grid, stackOf }: { readonly grid: Grid; readonly stackOf: StackOf },
  which: string,
): string {
  const { agent, error } = fault;
  const thrown = describeThrown(error, stackOf(typeOf(agent, grid) ?? "", error));
  return `Agent "${agent}" faulted${which}${describeEnd(fault)}: ${thrown}`;
}

/** What to add to "faulted" if a client's message has ended the agent. */
function describeEnd({ client, then }: Fault): string {
  return client !== undefined && then === "stopped"
    ? ", and was stopped for a client's message"
    : "";
}
