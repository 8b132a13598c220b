// A leader whose disk is slow or stalled hands over to a member with a healthy disk. If all disks
// are slow the leader stays, since an election would only add fsyncs. A leader whose journal hangs
// cannot hand over: it falls silent, and is replaced after the election timeout.
//
// A handover takes several of the leader's own fsyncs. If those are very slow, the leader instead
// asks the members not to wait for it, and they elect another between two of its heartbeats.

import type { AgentId } from "../../../core/id.ts";
import { drainExecutor } from "../drain.ts";
import { couldTakeOver, shortageOf } from "./full_disk.ts";
import type { MemberReport } from "../protocol.ts";
import { type GroupStep, isMember } from "../step.ts";

/**
 * How long a member must report a healthy disk before the leader hands over to it. The wait is
 * needed because boxes notice a shared slowdown at different moments.
 */
const betterMs = 2000;

/**
 * A leader asks to be replaced while its last fsync has taken this long. After a single slow fsync
 * its next heartbeat is on time, so nothing comes of that.
 */
const reliefSyncMs = 400;

/**
 * The limits of the backoff after a handover, which doubles with each handover. A disk may be slow
 * only under a leader's load, and the group would then hold an election every few seconds. The
 * backoff returns to `least` once `most` has passed since the last one ended.
 */
const backOffMs = { least: 15_000, most: 240_000 };

/**
 * Whether this replica is in the backoff after a handover for a slow disk. Meanwhile it does not
 * seek leadership. If elected anyway, it hands over again only if its disk stalls.
 */
export const isBackingOff = ({ state, ctx }: GroupStep): boolean =>
  state.diskBackOff !== undefined && ctx.now < state.diskBackOff.until;

export const hasSlowDisk = ({ ctx }: GroupStep): boolean => ctx.system.disk.isSlow;

/** Whether the leader has asked to be replaced, and this member's disk would do better. */
export function isLeaderLeaving({ state, ctx }: GroupStep, leader: AgentId): boolean {
  return state.slowLeader === leader && ctx.system.disk.syncMs < reliefSyncMs / 2;
}

/** At a leader with a slow disk, records whether the sender of a report could take over. */
export function takeDiskReport(step: GroupStep, report: MemberReport | undefined): void {
  if (!hasSlowDisk(step)) return;
  const { state, ctx: { from, now } } = step;
  const lacksSpace = (report?.shortage ?? 0) > shortageOf(step);
  const members = state.quickerMembers ??= new Map();
  if (lacksSpace || !couldTakeOver(step, report)) members.delete(from);
  else members.set(from, { since: members.get(from)?.since ?? now, heardAt: now });
}

/**
 * Decides whether this leader asks to be replaced. Runs before each handler, since a message that
 * lacks the request may be the last to leave for a whole fsync.
 */
export function noteSlowSyncs(step: GroupStep): void {
  const { state, ctx, consensus } = step;
  if (state.asksForRelief && !consensus.leads(step)) beginBackOff(step);
  state.asksForRelief = ctx.system.disk.syncMs >= reliefSyncMs && consensus.leads(step) &&
    !isBackingOff(step);
}

/**
 * Hands over if this leader's disk is slow and a member's disk has been healthy for `betterMs`.
 * Runs after each handler.
 */
export function leaveSlowDisk(step: GroupStep): void {
  const { state, ctx, consensus } = step;
  const members = state.quickerMembers;
  if (members === undefined) return;
  if (!hasSlowDisk(step) || !consensus.leads(step)) return void (state.quickerMembers = undefined);
  const isStalled = ctx.system.disk.troubles.some(({ isGrave }) => isGrave);
  if (isBackingOff(step) && !isStalled) return;
  for (const [agent, { since, heardAt }] of members) {
    if (heardAt < since + betterMs || !isMember(step, agent)) continue;
    if (!drainExecutor(step, agent, { isUrgent: isStalled })) return;
    state.quickerMembers = undefined;
    state.asksForRelief = false;
    beginBackOff(step);
    ctx.note("replica.leaves_slow_disk", { to: agent });
    return consensus.handOver(step, agent);
  }
}

function beginBackOff({ state, ctx: { now } }: GroupStep): void {
  const last = state.diskBackOff;
  const isRepeated = last !== undefined && now < last.until + backOffMs.most;
  const ms = isRepeated ? Math.min(2 * last.ms, backOffMs.most) : backOffMs.least;
  state.diskBackOff = { ms, until: now + ms };
}
