// PaxosLease, for any agent to embed. The agent keeps a LeaseState, passes on the messages of the lease, and calls
// `advance` after `restMs`. `lease_node` in node.ts is the smallest agent that does.

import type { DirectMessage } from "../../core/contract/agent.ts";
import type { AgentId } from "../../core/id.ts";
import {
  acceptedLease,
  onPrepareRequest,
  onProposeRequest,
  onReleased,
  startAcceptor,
} from "./acceptor.ts";
import {
  advance,
  nextMoment,
  onPrepareResponse,
  onProposeResponse,
  onRivalReleased,
  ownedLease,
  startProposer,
} from "./proposer.ts";
import type { LeaseProtocol } from "./protocol.ts";
import { beginRollCall, onPresent, onRollCall } from "./roll_call.ts";
import type { LeaseStep } from "./step.ts";

export { acquire, followNodes, hasLeft, leave, release } from "./proposer.ts";
export { advance, ownedLease };

/** Call this once at every start of the agent, before anything else. */
export function startLease(step: LeaseStep): void {
  startAcceptor(step);
  startProposer(step);
  if (step.options.bootstrap) beginRollCall(step);
}

/** Handles a message of the lease from the agent `from`. */
export function takeMessage(
  step: LeaseStep,
  from: AgentId,
  message: DirectMessage<LeaseProtocol>,
): void {
  switch (message.type) {
    case "prepareRequest":
      return onPrepareRequest(step, from, message);
    case "prepareResponse":
      return onPrepareResponse(step, from, message);
    case "proposeRequest":
      return onProposeRequest(step, from, message);
    case "proposeResponse":
      return onProposeResponse(step, from, message);
    case "released":
      onReleased(step, from, message);
      return onRivalReleased(step, from);
    case "rollCall":
      return onRollCall(step, from, message);
    case "present":
      return onPresent(step, from, message);
  }
}

/**
 * Milliseconds until {@linkcode advance} has something to do; undefined if it has nothing to do until the next message.
 */
export function restMs({ state, ctx }: LeaseStep): number | undefined {
  const moment = nextMoment(state);
  return moment === undefined ? undefined : Math.max(0, moment - ctx.now);
}

/** The owner of the lease, as far as this node knows. */
export interface KnownOwner {
  /** Null if this node knows of no owner. */
  readonly owner: AgentId | null;
  /** How many more milliseconds the lease lasts unless it is renewed. */
  readonly leftMs: number;
  /** Whether the owner is this node. Other nodes know only what they have accepted, which a majority may not have. */
  readonly sure: boolean;
}

/** See {@linkcode KnownOwner}. */
export function knownOwner(step: LeaseStep): KnownOwner {
  const { state, ctx } = step;
  const owned = ownedLease(state, ctx);
  if (owned !== undefined) return { owner: ctx.self, leftMs: owned.until - ctx.now, sure: true };
  const accepted = acceptedLease(step);
  // If the acceptor holds this node's own lease, but the node does not own it, it does so no longer or not yet.
  if (accepted === undefined || accepted.ballot.node === ctx.self) {
    return { owner: null, leftMs: 0, sure: false };
  }
  return { owner: accepted.ballot.node, leftMs: accepted.until - ctx.now, sure: false };
}
