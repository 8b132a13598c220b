// A leader whose disk is slow or stalled hands over to a member whose disk is not. If all disks are slow it stays, since an
// election would only add syncs. A leader whose journal hangs cannot say so: it falls silent, and is replaced for that.

import { internalsOf } from "../../core/host/context.ts";
import { shortageOf } from "./full_disk.ts";
import type { Report } from "./protocol.ts";
import { isMember, type Step } from "./step.ts";

/** How long a member's disk must be better than the leader's. Boxes notice a common slowdown at different moments. */
const betterMs = 2000;

export const hasSlowDisk = ({ ctx }: Step): boolean => internalsOf(ctx).disk.isSlow;

/** The leader notes whether the sender could lead in its place. One with other code would hand the lead back. */
export function takeDiskReport(step: Step, report: Report | undefined): void {
  if (!hasSlowDisk(step)) return;
  const { state, ctx: { from, now }, machine } = step;
  const { slowDisk, unfit, impaired, version = 1 } = report ?? {};
  const hasOtherCode = machine.journal !== undefined && version !== (machine.version ?? 1);
  const lacksRoom = (report?.shortage ?? 0) > shortageOf(step);
  const members = state.quickerMembers ??= new Map();
  if (slowDisk || unfit || impaired || hasOtherCode || lacksRoom) members.delete(from);
  else members.set(from, { since: members.get(from)?.since ?? now, heardAt: now });
}

/** Runs after each handler. */
export function leaveSlowDisk(step: Step): void {
  const { state, ctx, consensus } = step;
  const members = state.quickerMembers;
  if (members === undefined) return;
  if (!hasSlowDisk(step) || !consensus.leads(step)) return void (state.quickerMembers = undefined);
  for (const [agent, { since, heardAt }] of members) {
    if (heardAt < since + betterMs || !isMember(step, agent)) continue;
    state.quickerMembers = undefined;
    ctx.note("replica.leaves_slow_disk", { to: agent });
    return consensus.handOver(step, agent);
  }
}
