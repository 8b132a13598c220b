// The rules of every replicated group that depend only on their arguments. A replica is made with a set of rules, so
// that a test can break a single one and check that the error is noticed. Each protocol adds its own.

import { copyData, type Json } from "../../core/data/data.ts";
import { jsonLength } from "../../core/data/lengths.ts";
import { judge, type Mark, remember } from "../machine/sessions.ts";
import { isEncoding, type Supply } from "./supply.ts";

/**
 * See the top of this file.
 *
 * @internal
 */
export type GroupRules = typeof groupRules;

/** See the top of this file. */
export const groupRules = {
  /**
   * Any two quorums of a group share a replica. With 2f + 1 replicas that takes f + 1; with an even number it takes one
   * more than half, and the group survives no more failures than with one replica less.
   */
  quorum(size: number): number {
    return Math.floor(size / 2) + 1;
  },

  /** Whether a request was executed before: a request is executed once, even if it is decided twice. */
  judge,

  /** Keeps the result of a request that was executed, in case its client asks again. */
  remember,

  /** Executes operations in order, until their results have more than `resultsLength` characters. */
  applyAll(
    operations: readonly Json[],
    resultsLength: number,
    apply: (operation: Json) => Json,
  ): Json[] {
    const results: Json[] = [];
    let length = 0;
    for (const operation of operations) {
      // A result may be a part of the state, which the next operation changes.
      const result = copyData(apply(operation) ?? null);
      results.push(result);
      length += jsonLength(result) + 1;
      if (length > resultsLength) break;
    }
    return results;
  },

  /** The key under which the leader remembers who waits for a reply. A client awaits one answer at a time. */
  replyKey({ client }: Mark): string {
    return client;
  },

  /** A replica makes no new checkpoint while it encodes the last one, which that would change. */
  mayCheckpoint(supply: Supply): boolean {
    return !isEncoding(supply);
  },

  /**
   * Whether a leader that was last heard `silentMs` ago is missed. All replicas hear it at about the same time, so the
   * first one to lose patience is rarely alone. A replica that never hears the leader asks again and again: the others
   * must not agree with it whenever a box stands still for a moment.
   */
  isMissed(silentMs: number, viewChangeMs: number): boolean {
    return silentMs >= viewChangeMs;
  },

  /** Whether the leader may be replaced when `others` other replicas miss it too. */
  isMissedByQuorum(others: number, quorum: number): boolean {
    return others >= quorum - 1;
  },

  /**
   * A leader may answer a read alone while a quorum, itself included, will help no other leader. `grants` says when the
   * promises of the others end, by the leader's own clock.
   */
  holdsLease(grants: Iterable<number>, now: number, quorum: number): boolean {
    let others = 0;
    for (const until of grants) if (now < until) others++;
    return others >= quorum - 1;
  },

  /**
   * The incarnation of a replica at its very first start, with an empty disk. Only a founder may use the incarnation
   * that the configuration names. Any other empty disk may replace one that was lost, and the other replicas count on
   * the promises of the lost one.
   */
  firstIncarnation(bootstrap: boolean, drawn: number): number {
    return bootstrap ? 0 : drawn;
  },
};
