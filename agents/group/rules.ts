// The rules of every replicated group that depend only on their arguments. A replica is made with a
// set of rules, so that a test can break a single one and check that the error is noticed. Each
// protocol adds its own.

import { copyData, type Json } from "../../core/data/data.ts";
import { jsonLength } from "../../core/data/lengths.ts";
import { judge, remember, type RequestIdentity } from "../machine/sessions.ts";
import { isEncoding, type TransferSupply } from "./supply.ts";

/**
 * The rules that VR and Paxos share. A test can replace one with a broken variant.
 *
 * @internal
 */
export type GroupRules = typeof groupRules;

/** The correct implementations of the rules that VR and Paxos share. */
export const groupRules = {
  /**
   * The quorum size: a majority, so that any two quorums share a replica. With 2f + 1 replicas that
   * is f + 1. A group of even size survives no more failures than a group with one replica less.
   */
  quorum(size: number): number {
    return Math.floor(size / 2) + 1;
  },

  /**
   * Looks up whether a request was executed before. This deduplication makes a request execute
   * once, even if it is decided twice.
   */
  judge,

  /** Keeps the result of a request that was executed, in case its client asks again. */
  remember,

  /**
   * Executes operations in order, until their results have more than `resultsLength` characters.
   */
  applyAll(
    operations: readonly Json[],
    resultsLength: number,
    apply: (operation: Json) => Json,
  ): Json[] {
    const results: Json[] = [];
    let length = 0;
    for (const operation of operations) {
      // Copy the result, since it may alias state that the next operation changes.
      const result = copyData(apply(operation) ?? null);
      results.push(result);
      length += jsonLength(result) + 1;
      if (length > resultsLength) break;
    }
    return results;
  },

  /**
   * The key under which the leader remembers where to send a reply. The client's name is enough,
   * since a client has one request in flight at a time.
   */
  replyKey({ client }: RequestIdentity): string {
    return client;
  },

  /**
   * Whether a new checkpoint may be made. Not while the last one is being encoded for a state
   * transfer, because a new checkpoint changes that state in place.
   */
  mayCheckpoint(supply: TransferSupply): boolean {
    return !isEncoding(supply);
  },

  /**
   * Whether to grant a pre-vote, if the leader was last heard `silentMs` ago. Requiring the full
   * timeout costs little: all replicas hear the leader at about the same time, so the first to time
   * out is rarely alone. And a replica that is cut off from the leader asks again and again, so the
   * others must not agree whenever a box stalls briefly.
   */
  isMissed(silentMs: number, viewChangeMs: number): boolean {
    return silentMs >= viewChangeMs;
  },

  /** Whether this replica and the `others` replicas that granted a pre-vote make a quorum. */
  isMissedByQuorum(others: number, quorum: number): boolean {
    return others >= quorum - 1;
  },

  /** The round of heartbeats that confirms a read, if round `begun` was the latest when it arrived. */
  roundOfRead(begun: number): number {
    return begun + 1;
  },

  /** Whether a member in view `own` echoes a round of the leader of `view`. */
  mayEcho(view: number, own: number): boolean {
    return view === own;
  },

  /**
   * Whether the leader holds its lease, and so may answer reads locally: a quorum, itself included,
   * has promised to help elect no other leader. `grants` has the times at which the other members'
   * promises end, by the leader's own clock.
   */
  holdsLease(grants: Iterable<number>, now: number, quorum: number): boolean {
    let others = 0;
    for (const until of grants) if (now < until) others++;
    return others >= quorum - 1;
  },

  /**
   * The incarnation of a replica that starts with an empty disk. Only a founder may use incarnation
   * 0, which the first configuration lists. Any other empty disk may replace a lost one, and the
   * group relies on the promises that were stored there. So the replica gets the random `drawn`.
   */
  firstIncarnation(bootstrap: boolean, drawn: number): number {
    return bootstrap ? 0 : drawn;
  },
};
