// What a node knows of the lease. It is plain data, so that any agent can keep it as a part of its own state. None of
// it is ever written to disk.

import { assert } from "../../core/error.ts";
import type { AgentId } from "../../core/id.ts";
import { type Lease, type LeaseBallot, nodesMax } from "./protocol.ts";

/** A lease that an acceptor has accepted; it ends at `until`, by the acceptor's clock. */
export interface AcceptedLease {
  readonly ballot: LeaseBallot;
  readonly until: number;
}

/** Section 3: the state of the acceptor, which votes. */
export interface Acceptor {
  /** When it begins to vote, by its own clock: section 3. */
  votesAt: number;
  /** The highest ballot that it has promised or accepted. Not below that of `accepted`. */
  promised: LeaseBallot | undefined;
  /** When it last promised a ballot to another node, if it ever has. */
  rivalAt: number | undefined;
  /** The lease that it holds. One that is over counts as none. */
  accepted: AcceptedLease | undefined;
}

/** One attempt to get the lease. */
export interface LeaseAttempt {
  readonly ballot: LeaseBallot;
  /** When the prepare requests were sent: the lease is counted from here. */
  readonly askedAt: number;
  /** `askedAt` by the wall clock. */
  readonly askedAtWall: number;
  /** When the attempt is given up if it has not succeeded, unless the acceptors are far away. */
  endsAt: number;
  /** Whether the lease was owned already when it began. */
  readonly renews: boolean;
  phase: "prepare" | "propose";
  /** When the requests of this phase were sent. */
  sentAt: number;
  /** The acceptors that have answered that they are open, and those that have accepted. Each at most once. */
  open: readonly AgentId[];
  accepted: readonly AgentId[];
  /** The acceptors that hold another node's lease, and for how many more milliseconds. */
  readonly held: Map<AgentId, number>;
  readonly refused: Set<AgentId>;
}

/** A request whose round trip is being measured: see round_trip.ts. */
export interface TimedRequest extends Readonly<Pick<LeaseAttempt, "ballot" | "phase" | "sentAt">> {
  answered: readonly AgentId[];
}

/** A lease that the node owns; it ends at `until`, by the node's clock. */
export interface OwnedLease {
  readonly ballot: LeaseBallot;
  readonly until: number;
  /**
   * When the lease is over by the wall clock, even if it is not by the monotonic clock. The monotonic clock of a
   * machine stands still while the machine is suspended; the wall clock goes on, or is corrected when the machine
   * wakes.
   */
  readonly wallUntil: number;
}

/** Section 3: the state of the proposer, which tries to get the lease. */
export interface Proposer {
  wants: boolean;
  /** Whether this is the first start of the node, and it has not asked for the lease yet. */
  isNew: boolean;
  /** Tells this start of the node from all others. */
  life: number;
  /** The highest number of a ballot that it has used or heard of. */
  number: number;
  /** When it asks next, if it wants the lease and is not asking already. */
  nextAt: number;
  /** Whether its last attempt got the lease. */
  won: boolean;
  /** Preempted attempts since a node last got the lease or found another node's lease. */
  thwarted: number;
  attempt: LeaseAttempt | undefined;
  /** The proposer's latest requests that no majority has answered, oldest first. */
  readonly requests: TimedRequest[];
  /** How long a majority last took to answer, and until when that measurement counts. */
  roundTrip: { readonly ms: number; readonly until: number } | undefined;
  /** When it ends at the latest, if its box stops. */
  leavesAt: number | undefined;
  /** The lease that it owns in this life. One that is over counts as none. */
  owned: OwnedLease | undefined;
}

/** A roll call that is under way: see roll_call.ts. */
export interface RollCall {
  /** The nodes that have not answered, and when they are called again. */
  readonly missing: Set<AgentId>;
  callsAt: number;
  /** The latest request of a node whose own roll call has ended first. */
  request: Lease<"prepareRequest"> | undefined;
}

/** All that a node knows of the lease. */
export interface LeaseState {
  readonly acceptor: Acceptor;
  readonly proposer: Proposer;
  rollCall: RollCall | undefined;
}

/** The state before the node has started. */
export function newLeaseState(): LeaseState {
  return {
    acceptor: { votesAt: Infinity, promised: undefined, rivalAt: undefined, accepted: undefined },
    proposer: {
      wants: false,
      isNew: false,
      life: 0,
      number: 0,
      nextAt: 0,
      won: false,
      thwarted: 0,
      attempt: undefined,
      requests: [],
      roundTrip: undefined,
      leavesAt: undefined,
      owned: undefined,
    },
    rollCall: undefined,
  };
}

export function isSame(a: LeaseBallot, b: LeaseBallot): boolean {
  return a.number === b.number && isSameProposer(a, b);
}

/** Whether two ballots are of the same start of the same node. */
export function isSameProposer(
  a: Omit<LeaseBallot, "number">,
  b: Omit<LeaseBallot, "number">,
): boolean {
  return a.node === b.node && a.life === b.life;
}

/** Whether `a` is higher than `b`: any total order will do, as long as all have the same. */
export function isHigher(a: LeaseBallot, b: LeaseBallot): boolean {
  if (a.number !== b.number) return a.number > b.number;
  return a.node === b.node ? a.life > b.life : a.node > b.node;
}

/** Asserts what holds between any two steps of a proposer. The simulator checks the acceptors from outside, in true time. */
export function checkLease({ proposer }: LeaseState): void {
  const { attempt, owned, wants, life, number } = proposer;
  assert(owned === undefined || wants, "who does not want the lease has given it up");
  assert(attempt === undefined || wants, "who does not want the lease does not ask for it");
  assert(owned === undefined || owned.ballot.life === life, "a lease is owned in one life");
  assert(owned === undefined || owned.ballot.number <= number, "a ballot that won was used");
  assert(Number.isSafeInteger(number), "there are ballot numbers left");
  if (attempt === undefined) return;
  assert(attempt.ballot.number <= number && attempt.ballot.life === life, "an attempt is its own");
  assert(attempt.held.size <= nodesMax && attempt.refused.size <= nodesMax, "nodes have a limit");
}
