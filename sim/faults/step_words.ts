// How reports tell the steps of a schedule.

import { faultKinds, fileFaults, workFaults } from "../../core/config/fault_kinds.ts";
import { formatOffset } from "../../core/text/span.ts";
import { formatMs } from "../world/event.ts";
import type { FaultAct, FaultStep } from "./schedule.ts";

export function formatStep({ id, atUs, forUs, act }: FaultStep): string {
  const isInstant =
    ["jump", "snapshot", "call", "idle", "damagedStore", ...fileFaults, ...workFaults].includes(
      act.kind,
    ) &&
    act.kind !== "holdWork";
  const hasLength = forUs < Infinity && !isInstant &&
    !("awaits" in act && act.awaits === "late work");
  return `${String(id).padStart(3)}  ${formatMs(atUs).padStart(10)} ms  ${describeAct(act)}${
    hasLength ? `, for ${formatMs(forUs)} ms` : ""
  }`;
}

/** What a step does, in words. */
export function describeAct(act: FaultAct): string {
  switch (act.kind) {
    case "kill":
      return `${act.box} is killed`;
    case "stop":
      return `${act.box} stops gracefully`;
    case "powerCut":
      return `${act.box} loses its power`;
    case "lostDisk":
      return `${act.box} loses its disk`;
    case "damagedStore":
      return `a row of a store on ${act.box} is damaged`;
    case "editedFile":
      return `${act.box} restarts from the new grid file`;
    case "editedFileNoDisk":
      return `${act.box} restarts from the new grid file, with an empty disk`;
    case "olderFile":
      return `${act.box} restarts from an older grid file`;
    case "olderFileNoDisk":
      return `${act.box} restarts from an older grid file, with an empty disk`;
    case "ambush":
      if (act.victims !== undefined) {
        return `the power of ${act.victims.join(", ")} fails ${act.delayUs} us after ${act.at}`;
      }
      if (act.chasedFrom !== undefined) {
        return `each box to reach "${act.at}" is cut off from ${
          act.chasedFrom.join(", ")
        } ${act.delayUs} us later, until the next one does`;
      }
      return `the next box to reach "${act.at}" ${
        act.boxes === undefined
          ? "loses its power"
          : `is cut off from everyone${
            act.boxes.length === 0 ? "" : ` but ${act.boxes.join(", ")}`
          }`
      } ${act.delayUs} us later`;
    case "hungDisk":
      return `the disk of ${act.box} hangs`;
    case "fullDisk":
      return `the disk of ${act.box} has room for ${act.roomBytes} bytes`;
    case "pause":
      return `${act.box} ${act.isSuspended ? "is suspended" : "stands still"}`;
    case "slow":
      return `${act.box} takes ${act.stepUs} us a step`;
    case "partition":
      return `${act.boxes.join(", ")} cut off from ${act.from?.join(", ") ?? "the others"}`;
    case "oneWay":
      return act.way === "in"
        ? `${act.boxes.join(", ")} not reached by the others`
        : `the others not reached by ${act.boxes.join(", ")}`;
    case "clog":
      return `the link ${act.from} -> ${act.to} takes ${act.intervalUs} us a message`;
    case "jump":
      return `the clock of ${act.box} jumps by ${formatMs(act.byUs)} ms`;
    case "wrongClock":
      return `the time on ${act.boxes.join(", ")} is set ${formatOffset(act.aheadMs)}`;
    case "snapshot":
      return `the states on ${act.box} are replaced by their snapshots`;
    case "straggler":
      return `${act.percent} % of the group's mail ${
        { in: "to", out: "from", both: "to and from" }[act.way]
      } ${act.box} is held back`;
    case "idle":
      return `time passes until ${formatMs(act.beforeUs)} ms before the next alarm`;
    case "call":
      return `the client on ${act.box} makes a call`;
    case "busyCrash":
      if (act.awaits === "activity") return "a box is killed while an activity there is pending";
      return `${act.awaits ? "after the other faults, " : ""}${faultKinds.busyCrash}`;
    default:
      return faultKinds[act.kind];
  }
}
