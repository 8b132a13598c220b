// The rules of Gobby's servers and clients, as functions that depend only on their arguments. A test replaces one to
// see which checks fail.
//
// These rules keep Gobby's guarantees. Only the master of the latest term changes anything (`isCurrent`), and it
// answers only while it owns the lease (`mayAnswer`). A request is carried out once (`remember`). A client considers
// its session over before any master does (`countedFrom`, `countedMs`, `leftMs`, `mayProlong`, `timeUnderNewMaster`). A
// watch resumes exactly where it was (`resumesFrom`, `isNews`), and goes no further than its client wants
// (`endsWhenTold`).

import { leaseRules } from "../lease/rules.ts";
import { remember } from "../machine/sessions.ts";

const million = 1_000_000;
/** The first moment of 2026, in UTC. */
const year2026 = 1_767_225_600_000;

/** The rules that servers, clients and the replicated machine are made with. */
export type GobbyRules = typeof gobbyRules;

/** A moment by both clocks of a box. While its machine is suspended, only the wall clock goes on. */
export interface ClockReading {
  readonly now: number;
  readonly wallNow: number;
}

/** The present moment, for later: a context always shows the present one. */
export const momentOf = ({ now, wallNow }: ClockReading): ClockReading => ({ now, wallNow });

export const gobbyRules = {
  /** Whether the group carries out operations of a master of `term`. Unlike the lease, this needs no clock. */
  isCurrent(term: number, current: number): boolean {
    return term === current;
  },

  /** Records the result of a request, so that it is not carried out again. */
  remember,

  /** How many operations of a request were carried out if its answer has so many results. The client sends the rest again. */
  carriedOut(results: number): number {
    return results;
  },

  /** Whether a server may answer as master at this very moment. */
  mayAnswer(ownsLease: boolean): boolean {
    return ownsLease;
  },

  /** Whether a server keeps out of elections: see server/lost_disk.ts. */
  abstains(hasLostDisk: boolean): boolean {
    return hasLostDisk;
  },

  /** Whether a server may answer a read from its replica's copy at this very moment. */
  mayRead(isMaster: boolean): boolean {
    return isMaster;
  },

  /**
   * Whether the master of `term` may answer from a state in the term `found`. It must not use a state of an earlier
   * term. A later term would mean that it is no longer the master, although its clocks say so.
   */
  isOfTerm(found: number, term: number): boolean {
    return found === term;
  },

  /**
   * From when on a state is known to be fresh that has reached the place that the master named. The master's answer may
   * have been on its way for long, but it did not leave before the question.
   */
  freshSince(askedAt: ClockReading, _answeredAt: ClockReading): ClockReading {
    return askedAt;
  },

  /** The most milliseconds that can have passed between two moments if the clocks may be slow, as a whole number. */
  lastedMs(from: ClockReading, to: ClockReading, clockDriftPpm: number): number {
    const ms = Math.max(to.now - from.now, to.wallNow - from.wallNow);
    return Math.ceil(ms * million / (million - clockDriftPpm));
  },

  /** Whether a state at `place` in the log includes everything up to `known`. */
  includes(place: number, known: number): boolean {
    return place >= known;
  },

  /**
   * Whether the master may prolong a session by itself. It may not once it has asked the group to expire the session:
   *
   * 1. The master asks the group to expire the session, and gets no answer.
   * 2. A keep-alive arrives, and the master answers it alone. The client goes on using its locks.
   * 3. The group carries out the expiry after all. Only a new renewal number in the log would have prevented that.
   */
  mayProlong(expiryAskedFor: boolean): boolean {
    return !expiryAskedFor;
  },

  /**
   * How long a new master gives a session: its full time, since it cannot know how much was left under the last one.
   */
  timeUnderNewMaster(ms: number): number {
    return ms;
  },

  /**
   * When a client starts to time its session. The master starts when a keep-alive arrives, which is never before it was
   * sent.
   */
  countedFrom(sentAt: ClockReading, _answeredAt: ClockReading): ClockReading {
    return sentAt;
  },

  /** How long a client relies on its session: the master's clock may be fast and the client's slow, as with a lease. */
  countedMs: leaseRules.countedMs,

  /**
   * How long a client may still rely on its session at a moment, if it may until another one. The master goes on
   * counting while the client's machine is suspended.
   */
  leftMs(until: ClockReading, at: ClockReading): number {
    return Math.min(until.now - at.now, until.wallNow - at.wallNow);
  },

  /** The revision from which a watch resumes at another master; `next` is the first that was not delivered. */
  resumesFrom(next: number): number | null {
    return next;
  },

  /**
   * Whether a revision is new to a watch that has everything before `next`: masters repeat messages that may be lost.
   */
  isNews(revision: number, next: number): boolean {
    return revision >= next;
  },

  /** Whether a watch ends after the events of one revision. */
  endsWhenTold(oneShot: boolean): boolean {
    return oneShot;
  },

  /**
   * Where the revisions of a new store begin: at 100,000 for each second since 2026, which is more than any group
   * reaches. So they are larger than those of a store that it replaces, whose disks were lost. In virtual time it is
   * always 0.
   */
  firstRevision(wallNow: number): number {
    return Math.max(0, Math.floor(100 * (wallNow - year2026)));
  },

  /** The fencing token of a grant: its revision, which only grows, and not a clock's time. */
  tokenOf(token: number, _now: number): number {
    return token;
  },
};
