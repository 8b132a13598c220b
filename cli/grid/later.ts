// The version of a grid that runs in place of the file which a command was given, as far as the
// data on this machine show it. Running boxes tell a client the same, but all boxes of that file
// may have left.

import { latestOf, supersedes } from "../../agents/config_agent/starting.ts";
import { gridFolder } from "../../admin/folders.ts";
import { type GridFile, inspectGrid } from "../../admin/grid_file.ts";
import { testimoniesIn } from "../../admin/change/starting_point.ts";
import { recordsIn } from "../../admin/offline/journals.ts";
import {
  fingerprintOf,
  type GridVersion,
  isFinished,
  type Progress,
} from "../../core/grid/change.ts";
import type { Grid } from "../../core/grid/grid.ts";
import type { Call } from "../shell/command.ts";
import { readGridFile, readGridOptions } from "./file.ts";

/** Undefined if the file is the version that runs, or this user cannot tell. */
export function runningVersionOf(grid: Grid): GridVersion | undefined {
  let progress: Progress | undefined = undefined;
  let records: ReturnType<typeof recordsIn> = [];
  try {
    progress = latestOf(testimoniesIn(gridFolder(grid.file)));
    records = recordsIn(gridFolder(grid.file)).filter(({ isRunning }) => isRunning);
  } catch {
    // The data may belong to another user, or be damaged. A client needs neither.
  }
  const own = fingerprintOf(grid);
  if (progress?.change.to.fingerprint === own) return undefined;
  if (progress !== undefined && supersedes(progress, own)) {
    const running = progress.change[isFinished(progress) ? "to" : "from"];
    return running.fingerprint === own ? undefined : running;
  }
  // The file has been edited. The data of a box that is stopped may be left from another time.
  return records.some(({ version }) => version.fingerprint === own)
    ? undefined
    : records[0]?.version;
}

/**
 * Like {@linkcode readGridFile}, for a client of the running grid. It gets that version, if that
 * can be loaded.
 */
export async function readRunningFile(
  path: string,
  call: Call,
  runPlugins = true,
): Promise<GridFile> {
  const file = await readGridFile(path, call, runPlugins);
  const text = file.grid && runningVersionOf(file.grid)?.text;
  if (text === undefined) return file;
  const later = await inspectGrid(path, { ...readGridOptions(call), runPlugins, text });
  return later.grid === undefined ? file : later;
}
