// The rules of the protocol that depend only on their arguments, one function each. A replica is made with a set of
// them, so that a test can break a single rule and check that the error is noticed.

import type { DeepReadonly } from "../../core/data/data.ts";
import type { AgentId } from "../../core/id.ts";
import type { Sessions } from "../machine/sessions.ts";
import { groupRules } from "../group/rules.ts";
import type { Vr, VrEntry } from "./protocol.ts";
import { primaryOf } from "../group/client/view.ts";
import type { VrDurable, VrRecord } from "./state.ts";

/** The rules that a replica is made with. */
export type VrRules = typeof vrRules;

/** What a new primary knows of a replica's log. */
export type ViewChangeVote = Pick<Vr<"doViewChange">, "lastNormal" | "op">;

/** The rules of the protocol, with those of every group. */
export const vrRules = {
  ...groupRules,

  /** Section 4: the replicas take turns as primary. */
  primaryOf,

  /**
   * Sections 4.1 and 5.2: entries fit at the end of a log only if they begin right after it. Entries that the log
   * already has are cut off; entries that would leave a gap are refused.
   */
  fitting(op: number, { after, entries }: Pick<Vr<"prepare">, "after" | "entries">) {
    return after > op ? undefined : entries.slice(op - after);
  },

  /**
   * Section 4.1: an operation is committed once a quorum holds it, and all before it. `held` says how far each
   * replica's log of this view reaches; one acknowledgement stands for all earlier ones.
   */
  committedOp(held: readonly number[], quorum: number): number {
    return [...held].sort((a, b) => b - a)[quorum - 1] ?? 0;
  },

  /**
   * Section 4.2: a replica that has voted for a view must not take part in earlier ones, even after a crash. So the
   * vote is on disk before any message tells of it.
   */
  voteRecord(view: number): VrRecord | undefined {
    return { kind: "view", view };
  },

  /**
   * Section 4.2: v' of DOVIEWCHANGE is the latest view in which the status was normal. A view that never began has no
   * log, so a vote for it does not make a log newer.
   */
  lastNormalAfterVote(lastNormal: number, _view: number): number {
    return lastNormal;
  },

  /**
   * Section 4.2, step 3: the log with the largest v', and of those the one with the largest n. A longer log of an
   * older view may hold operations that a later view has replaced.
   */
  chooseLog(votes: ReadonlyMap<AgentId, ViewChangeVote>): AgentId | undefined {
    let best: (ViewChangeVote & { readonly from: AgentId }) | undefined;
    for (const [from, { lastNormal, op }] of votes) {
      const better = best === undefined || lastNormal > best.lastNormal ||
        (lastNormal === best.lastNormal && op > best.op);
      if (better) best = { from, lastNormal, op };
    }
    return best?.from;
  },

  /**
   * Section 4.2, step 5: the part of the replica's log that stays when the log of a view replaces the rest. `after`
   * counts from the very first operation, and the log begins after `base`.
   */
  cutLog(
    log: readonly DeepReadonly<VrEntry>[],
    base: number,
    after: number,
  ): DeepReadonly<VrEntry>[] {
    return log.slice(0, Math.max(0, after - base));
  },

  /**
   * Section 4.2, step 5, updates the client table from the log. Here the table follows from the executed operations,
   * and a view change must not touch it.
   */
  sessionsAfterViewChange(sessions: Sessions): Sessions {
    return sessions;
  },

  /**
   * Section 4.3, step 3: the view in which a recovering replica goes on: the latest of its own and the answers. Its
   * own vote counts, since the journal has kept it.
   */
  recoveredView(own: number, answers: Iterable<number>): number {
    return Math.max(own, ...answers);
  },

  /**
   * Section 5.2: a replica that has heard of a later view asks for the log of that view. No replica sends the log of a
   * view that is over.
   */
  requestedView(view: number, _lastNormal: number): number {
    return view;
  },

  /**
   * Section 7.1.1: whether a log holds everything that the epoch before has committed, by the viewstamp of the entry
   * that ended it. Two logs are equal up to entries with equal viewstamps. An entry that only has the same op-number
   * may be left over from a view that was replaced.
   */
  isComplete(
    { base, log }: DeepReadonly<Pick<VrDurable, "base" | "log">>,
    { op, view }: Pick<Vr<"startEpoch">, "op" | "view">,
  ): boolean {
    return log[op - base - 1]?.view === view;
  },
};
