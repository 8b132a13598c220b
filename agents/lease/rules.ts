// The rules of the protocol that depend only on their arguments, one function each. A lease is made with a set of them,
// so that a test can break a single rule and check that the error is noticed.
//
// Why there is at most one owner: suppose two nodes own the lease at the same time. A majority accepted each, so one
// acceptor accepted both, first b and later c. It accepted b after b's owner had asked, and holds b for the full time
// by its own clock (`isOver`). The owner counts from when it asked, and counts less (`countedFrom`, `countedMs`). So
// the acceptor holds b until b's owner no longer owns it. Meanwhile it accepts no other lease (`mayReplace`), and after
// a crash it is silent until every lease that it may have forgotten is over (`firstVoteAt`).

import type { AgentId } from "../../core/id.ts";
import type { LeaseBallot } from "./protocol.ts";
import {
  type AcceptedLease,
  isHigher,
  isSameProposer,
  type LeaseAttempt,
  type OwnedLease,
} from "./state.ts";

export type LeaseRules = typeof leaseRules;

const million = 1_000_000;

export const leaseRules = {
  /** Section 4: any two majorities share an acceptor. */
  majority(nodes: number): number {
    return Math.floor(nodes / 2) + 1;
  },

  /**
   * For how long the owner may count on a lease of `leaseMs`, by its own clock.
   *
   * While a time t truly passes, a clock within the drift bound d shows between (1 - d) t and (1 + d) t. The
   * acceptor's clock may be fast, and end the lease after leaseMs / (1 + d) of true time. The owner's clock may be
   * slow, and measure that as leaseMs (1 - d) / (1 + d). Section 4 ignores clock errors.
   */
  countedMs(leaseMs: number, clockDriftPpm: number): number {
    return Math.floor(leaseMs * (million - clockDriftPpm) / (million + clockDriftPpm));
  },

  /**
   * From when on the owner counts its lease. A majority has accepted it at `now`.
   *
   * In step 3 of section 3 the timer starts before the propose requests are sent, and so before any acceptor's timer.
   * Here it starts earlier still, with the prepare requests. An acceptor's answer to those then expires with the
   * attempt, and is no longer used once the acceptor may have crashed and forgotten it.
   */
  countedFrom({ askedAt }: Pick<LeaseAttempt, "askedAt" | "renews">, _now: number): number {
    return askedAt;
  },

  /**
   * Section 3: an acceptor that has started does not know what it had promised and accepted, so it takes no part for
   * one maximum lease. No node asks for a longer one, so by then every lease that it may have forgotten is over. Only
   * a roll call ends the silence sooner: see roll_call.ts.
   *
   * This is long enough in spite of drift. The owner counts a lease that was accepted before the crash for less than
   * leaseMs / (1 + d) of true time after its acceptance. This acceptor is silent for at least maxLeaseMs / (1 + d),
   * and starts to count later.
   */
  firstVoteAt(startedAt: number, maxLeaseMs: number): number {
    return startedAt + maxLeaseMs;
  },

  /**
   * Section 6: whether an acceptor that holds a lease is still open for `ballot`: only if it holds the lease for the
   * same proposer, in the same life.
   */
  isOpen(accepted: LeaseBallot, ballot: LeaseBallot): boolean {
    return isSameProposer(accepted, ballot);
  },

  /** Section 3, step 2: an acceptor answers a prepare request only if it has promised no higher ballot. */
  mayPromise(promised: LeaseBallot | undefined, ballot: LeaseBallot): boolean {
    return promised === undefined || !isHigher(promised, ballot);
  },

  /** Section 3, step 2: what an acceptor has promised once it has answered `ballot`, or accepted it. */
  promisedAfter(promised: LeaseBallot | undefined, ballot: LeaseBallot): LeaseBallot | undefined {
    return promised !== undefined && isHigher(promised, ballot) ? promised : ballot;
  },

  /** Section 3, step 4: an acceptor accepts nothing below what it has promised. */
  mayAccept(promised: LeaseBallot | undefined, ballot: LeaseBallot): boolean {
    return promised === undefined || !isHigher(promised, ballot);
  },

  /**
   * Whether an acceptor may accept `ballot` in place of a lease that is not over: only if both come from the same
   * proposer, in the same life.
   *
   * The paper's acceptor accepts everything that its promise allows. That fails (Trencseni, "PaxosLease Revisited"):
   *
   * 1. A propose request of node P is under way for longer than a maximum lease.
   * 2. Meanwhile an acceptor crashes, and forgets its promise to refuse P's ballot.
   * 3. Node Q gets the lease, with that acceptor's vote, under a ballot that is lower than P's.
   * 4. P's request arrives, and overrides Q's lease. P takes this for a lease of its own that it may extend.
   *
   * A restarted node may not replace its own lease either: its earlier life's requests and releases may still be on
   * their way.
   *
   * Section 5 needs overriding for liveness: failed proposals must not block later ones. Here a proposer that gives up
   * an attempt releases what some acceptors have accepted. If that message is lost, the others wait for one lease.
   */
  mayReplace(accepted: LeaseBallot, ballot: LeaseBallot): boolean {
    return isSameProposer(accepted, ballot);
  },

  /**
   * Section 7: a node that releases its lease owns nothing from then on. It is about to tell the acceptors, which may
   * accept another node at once.
   */
  ownedAfterRelease(_owned: OwnedLease | undefined): OwnedLease | undefined {
    return undefined;
  },

  /** Section 3, step 4: until when an acceptor holds a lease that it accepts `now`. A renewal never shortens it. */
  acceptedUntil(now: number, leaseMs: number, before: AcceptedLease | undefined): number {
    return Math.max(now + leaseMs, before?.until ?? 0);
  },

  /** Section 3, step 4: whether the lease that an acceptor holds is over, by the acceptor's own clock. */
  isOver({ until }: Pick<AcceptedLease, "until">, now: number): boolean {
    return now >= until;
  },

  /**
   * Adds `from` to the acceptors that have given this answer. Links may deliver an answer twice, so each acceptor
   * counts once.
   */
  countAnswer(answered: readonly AgentId[], from: AgentId): readonly AgentId[] {
    return answered.includes(from) ? answered : [...answered, from];
  },

  /**
   * Section 7: whether an acceptor forgets the lease `accepted` when a proposer gives up `released` and all earlier
   * ballots of its life. When a release arrives late, the acceptor may hold another node's lease, or a later one.
   */
  isReleased(accepted: LeaseBallot, released: LeaseBallot): boolean {
    return isSameProposer(accepted, released) && accepted.number <= released.number;
  },
};
