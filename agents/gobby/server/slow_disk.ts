// A master reads from the replica on its box, so its answers wait for that disk. If the disk is slow, the master gives up
// its lease once that replica no longer leads. The group has then found a better disk (agents/group/leader/slow_disk.ts).

import type { ServerMessage } from "../protocol.ts";
import { askForReplicaStatus } from "./lost_disk.ts";
import { isMaster, rest, type ServerStep } from "./state.ts";

const isSlowMaster = (step: ServerStep) => step.ctx.system.disk.isSlow && isMaster(step);

export function checkDisk(step: ServerStep): void {
  if (isSlowMaster(step)) askForReplicaStatus(step.ctx);
}

export function restIfDiskIsSlow(step: ServerStep, { leads }: ServerMessage<"standing">): void {
  const { from, attrs } = step.ctx;
  const hasOthers = attrs.servers.length > 1;
  if (from === attrs.replica && !leads && hasOthers && isSlowMaster(step)) {
    rest(step, "its disk is slow");
  }
}
