// Thrifty replication: sending a proposal at once only to a quorum. Requests that arrive one at a
// time get no group commit: each wakes every member for its own fsync, although a quorum is enough.
// So during a run, a rapid sequence of such requests, the leader sends each proposal only to the
// members that made the last quorum. The slower members get the proposals later, in batches. To
// them this looks like a slow link, so safety does not depend on this file.

import type { AgentId } from "../../../core/id.ts";
import { type GroupStep, othersOf } from "../step.ts";
import { partLengthOf } from "../supply.ts";

/**
 * The longest gap between two requests of a run. Deferred entries are sent after this time, so the
 * failure of a fast member delays a request by no more than this.
 */
export const gapMs = 10;

/** How many single requests must come in rapid sequence before the leader defers any. */
export const runMin = 32;

/** The maximum number of deferred entries, which the slower members get as one batch. */
export const deferredMax = 16;

/** The longest entry that is deferred, in characters. A longer entry is worth its own fsync. */
const entryLengthMax = 1024;

/** A leader's state for deferring proposals to the members that its quorum does not need. */
export interface DeferredSends<Deferred> {
  /**
   * A score that grows by one with each single request that closely follows the last, and is halved
   * by any other batch. Proposals are deferred from `runMin` on.
   */
  run: number;
  runEndsAt: number;
  /**
   * The members that the last quorum did not need. The list is fixed while anything is deferred.
   */
  slower: readonly AgentId[];
  /**
   * The latest proposals, which the slower members have not been sent. The timer `deferred` is
   * armed for them.
   */
  deferred: Deferred | undefined;
}

/** The initial state, in which nothing is deferred. */
export function newDeferredSends<Deferred>(): DeferredSends<Deferred> {
  return { run: 0, runEndsAt: 0, slower: [], deferred: undefined };
}

/**
 * Whether the next batch from the queue may be sent late to the slower members. This also updates
 * `sends.run`, so call it exactly once for each batch.
 */
export function decideDeferral(step: GroupStep, sends: DeferredSends<unknown>): boolean {
  const { state: { queue }, ctx } = step;
  const lone = queue.length === 1 ? queue[0] : undefined;
  const continues = ctx.now < sends.runEndsAt && lone?.entry.command?.kind === "apply" &&
    lone.length <= Math.min(entryLengthMax, partLengthOf(step) / deferredMax);
  sends.runEndsAt = ctx.now + gapMs;
  // Halve the score instead of resetting it, so that a long run survives a single gap, such as a
  // garbage collection.
  sends.run = continues ? Math.min(sends.run + 1, 2 * runMin) : sends.run >> 1;
  return continues && sends.run >= runMin && sends.slower.length > 0;
}

/** Whether `count` deferred entries make a full batch, which must be sent now. */
export const isDeferredFull = ({ ctx }: GroupStep, count: number): boolean =>
  count >= Math.min(deferredMax, ctx.attrs.batch.operations);

/** Records which members were not needed for the quorum that has just accepted a proposal. */
export function noteQuorum(
  step: GroupStep,
  sends: DeferredSends<unknown>,
  hasAccepted: (member: AgentId) => boolean,
): void {
  if (sends.deferred !== undefined || sends.run < runMin - 1) return;
  sends.slower = othersOf(step).filter((agent) => !hasAccepted(agent));
}
