// The rules of the protocol that depend only on their arguments, one function each. A member is made with a set of
// them, so that a test can break a single rule and see whether a check notices.

import type { DeepReadonly } from "../../core/data/data.ts";
import { groupRules } from "../group/rules.ts";
import { type Ballot, compareBallots, isSameBallot } from "./ballot.ts";
import type { PValue, SlotValue } from "./protocol.ts";
import type { PaxosRecord, Poll } from "./state.ts";

/** The rules that a member is made with. */
export type PaxosRules = typeof paxosRules;

/** The rules of the protocol, with those of every group. */
export const paxosRules = {
  ...groupRules,

  /**
   * Section 2.2: a quorum is a majority of all acceptors, not of those that were asked so far. Otherwise the first
   * answer could already be a majority.
   */
  pollSize({ acceptors }: Poll): number {
    return acceptors.length;
  },

  /** Section 2.2: an acceptor promises a ballot unless it has promised a later one. */
  mayPromise(ballot: Ballot, promised: Ballot): boolean {
    return compareBallots(ballot, promised) >= 0;
  },

  /** Section 2.2: an acceptor accepts in a ballot unless it has promised a later one. */
  mayAccept(ballot: Ballot, promised: Ballot): boolean {
    return compareBallots(ballot, promised) >= 0;
  },

  /** Section 4.3: a promise is on disk before any message tells of it. */
  promiseRecord(epoch: number, ballot: Ballot): PaxosRecord | undefined {
    return { kind: "promise", epoch, ballot };
  },

  /** Section 4.3: what was accepted survives every start. */
  acceptedAtStart(accepted: Map<number, PValue>): Map<number, PValue> {
    return accepted;
  },

  /** Section 2.2: a leader gives way to a later ballot. Earlier ballots come from delayed answers. */
  isPreempted(own: Ballot, heard: Ballot): boolean {
    return compareBallots(heard, own) > 0;
  },

  /**
   * Sections 2.3 and 2.4: an acceptor has promised or accepted if its ballot is the one that it was asked about. If it
   * refuses an earlier ballot of a leader, it may answer with that leader's current one. It has not accepted in that.
   */
  isConsent(own: Ballot, { ballot, asked }: { ballot: Ballot; asked: Ballot }): boolean {
    return isSameBallot(own, ballot) && isSameBallot(own, asked);
  },

  /** Section 2.2, pmax: in each slot, only the value accepted in the latest ballot may have been chosen. */
  latest(known: PValue | undefined, found: PValue): PValue {
    return known === undefined || compareBallots(found.ballot, known.ballot) > 0 ? found : known;
  },

  /**
   * Section 4.2: acceptors forget what they accepted in decided slots. So a leader must know those decisions before it
   * proposes anything.
   */
  mayLead(decided: number, { decided: forgotten }: { readonly decided: number }): boolean {
    return decided >= forgotten;
  },

  /**
   * Section 2.1: a leader proposes only in the `window` slots after the last executed one. So it knows the
   * configuration of each slot.
   */
  isInWindow(slot: number, executed: number, window: number): boolean {
    return slot <= executed + window;
  },

  /**
   * Section 2.1: a reconfiguration takes effect WINDOW slots later. Values for the slots between may already have been
   * proposed in the old configuration.
   */
  firstSlotAfter(slot: number, window: number): number {
    return slot + window;
  },

  /**
   * The last decided slot, as a leader announces it; `announced` is what it said before. It repeats the same slot,
   * since a message can be lost and no later decision may follow.
   */
  announcement(decided: number, _announced: number): number {
    return decided;
  },

  /**
   * The leader of `ballot` says that a slot is decided. Returns whether the value that was accepted there in the ballot
   * `accepted` is the decision. In its own ballot the leader has proposed no other value; one accepted in another
   * ballot may have been replaced.
   */
  isDecision(accepted: Ballot | undefined, ballot: Ballot): boolean {
    return isSameBallot(ballot, accepted);
  },

  /** The values that follow the last known decision, without duplicates; undefined if some between are missing. */
  fitting(
    decided: number,
    { after, values }: { readonly after: number; readonly values: DeepReadonly<SlotValue[]> },
  ): DeepReadonly<SlotValue[]> | undefined {
    return after > decided ? undefined : values.slice(decided - after);
  },

  /** Section 3: the new back-off after leaders have duelled. */
  increasedBackOff(backOffMs: number, mostMs: number): number {
    return Math.min(2 * backOffMs, mostMs);
  },

  /** Section 3: the new back-off after a leader has lasted. */
  decreasedBackOff(backOffMs: number, leastMs: number): number {
    return Math.max(backOffMs - leastMs, leastMs);
  },
};
