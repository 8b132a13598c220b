// How a group copes with disks that fill up. A leader hands over to a member with more free space,
// so one full disk costs only one replica. The group refuses new data once no quorum has space for
// them. Otherwise its members would fill up completely, and not even a delete could commit. When
// a disk becomes full, requests wait until its replica knows which of the two applies.

import { refusesData, type SpaceLevel } from "../../../core/host/disk/free_space.ts";
import type { AgentId } from "../../../core/id.ts";
import { drainExecutor } from "../drain.ts";
import type { MemberReport } from "../protocol.ts";
import { type GroupStep, othersOf, quorumOf } from "../step.ts";
import type { SystemContext } from "../../../core/host/system_agent.ts";

/**
 * The levels of free space as the numbers that members report. A higher number means less space.
 */
const shortages: Readonly<Record<SpaceLevel, number>> = {
  enough: 0,
  low: 1,
  full: 2,
  exhausted: 3,
};

/**
 * How long a member must report a better level of free space than the leader's before a handover.
 * Disks of equal size fill up at nearly the same moment, and a handover would then gain nothing.
 * A leader that must refuse data hands over at once, and looks for a successor at least this long.
 */
const moreSpaceMs = 1000;

/**
 * For how many election timeouts a silent member still counts as available for a quorum. This is
 * generous because the members of an idle group answer rarely.
 */
const silentTimeouts = 5;

export const shortageOf = ({ ctx }: GroupStep): number => shortages[ctx.system.spaceLevel];

/**
 * The level of free space that applies to an agent which writes through `replica` on its box: the
 * group's level if one is recorded, and otherwise the local disk's.
 */
export function groupSpaceLevel(
  ctx: SystemContext,
  replica: AgentId | undefined,
): SpaceLevel {
  const { disk, spaceLevel } = ctx.system;
  const level = replica && disk.groupSpace.get(replica);
  return level === undefined || level === "local" ? spaceLevel : level;
}

/** Whether the local disk is full, and `replica` does not know yet whether its group has space. */
export function awaitsGroupSpace(ctx: SystemContext, replica: AgentId): boolean {
  const { disk, spaceLevel } = ctx.system;
  return refusesData(spaceLevel) && !disk.groupSpace.has(replica);
}

/** The flag that a leader adds to its heartbeats while the group refuses new data. */
export function spaceStamp({ ctx }: GroupStep): { readonly noRoom: true } | undefined {
  const isFull = refusesData(groupSpaceLevel(ctx, ctx.self)) && !awaitsGroupSpace(ctx, ctx.self);
  return isFull ? { noRoom: true } : undefined;
}

/**
 * Records at a member whether the group has free space, as a heartbeat reports it. Gobby's master
 * may run on this box, and must accept writes by the group's free space, not the local disk's.
 */
export function takeSpaceStamp({ ctx, state }: GroupStep, noRoom: boolean | undefined): void {
  const { disk: { groupSpace }, spaceLevel } = ctx.system;
  state.memberRooms?.clear();
  if (noRoom || refusesData(spaceLevel)) groupSpace.set(ctx.self, noRoom ? "full" : "enough");
  else groupSpace.delete(ctx.self);
}

/**
 * At the leader, records the sender's level of free space, if the leader or the sender is short.
 */
export function takeSpaceReport(step: GroupStep, report: MemberReport | undefined): void {
  const { state, ctx: { from, now } } = step;
  const own = shortageOf(step);
  const shortage = report?.shortage ?? 0;
  if (own + shortage === 0) return void state.memberRooms?.delete(from);
  const hasMoreSpace = shortage < own && couldTakeOver(step, report);
  const members = state.memberRooms ??= new Map();
  const roomierSince = hasMoreSpace ? members.get(from)?.roomierSince ?? now : undefined;
  members.set(from, { shortage, roomierSince, heardAt: now });
}

/**
 * Decides whether the group must refuse new data. A leader hands over if another member has more
 * free space. Runs after each handler.
 */
export function checkGroupSpace(step: GroupStep): void {
  const { state, state: { memberRooms }, ctx, consensus } = step;
  const { disk: { groupSpace }, spaceLevel } = ctx.system;
  const isFull = refusesData(spaceLevel);
  if (!isFull && !memberRooms?.size && groupSpace.size === 0) {
    return void (state.fullSince = undefined);
  }
  state.fullSince = isFull ? state.fullSince ?? ctx.now : undefined;
  const searchMs = Math.max(moreSpaceMs, 8 * ctx.attrs.heartbeatMs);
  const isOverdue = ctx.now >= (state.fullSince ?? Infinity) + searchMs;
  if (!consensus.leads(step)) return checkAsFollower(step, isOverdue);
  decideGroupSpace(step, isFull, isOverdue);
  handOverForSpace(step, isFull);
}

/** A follower whose disk is full goes by that disk if no leader informs it in time. */
function checkAsFollower({ state, ctx }: GroupStep, isOverdue: boolean): void {
  const { groupSpace } = ctx.system.disk;
  if (isOverdue && !groupSpace.has(ctx.self)) groupSpace.set(ctx.self, "local");
  // If it becomes the leader, its search for a successor begins then.
  if (groupSpace.has(ctx.self)) state.fullSince = undefined;
}

const isFullAt = ({ state }: GroupStep, member: AgentId): boolean =>
  (state.memberRooms?.get(member)?.shortage ?? 0) >= shortages.full;

/** Records at the leader which level of free space applies to the group's writes. */
function decideGroupSpace(step: GroupStep, isFull: boolean, isOverdue: boolean): void {
  const { ctx } = step;
  const { groupSpace } = ctx.system.disk;
  if (!isFull && needsFullMember(step)) groupSpace.set(ctx.self, "full");
  else if (
    isFull && (isOverdue || othersOf(step).every((each) => isFullAt(step, each)))
  ) {
    groupSpace.set(ctx.self, "local");
  } else groupSpace.delete(ctx.self);
}

/** Hands leadership over to a member with more free space, if there is one. */
function handOverForSpace(step: GroupStep, isFull: boolean): void {
  const { state, state: { memberRooms }, ctx, consensus } = step;
  for (const agent of othersOf(step)) {
    const { roomierSince = Infinity, heardAt = 0 } = memberRooms?.get(agent) ?? {};
    // A report that was on its way when this disk filled up may be outdated too.
    const isRelief = !isFullAt(step, agent) && roomierSince < Infinity &&
      heardAt >= (state.fullSince ?? Infinity) + ctx.attrs.heartbeatMs;
    if (!isRelief && heardAt < roomierSince + moreSpaceMs) continue;
    if (!drainExecutor(step, agent, { isUrgent: isFull })) return;
    memberRooms?.clear();
    ctx.note("replica.leaves_full_disk", { to: agent });
    return consensus.handOver(step, agent);
  }
}

/** Whether some member's disk is full, and the responsive members with free space are no quorum. */
function needsFullMember(step: GroupStep): boolean {
  const { state: { heard }, ctx } = step;
  const others = othersOf(step);
  const isFull = (agent: AgentId) => isFullAt(step, agent);
  const since = ctx.now - silentTimeouts * ctx.attrs.viewChangeMs;
  const able = others.filter((agent) => !isFull(agent) && (heard.get(agent) ?? -Infinity) > since);
  return others.some(isFull) && able.length + 1 < quorumOf(step);
}

/**
 * Whether the sender of a report could replace this leader. In a replicated agent, a member with
 * another code version could not: it would hand leadership back.
 */
export function couldTakeOver({ machine }: GroupStep, report: MemberReport | undefined): boolean {
  const { slowDisk, unfit, impaired, version = 1 } = report ?? {};
  const hasOtherCode = machine.journal !== undefined && version !== (machine.version ?? 1);
  return !(slowDisk || unfit || impaired || hasOtherCode);
}
