// How slow the group has lately been. A fixed wait for a silent leader fails on an overloaded machine:
//
//   1. A box stands still for longer than the wait, and the others replace its leader.
//   2. The election and the takeover are more work, so the next leader's box stands still too.
//   3. No view lasts long enough to answer a client.
//
// So a replica measures the delays that ended, and waits longer than those (the eventually perfect failure detector of
// Chandra and Toueg, "Unreliable Failure Detectors for Reliable Distributed Systems", 1996, section 9.1). The silence of
// a leader that has crashed never ends, so a crash does not make the next failover slower.

import { roughLength } from "../../core/data/lengths.ts";
import { bulkDelayMs } from "../../core/messages/bulk.ts";
import { fieldsOf } from "../../core/data/record.ts";
import { internalsOf } from "../../core/host/handlers/context.ts";
import type { Step } from "./step.ts";

/** A delay is forgotten at this rate, in milliseconds for each millisecond. */
const forgettingRate = 0.1;

/** The longest delay that counts, as a multiple of `viewChangeMs`. */
const delayMax = 32;

/** The delay that a replica expects after a cold start, as a multiple of `viewChangeMs`. */
const coldDelay = 6;

/** The delay that a replica expects of a busy leader. */
const busyDelayMs = 600;

/** The longest recent delay, less what is forgotten of it. */
function delayMs({ state: { delay }, ctx }: Step): number {
  return Math.max(0, delay.ms - (ctx.now - delay.at) * forgettingRate);
}

/** The shortest silence after which a leader counts as missed. */
export function silenceMsMin(step: Step): number {
  return Math.max(step.ctx.attrs.viewChangeMs, Math.floor(1.5 * delayMs(step)));
}

/** Whether recent delays were so long that the usual wait would have replaced a leader. */
export function isSlow(step: Step): boolean {
  return silenceMsMin(step) > step.ctx.attrs.viewChangeMs;
}

/** Takes a delay that has ended. One alone, such as a link that was cut for an hour, raises the wait only a little. */
export function noteDelay(step: Step, ms: number): void {
  const { viewChangeMs } = step.ctx.attrs;
  // Shorter ones change nothing, and are most.
  if (2 * ms < viewChangeMs) return;
  expectDelay(step, Math.min(ms, 2 * silenceMsMin(step), delayMax * viewChangeMs));
}

/** Raises the expected delay to at least `ms`. */
function expectDelay(step: Step, ms: number): void {
  if (ms > delayMs(step)) step.state.delay = { ms, at: step.ctx.now };
}

/**
 * The sender leads in `view`, or believes so. One that was replaced meanwhile counts most: it shows that the wait was
 * too short.
 */
export function noteBeat(step: Step, view: number): void {
  const { state: { beats }, ctx: { from, now } } = step;
  step.state.start = "over";
  // A heartbeat waits for its leader's records: usually for one sync, but for two if they queue
  // behind a sync that releases no mail. That is too rare to be learned from the gaps. So a replica
  // allows for two of its own syncs, since it would not lead any faster itself.
  const { syncMs } = internalsOf(step.ctx).disk;
  if (syncMs > 0) expectDelay(step, Math.min(2 * syncMs, delayMax * step.ctx.attrs.viewChangeMs));
  const last = beats.get(from);
  if (last?.view !== view) return void beats.set(from, { view, at: now });
  noteDelay(step, now - last.at - step.ctx.attrs.heartbeatMs);
  last.at = now;
}

/** A message has brought an agent's records. If they are long, the leader's heartbeats will wait for longer syncs. */
export function noteEntries(step: Step, message: unknown): void {
  if (step.machine.journal === undefined) return;
  // A replica that catches up gets many short entries at once, which say nothing of the leader's syncs.
  const { entries, values = entries } = fieldsOf(message);
  const count = Array.isArray(values) ? Math.max(1, values.length) : 1;
  noteDelay(step, bulkDelayMs(roughLength(message) / count));
}

/** The leader's box has more work than time. Its first long pause must not cost an election, which would add to the work. */
export function noteBusyLeader(step: Step): void {
  expectDelay(step, busyDelayMs);
}

/** What a replica adds to a pre-vote and its answer: whether it has restarted, and heard no leader since. */
export function coldStamp({ state }: Step): { readonly cold?: true } {
  return state.start !== "over" && state.durable.starts > 1 ? { cold: true } : {};
}

/** Takes what another replica says of that. */
export function noteCold(step: Step, { cold }: { readonly cold?: boolean | undefined }): void {
  if (cold && coldStamp(step).cold) step.state.start = "cold";
}

/**
 * This replica takes part in an election. After a cold start, all boxes are busy with their states for a while, and no
 * delay has been measured yet.
 */
export function noteElection({ state, ctx }: Step): void {
  if (state.start === "cold") state.delay = { ms: coldDelay * ctx.attrs.viewChangeMs, at: ctx.now };
  state.start = "over";
}
