// What `ovid status` says about the last point of a backup.

import { format as formatDuration } from "@std/fmt/duration";
import type { StatusAnswer } from "../../admin/ask_status.ts";
import { type PointAge, saveEveryMs } from "../../box/operator/backup/last_point.ts";
import { inSeconds } from "./pending.ts";

/**
 * A continuous backup is overdue this long after it has missed two points. A box saves its last
 * point only every `saveEveryMs`, so after a crash it may report an older one.
 */
const graceMs = 2 * saveEveryMs;

export interface LastBackup extends PointAge {
  readonly overdue: boolean;
}

/** The newest point that any box knows: a box misses those that are made while it is down. */
export function lastBackupIn(answers: readonly StatusAnswer[]): LastBackup | undefined {
  const [point] = answers.flatMap((answer) => "fault" in answer ? [] : answer.status.backup ?? [])
    .sort((a, b) => a.ageMs - b.ageMs);
  return point && { ...point, overdue: point.ageMs > 2 * (point.everyMs ?? Infinity) + graceMs };
}

export function describeBackup({ ageMs, everyMs = 0, overdue }: LastBackup): string {
  const age = `the last backup point was ${inSeconds(ageMs)} ago`;
  if (!overdue) return age;
  const every = formatDuration(everyMs, { ignoreZero: true });
  return `${age}, and the next is overdue: check that ovid backup still makes one every ${every}`;
}
