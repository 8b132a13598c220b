// What a member needs to replace a leader that leaves its disk, be that slow (slow_disk.ts) or full (full_disk.ts).

import type { Report } from "../protocol.ts";
import type { Step } from "../step.ts";

/** Whether the sender of a report could lead in place of this leader. One with other code would hand the lead back. */
export function couldTakeOver({ machine }: Step, report: Report | undefined): boolean {
  const { slowDisk, unfit, impaired, version = 1 } = report ?? {};
  const hasOtherCode = machine.journal !== undefined && version !== (machine.version ?? 1);
  return !(slowDisk || unfit || impaired || hasOtherCode);
}
