// Leases, with which a leader answers reads alone: section 6.3.1 of Viewstamped Replication Revisited, section 4.5 of
// Paxos Made Moderately Complex. `leaseMs: 0` in a grid turns them off.
//
// A replica that answers its leader promises to help no other leader for `leaseMs`, and says which message it answers.
// The leader counts from when it sent that message, by its own clock, and so from an earlier moment. It also counts
// less, to allow for the errors of both clocks. No two clocks are ever compared.
//
// While the `leaseMs` of an agent's entry changes, its replicas have different values. So a promise of an unusual length
// says how long it lasts, and that length is on the replica's disk before the promise leaves.

import type { z } from "zod";
import type { Json } from "../../core/data/data.ts";
import { replicaTimes } from "../../core/grid/timing.ts";
import { internalsOf } from "../../core/host/handlers/context.ts";
import { noteBusyLeader, noteDelay } from "./delay.ts";
import type { leaseClock, leaseRecord } from "./protocol.ts";
import { quorumOf, type Step } from "./step.ts";

const million = 1_000_000;

/** What a message of the leader and its answer carry. */
interface Stamp {
  readonly lease?: Readonly<z.infer<typeof leaseClock>> | undefined;
  /** Set by a leader whose box has more work than time. */
  readonly busy?: boolean | undefined;
}

/** What the leader adds to its messages so that their answers renew its lease. */
export function leaseStamp(step: Step): Stamp {
  const { state: { durable: { starts } }, ctx } = step;
  const stamp = ctx.attrs.leaseMs > 0
    ? { lease: { start: starts, sentAt: ctx.now, sentAtWall: ctx.wallNow } }
    : {};
  if (!internalsOf(ctx).budget?.isSaturated(ctx.now)) return stamp;
  noteBusyLeader(step);
  return { ...stamp, busy: true };
}

/** The length of a promise that names none. The replicas of a bare machine must all have the same `leaseMs`. */
function usualMs({ machine, ctx }: Step): number {
  return machine.journal === undefined ? ctx.attrs.leaseMs : replicaTimes.leaseMs;
}

/** A step of a protocol that has the record of leases. */
type RecordingStep = Step & { readonly ctx: { append(record: z.infer<typeof leaseRecord>): void } };

/** A replica makes its promise by answering the message that carried `lease`. */
export function promise(step: RecordingStep, { lease, busy }: Stamp): Stamp {
  if (busy) noteBusyLeader(step);
  const { state, ctx, ctx: { attrs: { leaseMs } } } = step;
  const { promiseMs = usualMs(step) } = state.durable;
  // A shorter length is recorded only once it covers the promises that are still open.
  if (leaseMs > promiseMs || (leaseMs < promiseMs && state.promisedUntil <= ctx.now + leaseMs)) {
    ctx.append({ kind: "lease", ms: leaseMs });
  }
  if (lease === undefined || leaseMs === 0) return {};
  state.promisedUntil = Math.max(state.promisedUntil, ctx.now + leaseMs);
  return { lease: leaseMs === usualMs(step) ? lease : { ...lease, forMs: leaseMs } };
}

/**
 * Promises made before a crash are not on disk. None of them lasts longer than `promiseMs`, so the replica promises
 * again at every start. Otherwise:
 *
 * 1. Replica R answers leader A, which counts R towards its lease.
 * 2. R restarts at once, and helps to elect B, which commits a write.
 * 3. A still has its lease, and answers a read without that write.
 */
export function renewForgottenPromises(step: Step): void {
  const { state, ctx } = step;
  state.promisedUntil = ctx.now + (state.durable.promiseMs ?? usualMs(step));
}

/** For how many more milliseconds this replica must help no other leader; 0 if it may. */
export function promisedMs(
  { state, ctx }: {
    readonly state: Pick<Step["state"], "promisedUntil">;
    readonly ctx: { readonly now: number };
  },
): number {
  return Math.max(0, state.promisedUntil - ctx.now);
}

/** The leader records a replica's promise. */
export function takeGrant(step: Step, { lease }: Stamp): void {
  const { state, ctx } = step;
  // An earlier life of this replica had another clock.
  if (lease === undefined || lease.start !== state.durable.starts) return;
  noteDelay(step, ctx.now - lease.sentAt);
  const { sentAt, sentAtWall = Infinity, forMs = usualMs(step) } = lease;
  const ms = countedMs(forMs, ctx.attrs.clockDriftPpm);
  // The later end counts, by the monotonic clock. A time of day from before the clock was set back would hide a suspension.
  if ((state.grants.get(ctx.from)?.until ?? -Infinity) > sentAt + ms) return;
  state.grants.set(ctx.from, { until: sentAt + ms, wallUntil: sentAtWall + ms });
}

/**
 * How long the leader may count on a promise of `leaseMs`. The member's clock may run fast, and end the promise
 * after leaseMs / (1 + drift); the leader's may run slow, and measure that as leaseMs (1 - drift) / (1 + drift).
 */
export function countedMs(leaseMs: number, clockDriftPpm: number): number {
  return Math.floor(leaseMs * (million - clockDriftPpm) / (million + clockDriftPpm));
}

/** Whether this leader may answer a read from what it has executed. */
export function mayRead(step: Step, operation: Json): boolean {
  const { state, ctx, rules, machine, consensus } = step;
  if (ctx.attrs.leaseMs === 0 || !machine.isRead(operation) || !consensus.isCurrent(step)) {
    return false;
  }
  const { now, wallNow } = ctx;
  const ends: number[] = [];
  // Promises that are over by the wall clock do not count at all.
  for (const { until, wallUntil } of state.grants.values()) {
    if (wallNow < wallUntil) ends.push(until);
  }
  return rules.holdsLease(ends, now, quorumOf(step));
}
