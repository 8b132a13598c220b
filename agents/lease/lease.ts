// PaxosLease, for any agent to embed. The agent keeps a LeaseState, passes on the messages of the lease, and calls
// `advance` when its timer `lease` fires. `lease_node` in node.ts is the smallest agent that does.

import type { AgentId } from "../../core/id.ts";
import type { LeaseState } from "./state.ts";
import {
  acceptedLease,
  onPrepareRequest,
  onProposeRequest,
  onReleased,
  startAcceptor,
} from "./acceptor.ts";
import {
  onPrepareResponse,
  onProposeResponse,
  onRivalReleased,
  ownedLease,
  startProposer,
} from "./proposer.ts";
import type { Lease } from "./protocol.ts";
import { beginRollCall, onPresent, onRollCall } from "./roll_call.ts";
import type { LeaseContext, LeaseStep } from "./step.ts";

export {
  acquire,
  advance,
  followNodes,
  hasLeft,
  leave,
  release,
  setLeaseTimer,
} from "./proposer.ts";

export function ownsLease(state: LeaseState, ctx: Pick<LeaseContext, "now" | "wallNow">): boolean {
  return ownedLease(state, ctx) !== undefined;
}

/** Call this once at every start of the agent, before anything else. */
export function startLease(step: LeaseStep): void {
  startAcceptor(step);
  startProposer(step);
  if (step.options.bootstrap) beginRollCall(step);
}

/** The handlers for the messages of the lease. `run` gives each its step. */
export function leaseHandlers<S, C>(
  run: (state: S, ctx: C, act: (step: LeaseStep) => void) => void,
) {
  function taking<M>(handler: (step: LeaseStep, message: M) => void) {
    return (state: S, message: M, ctx: C): void =>
      run(state, ctx, (step) => handler(step, message));
  }
  return {
    prepareRequest: taking(onPrepareRequest),
    prepareResponse: taking(onPrepareResponse),
    proposeRequest: taking(onProposeRequest),
    proposeResponse: taking(onProposeResponse),
    released: taking((step, message: Lease<"released">) => {
      onReleased(step, message);
      onRivalReleased(step);
    }),
    rollCall: taking(onRollCall),
    present: taking(onPresent),
  };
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
