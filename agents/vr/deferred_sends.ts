// How a thrifty primary (agents/group/leader/deferred_sends.ts) sends its entries. The slower
// backups get many in one PREPARE.

import type { DeepReadonly } from "../../core/data/data.ts";
import { leaseStamp } from "../group/lease.ts";
import { othersOf } from "../group/step.ts";
import { gapMs, isDeferredFull } from "../group/leader/deferred_sends.ts";
import type { VrEntry } from "./protocol.ts";
import { stampOf, type VrStep } from "./status.ts";

/** Sends the entries after op-number `after` to all backups, or defers them for the slower ones. */
export function sendPrepare(
  step: VrStep,
  after: number,
  entries: readonly DeepReadonly<VrEntry>[],
  defers: boolean,
): void {
  const { state: { thrift }, ctx } = step;
  if (!defers) sendDeferred(step);
  const prepare = prepareOf(step, after, entries);
  for (const agent of othersOf(step)) {
    if (!defers || !thrift.slower.includes(agent)) ctx.system.passTo(agent, prepare);
  }
  if (!defers) return;
  thrift.deferred ??= { after, entries: [] };
  const count = thrift.deferred.entries.push(...entries);
  if (isDeferredFull(step, count)) sendDeferred(step);
  else ctx.setTimer("deferred", gapMs);
}

/** Sends the slower backups what they lack. One that then answers first counts as quick again. */
export function sendDeferred(step: VrStep): void {
  const { state: { thrift }, ctx } = step;
  if (thrift.deferred === undefined) return;
  const prepare = prepareOf(step, thrift.deferred.after, thrift.deferred.entries);
  for (const agent of thrift.slower) ctx.system.passTo(agent, prepare);
  thrift.deferred = undefined;
  ctx.clearTimer("deferred");
}

function prepareOf(step: VrStep, after: number, entries: readonly DeepReadonly<VrEntry>[]) {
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
