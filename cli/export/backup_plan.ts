// The continuous backup that an export runs beside the boxes, and its flags.

import { resolve } from "@std/path";
import { backupMsMin } from "../../admin/backup/backup.ts";
import { type Flags, type ParsedArguments, refuseFlags, UsageError } from "../shell/command.ts";
import { readDuration, readKeepTime } from "../shell/times.ts";
import type { BackupPlan } from "./deployment.ts";

export const backupFlags: Flags = {
  "--backup-every TIME":
    "Run a continuous backup, with a point so often, such as 10s; for systemd, write the backup's unit",
  "--backup-keep TIME": "Drop the points that are older than this, such as 7d; default: keep all",
  "--backup-folder FOLDER": "Folder of the backup, for systemd",
  "--backup-size SIZE":
    "Size of the backup's volume in Kubernetes; default: as in the earlier export, or 10Gi",
};

/** The times of a backup. The export's `--backup-NAME` is `--NAME` of `ovid backup`. */
const times = ["every", "keep"] as const;

/** The export's flags for these words of `ovid backup`: the inverse of {@linkcode readBackupPlan}. */
export function backupFlagsIn(words: readonly string[]): [flag: string, value: string][] {
  return times.flatMap((name) => {
    const start = `--${name}=`;
    const word = words.find((each) => each.startsWith(start));
    return word === undefined ? [] : [[`backup-${name}`, word.slice(start.length)]];
  });
}

/**
 * Reads the backup flags. Returns undefined if the export has no backup.
 *
 * @throws {UsageError} for a time that `ovid backup` would refuse, and for flags that do not fit
 * together.
 */
export function readBackupPlan(system: string, call: ParsedArguments): BackupPlan | undefined {
  if (call.value("backup-every") === undefined) {
    refuseFlags(call, ["backup-keep", "backup-folder", "backup-size"], "without --backup-every");
    return undefined;
  }
  const flags = times.flatMap((name) => {
    const flag = `backup-${name}`;
    const least = backupMsMin[`${name}Ms`];
    const ms = (name === "keep" ? readKeepTime : readDuration)(call, flag);
    if (ms === undefined) return [];
    if (ms >= least) return `--${name}=${call.value(flag)}`;
    throw new UsageError(
      `Cannot use ${ms} ms for --${flag}, expected at least ${least} ms, or a time such as 10s or 7d`,
    );
  });
  // A new Docker volume inherits the owner of its mount point, and in every image /data belongs to
  // the container's user.
  return { flags, folder: system === "systemd" ? folderOfUnit(call) : "/data" };
}

function folderOfUnit(call: ParsedArguments): string {
  const folder = call.value("backup-folder");
  if (!folder) {
    throw new UsageError(
      "Cannot write the backup's unit without --backup-folder FOLDER; name one on another disk than the boxes' data",
    );
  }
  if (call.value("out")?.endsWith("@.service")) {
    throw new UsageError(
      "Cannot use --backup-every with --out NAME@.service, which is for the boxes' unit; " +
        "the backup has a unit of its own, so export once for each",
    );
  }
  return resolve(folder);
}
