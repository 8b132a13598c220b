// A group whose disks fill. A leader hands over to a member with more room, so one full disk costs one replica. The group
// refuses new data once no quorum has room for them: otherwise its members would fill up, and not even a delete could commit.

import { internalsOf } from "../../../core/host/handlers/context.ts";
import { refusesData, type Room } from "../../../core/host/disk/room.ts";
import type { AgentId } from "../../../core/id.ts";
import { drainExecutor } from "../drain.ts";
import type { Report } from "../protocol.ts";
import { othersOf, quorumOf, type Step } from "../step.ts";

/** How short of room a disk is, as members report it. */
const shortages: Readonly<Record<Room, number>> = { enough: 0, low: 1, full: 2, exhausted: 3 };

/** How long a member must have more room than its leader. Disks of one size fill at nearly the same moment. */
const roomierMs = 1000;

/** How many election timeouts a member may be silent and still count. Those of an idle group answer rarely. */
const silentTimeouts = 5;

export const shortageOf = ({ ctx }: Step): number => shortages[internalsOf(ctx).room];

/** The room that counts for an agent that stores its data through this replica of its box. */
export function roomThrough(ctx: { readonly self: AgentId }, replica: AgentId | undefined): Room {
  const { disk, room } = internalsOf(ctx);
  return (replica && disk.roomOfGroups.get(replica)) ?? room;
}

/** What the leader adds to a heartbeat. */
export function roomStamp({ ctx }: Step): { readonly noRoom: true } | undefined {
  return refusesData(roomThrough(ctx, ctx.self)) ? { noRoom: true } : undefined;
}

/** A member takes a heartbeat. Gobby's master may run beside it, and must go by the group's room. */
export function takeRoomStamp({ ctx, state }: Step, noRoom: boolean | undefined): void {
  const { disk: { roomOfGroups }, room } = internalsOf(ctx);
  state.memberRooms?.clear();
  if (noRoom || refusesData(room)) roomOfGroups.set(ctx.self, noRoom ? "full" : "enough");
  else roomOfGroups.delete(ctx.self);
}

/** The leader notes the room of the sender, if either of them is short of it. */
export function takeRoomReport(step: Step, report: Report | undefined): void {
  const { state, ctx: { from, now } } = step;
  const own = shortageOf(step);
  const shortage = report?.shortage ?? 0;
  if (own + shortage === 0) return void state.memberRooms?.delete(from);
  const isRoomier = shortage < own && couldTakeOver(step, report);
  const rooms = state.memberRooms ??= new Map();
  const roomierSince = isRoomier ? rooms.get(from)?.roomierSince ?? now : undefined;
  rooms.set(from, { shortage, roomierSince, heardAt: now });
}

/** Runs after each handler: a leader judges the room of its group, and hands over if another member has more. */
export function settleRoom(step: Step): void {
  const { state: { memberRooms }, ctx, consensus } = step;
  const { roomOfGroups } = internalsOf(ctx).disk;
  if ((!memberRooms?.size && roomOfGroups.size === 0) || !consensus.leads(step)) return;
  if (shortageOf(step) < shortages.full && needsFullMember(step)) {
    roomOfGroups.set(ctx.self, "full");
  } else roomOfGroups.delete(ctx.self);
  for (const agent of othersOf(step)) {
    const { roomierSince = Infinity, heardAt = 0 } = memberRooms?.get(agent) ?? {};
    if (heardAt < roomierSince + roomierMs) continue;
    if (!drainExecutor(step, agent, { isUrgent: shortageOf(step) >= shortages.full })) return;
    memberRooms?.clear();
    ctx.note("replica.leaves_full_disk", { to: agent });
    return consensus.handOver(step, agent);
  }
}

/** Whether each quorum of the members that answer has one with a full disk. */
function needsFullMember(step: Step): boolean {
  const { state: { memberRooms, heard }, ctx } = step;
  const others = othersOf(step);
  const isFull = (agent: AgentId) => (memberRooms?.get(agent)?.shortage ?? 0) >= shortages.full;
  const since = ctx.now - silentTimeouts * ctx.attrs.viewChangeMs;
  const able = others.filter((agent) => !isFull(agent) && (heard.get(agent) ?? -Infinity) > since);
  return others.some(isFull) && able.length + 1 < quorumOf(step);
}

/** Whether the sender of a report could lead in place of this leader. One with other code would hand the lead back. */
export function couldTakeOver({ machine }: Step, report: Report | undefined): boolean {
  const { slowDisk, unfit, impaired, version = 1 } = report ?? {};
  const hasOtherCode = machine.journal !== undefined && version !== (machine.version ?? 1);
  return !(slowDisk || unfit || impaired || hasOtherCode);
}
