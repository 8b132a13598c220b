// What every step of a lease works with.

import type { AgentId } from "../../core/id.ts";
import type { Json } from "../../core/data/data.ts";
import type { DirectMessage } from "../../core/contract/agent.ts";
import type { LeaseProtocol } from "./protocol.ts";
import type { LeaseRules } from "./rules.ts";
import type { LeaseState } from "./state.ts";

/** The options of a lease. They should be the same on all nodes. */
export interface LeaseOptions {
  /** All nodes. Each is an acceptor, and a proposer if it wants the lease. */
  readonly nodes: readonly AgentId[];
  /**
   * While the nodes change: a lease needs a majority of each of these, and only nodes of the last one ask for it.
   * Default: all nodes.
   */
  readonly electorates?: readonly (readonly AgentId[])[] | undefined;
  /**
   * Grows whenever the electorates may have changed. An acceptor ignores a proposer of an earlier era, whose majorities
   * may share no node with the present ones.
   */
  readonly era?: number | undefined;
  /** Whether the acceptor answers no request, since `nodes` and `era` may be out of date. */
  readonly abstains?: boolean;
  /** How long a lease lasts at the acceptors. At most `maxLeaseMs`. */
  readonly leaseMs: number;
  /** The longest lease that any node asks for. An acceptor is silent for this long after a start. */
  readonly maxLeaseMs: number;
  /** Whether this is the first start of the node. If it is that of all nodes, none of them is silent. */
  readonly bootstrap?: boolean;
  /** How long after its last request the owner renews the lease. */
  readonly renewMs: number;
  /** How long an attempt may take. */
  readonly roundMs: number;
  /**
   * How long each node's turn lasts when a lease has ended, and about how long to wait after a preempted attempt.
   * Longer than two round trips.
   */
  readonly retryMs: number;
  /** By how much the clock of any node may be too fast or too slow, in millionths. */
  readonly clockDriftPpm: number;
}

/** What a lease needs from the agent that embeds it. The context of any handler has all of this. */
export interface LeaseContext {
  readonly self: AgentId;
  /** The monotonic clock in milliseconds. It may drift, but a clock that jumps breaks the lease. */
  readonly now: number;
  /** The time of day, which goes on while the machine is suspended. */
  readonly wallNow: number;
  /** Draws from a random stream that is different at each start of the node. */
  random(): number;
  sendTo(agent: AgentId, message: DirectMessage<LeaseProtocol>): void;
  note(event: string, detail?: Json): void;
}

export interface LeaseStep {
  readonly state: LeaseState;
  readonly ctx: LeaseContext;
  readonly options: LeaseOptions;
  readonly rules: LeaseRules;
}
