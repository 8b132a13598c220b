// How a thrifty leader (agents/group/leader/deferred_sends.ts) sends its p2a messages. The slower
// acceptors get many in one step, and so accept them with one sync.

import { gapMs, isDeferredFull } from "../group/leader/deferred_sends.ts";
import type { PaxosStep } from "./leadership.ts";
import type { Paxos } from "./protocol.ts";
import type { Leader } from "./state.ts";

/** Keeps a proposal for the slower acceptors. */
export function deferP2a(step: PaxosStep, { thrift }: Leader, message: Paxos<"p2a">): void {
  if (isDeferredFull(step, (thrift.deferred ??= []).push(message))) sendDeferred(step);
  else step.ctx.setTimer("deferred", gapMs);
}

/** Sends the slower acceptors what they lack. One that then answers first counts as quick again. */
export function sendDeferred({ state: { leader }, ctx }: PaxosStep): void {
  if (leader?.thrift.deferred === undefined) return;
  for (const acceptor of leader.thrift.slower) {
    for (const message of leader.thrift.deferred) ctx.system.passTo(acceptor, message);
  }
  leader.thrift.deferred = undefined;
  ctx.clearTimer("deferred");
}
