// How the commands that read a backup choose its point.

import type { OpenBackupOptions } from "../../admin/backup/open.ts";
import type { Flags, ParsedArguments } from "../shell/command.ts";
import { untilStopped } from "../shell/files.ts";
import { printError } from "../shell/output.ts";
import { readMoment } from "../shell/times.ts";

export const untilFlag: Flags = {
  "--until TIME":
    "Of a continuous backup, use the last point up to a time: 2027-01-05T14:30:00Z, or 5m (ago)",
};

export const readUntil = (call: ParsedArguments): Date | undefined =>
  readMoment(call, "until", Date.now());

/**
 * Calls `read` with the folder of a backup's point. If it was unpacked, even a signal removes it.
 */
export async function inBackup<T>(
  backup: string,
  options: Pick<OpenBackupOptions, "until" | "wants">,
  read: (folder: string) => Promise<T>,
): Promise<T> {
  const { openBackup } = await import("../../admin/backup/open.ts");
  const { isContinuous } = await import("../../admin/backup/points.ts");
  // A handler of signals would have to wait while `read` computes.
  if (options.until === undefined && !isContinuous(backup)) return await read(backup);
  const dir = (await import("node:os")).tmpdir();
  return await untilStopped((signal) =>
    openBackup(backup, { ...options, dir, signal, onProgress: printError }, (folder, time) => {
      if (time) printError(`ovid: using the point of ${time.toISOString()}`);
      return read(folder);
    })
  );
}
