// Leases let a leader answer reads without contacting a quorum: section 6.3.1 of Viewstamped
// Replication Revisited, section 4.5 of Paxos Made Moderately Complex. They rely on clocks, so only a
// written `leaseMs` selects them. The default is read_rounds.ts.
//
// A replica that answers its leader promises to support no other leader for `leaseMs`, and echoes
// the timestamp of the message that it answers. The leader counts the lease from that timestamp, by
// its own clock, and so from an earlier moment than the replica does. It also shortens the lease to
// allow for the drift of both clocks. No two boxes' clocks are ever compared.
//
// While a change of `leaseMs` is rolled out, replicas have different values. So a promise with a
// non-default duration states that duration, which is on the replica's disk before the promise is
// sent.

import type { z } from "zod";
import type { Json } from "../../core/data/data.ts";
import { assert } from "../../core/error.ts";
import { replicaTimes } from "../../core/grid/timing.ts";
import type { leaseClock, leaseRecord } from "./protocol.ts";
import { type GroupStep, quorumOf } from "./step.ts";

const million = 1_000_000;

/** The fields that are piggybacked on a leader's message. The answer echoes `lease`. */
interface Stamp {
  readonly lease?: Readonly<z.infer<typeof leaseClock>> | undefined;
  /** Set by a leader that asks to be replaced. */
  readonly slowDisk?: boolean | undefined;
}

/** What the leader adds to its messages so that their answers renew its lease. */
export function leaseStamp(step: GroupStep): Stamp {
  const { state: { durable: { starts } }, ctx } = step;
  const stamp = ctx.attrs.leaseMs
    ? { lease: { start: starts, sentAt: ctx.now, sentAtWall: ctx.wallNow } }
    : {};
  return step.state.asksForRelief ? { ...stamp, slowDisk: true } : stamp;
}

/**
 * The duration of a promise that does not state one. For a plain state machine this is the local
 * `leaseMs`, so all of its replicas must have the same value. Otherwise it is a constant,
 * for which no `lease` record is stored.
 */
function usualMs({ machine, ctx }: GroupStep): number {
  return (machine.journal === undefined ? ctx.attrs.leaseMs : undefined) ?? replicaTimes.leaseMs;
}

/** A step of a protocol that can append a `lease` record, which stores the duration of promises. */
type RecordingStep = GroupStep & {
  readonly ctx: { append(record: z.infer<typeof leaseRecord>): void };
};

/**
 * Promises the leader to support no other leader for `leaseMs`, if its message asks for a lease.
 * Returns the fields to add to the answer.
 */
export function promise(step: RecordingStep, { lease, slowDisk }: Stamp): Stamp {
  const { state, ctx, ctx: { attrs: { leaseMs = 0 } } } = step;
  state.slowLeader = slowDisk ? ctx.from : undefined;
  const { promiseMs = usualMs(step) } = state.durable;
  // Store a longer duration at once, but a shorter one only when it covers all unexpired promises.
  if (leaseMs > promiseMs || (leaseMs < promiseMs && state.promisedUntil <= ctx.now + leaseMs)) {
    ctx.append({ kind: "lease", ms: leaseMs });
  }
  if (lease === undefined || leaseMs === 0) return {};
  const coveredMs = state.durable.promiseMs ?? usualMs(step);
  assert(leaseMs <= coveredMs, "a restart would renew this promise for its whole duration");
  state.promisedUntil = Math.max(state.promisedUntil, ctx.now + leaseMs);
  return { lease: leaseMs === usualMs(step) ? lease : { ...lease, forMs: leaseMs } };
}

/**
 * Renews, at every start, any promise that this replica may have made before a crash. Promises are
 * not on disk, but none lasts longer than `promiseMs`. Without the renewal:
 *
 * 1. Replica R answers leader A, which counts R towards its lease.
 * 2. R restarts at once, and helps to elect B, which commits a write.
 * 3. A still has its lease, and answers a read without that write.
 */
export function renewForgottenPromises(step: GroupStep): void {
  const { state, ctx } = step;
  state.promisedUntil = ctx.now + (state.durable.promiseMs ?? usualMs(step));
}

/**
 * The milliseconds until this replica's promise expires and it may support another leader, or 0.
 */
export function promisedMs(
  { state, ctx }: {
    readonly state: Pick<GroupStep["state"], "promisedUntil">;
    readonly ctx: { readonly now: number };
  },
): number {
  return Math.max(0, state.promisedUntil - ctx.now);
}

/** The leader records a replica's promise. */
export function takeGrant(step: GroupStep, { lease }: Stamp): void {
  const { state, ctx } = step;
  // Ignore a timestamp from before this leader restarted: it came from another monotonic clock.
  if (lease === undefined || lease.start !== state.durable.starts) return;
  const { sentAt, sentAtWall = Infinity, forMs = usualMs(step) } = lease;
  const ms = countedMs(forMs, ctx.attrs.clockDriftPpm);
  assert(ms <= forMs, "a leader counts on no more than a member has promised");
  // Keep the grant that expires later by the monotonic clock, with its own wall-clock expiry.
  // Keeping a higher `wallUntil` from before the clock was set back would hide a system suspend.
  if ((state.grants.get(ctx.from)?.until ?? -Infinity) > sentAt + ms) return;
  state.grants.set(ctx.from, { until: sentAt + ms, wallUntil: sentAtWall + ms });
}

/**
 * How long the leader may rely on a promise of `leaseMs`. The member's clock may run fast, and end
 * the promise after `leaseMs / (1 + drift)`. The leader's clock may run slow, and measure that as
 * `leaseMs * (1 - drift) / (1 + drift)`.
 */
export function countedMs(leaseMs: number, clockDriftPpm: number): number {
  return Math.floor(leaseMs * (million - clockDriftPpm) / (million + clockDriftPpm));
}

/**
 * Whether `operation` is a read that this leader may answer at once: it holds its lease, or is the
 * only member. Then it is a quorum by itself, so `holdsLease` needs neither a grant nor a clock.
 */
export function mayRead(step: GroupStep, operation: Json): boolean {
  const { state, ctx, rules, machine, consensus } = step;
  if (ctx.attrs.leaseMs === 0 || !machine.isRead(operation) || !consensus.isCurrent(step)) {
    return false;
  }
  const { now, wallNow } = ctx;
  const ends: number[] = [];
  // Ignore promises that have expired by the wall clock, since the monotonic clock may stand still
  // while the machine is suspended.
  for (const { until, wallUntil } of state.grants.values()) {
    if (wallNow < wallUntil) ends.push(until);
  }
  return rules.holdsLease(ends, now, quorumOf(step));
}
