// Which members get a proposal at once. Requests that come one at a time share nothing: each wakes every member for a sync
// of its own, though a quorum is enough. So during a quick run of them the leader is thrifty. It sends each to the members
// that made the last quorum, and the slower ones get many together. To those it looks like a slow link, so safety does not
// depend on anything here.

import type { AgentId } from "../../../core/id.ts";
import { othersOf, type Step } from "../step.ts";
import { partLengthOf } from "../supply.ts";

/** A run ends after this long without a request. So a member that fails delays a request by no more. */
export const gapMs = 10;

/** How many requests make a run. */
export const runMin = 32;

/** How many entries the slower members get together. */
export const deferredMax = 16;

/** A longer entry is worth a sync of its own. */
const entryLengthMax = 1024;

/** What a leader knows of a quick run of lone requests. */
export interface Thrift<Deferred> {
  /** Grows with each request of the run, and is halved by any other batch. */
  run: number;
  runEndsAt: number;
  /** Members without which the others are a quorum. They stay the same while anything is deferred. */
  slower: readonly AgentId[];
  /** The latest proposals, which the slower members have not been sent. The timer `deferred` is armed for them. */
  deferred: Deferred | undefined;
}

/** The state of a leader before any run. */
export function newThrift<Deferred>(): Thrift<Deferred> {
  return { run: 0, runEndsAt: 0, slower: [], deferred: undefined };
}

/** Whether the slower members can wait for the batch that is taken from the queue next. Call it once for each batch. */
export function mayDefer(step: Step, thrift: Thrift<unknown>): boolean {
  const { state: { queue }, ctx } = step;
  const lone = queue.length === 1 ? queue[0] : undefined;
  const continues = ctx.now < thrift.runEndsAt && lone?.entry.command?.kind === "apply" &&
    lone.length <= Math.min(entryLengthMax, partLengthOf(step) / deferredMax);
  thrift.runEndsAt = ctx.now + gapMs;
  // A long run outlasts a single gap, such as a garbage collection.
  thrift.run = continues ? Math.min(thrift.run + 1, 2 * runMin) : thrift.run >> 1;
  return continues && thrift.run >= runMin && thrift.slower.length > 0;
}

/** Whether so many deferred entries must be sent now. */
export const isDeferredFull = ({ ctx }: Step, count: number): boolean =>
  count >= Math.min(deferredMax, ctx.attrs.batch.operations);

/** A quorum has accepted a proposal. Notes which members it did not need. */
export function noteQuorum(
  step: Step,
  thrift: Thrift<unknown>,
  hasAccepted: (member: AgentId) => boolean,
): void {
  if (thrift.deferred !== undefined || thrift.run < runMin - 1) return;
  thrift.slower = othersOf(step).filter((agent) => !hasAccepted(agent));
}
