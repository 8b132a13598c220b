// Which backups get a PREPARE at once. Requests that come one at a time share nothing: each wakes every backup for a sync
// of its own, though a quorum is enough. So during a quick run of them the primary is thrifty. It sends each to the
// backups that made the last quorum, and the slower ones get many in one PREPARE. To those it looks like a slow link, so
// safety does not depend on anything here.

import type { DeepReadonly } from "../../core/data/data.ts";
import { leaseStamp } from "../group/lease.ts";
import { othersOf } from "../group/step.ts";
import { partLengthOf } from "../group/supply.ts";
import type { Entry } from "./protocol.ts";
import { stampOf, type Step } from "./status.ts";

/** A run ends after this long without a request. So a backup that fails delays a request by no more. */
export const gapMs = 10;

/** How many requests make a run. */
export const runMin = 32;

/** How many entries the slower backups get in one PREPARE. */
export const deferredMax = 16;

/** A longer entry is worth a sync of its own. */
const entryLengthMax = 1024;

/** Whether the slower backups can wait for the batch that is taken from the queue next. Call it once for each batch. */
export function mayDefer(step: Step): boolean {
  const { state: { queue, thrift }, ctx } = step;
  const lone = queue.length === 1 ? queue[0] : undefined;
  const continues = ctx.now < thrift.runEndsAt && lone?.entry.command?.kind === "apply" &&
    lone.length <= Math.min(entryLengthMax, partLengthOf(step) / deferredMax);
  thrift.runEndsAt = ctx.now + gapMs;
  // A long run outlasts a single gap, such as a garbage collection.
  thrift.run = continues ? Math.min(thrift.run + 1, 2 * runMin) : thrift.run >> 1;
  return continues && thrift.run >= runMin && thrift.slower.length > 0;
}

/** Sends the entries after op-number `after` to all backups, or defers them for the slower ones. */
export function sendPrepare(
  step: Step,
  after: number,
  entries: readonly DeepReadonly<Entry>[],
  defers: boolean,
): void {
  const { state: { thrift }, ctx } = step;
  if (!defers) sendDeferred(step);
  const prepare = prepareOf(step, after, entries);
  for (const agent of othersOf(step)) {
    if (!defers || !thrift.slower.includes(agent)) ctx.sendTo(agent, prepare);
  }
  if (!defers) return;
  thrift.deferred ??= { after, entries: [] };
  const count = thrift.deferred.entries.push(...entries);
  if (count >= Math.min(deferredMax, ctx.attrs.batch.operations)) sendDeferred(step);
  else ctx.setTimer("deferred", gapMs);
}

/** Sends the slower backups what they lack. One that then answers first counts as quick again. */
export function sendDeferred(step: Step): void {
  const { state: { thrift }, ctx } = step;
  if (thrift.deferred === undefined) return;
  const prepare = prepareOf(step, thrift.deferred.after, thrift.deferred.entries);
  for (const agent of thrift.slower) ctx.sendTo(agent, prepare);
  thrift.deferred = undefined;
  ctx.clearTimer("deferred");
}

/** A quorum holds the log up to `op`. Notes which backups it did not need. */
export function noteQuorum(step: Step, op: number): void {
  const { thrift, acknowledged } = step.state;
  if (thrift.deferred !== undefined || thrift.run < runMin - 1) return;
  thrift.slower = othersOf(step).filter((agent) => (acknowledged.get(agent) ?? 0) < op);
}

function prepareOf(step: Step, after: number, entries: readonly DeepReadonly<Entry>[]) {
  const { commit } = step.state;
  return {
    type: "prepare",
    ...stampOf(step),
    after,
    entries,
    commit,
    ...leaseStamp(step),
  } as const;
}
