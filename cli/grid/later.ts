// The version of a grid that has replaced the file which a command was given, as far as the data on this machine show it.
// Running boxes tell a client the same, but all boxes of that file may have left.

import { gridFolder } from "../../box/admin/folders.ts";
import { type GridFile, inspectGrid } from "../../box/admin/grid_file.ts";
import { descendsFrom, latestOf, testimoniesIn } from "../../box/admin/change/starting_point.ts";
import { fingerprintOf, type GridVersion, isFinished } from "../../core/change.ts";
import type { Grid } from "../../core/grid.ts";
import type { Call } from "../shell/command.ts";
import { readGridFile, readGridOptions } from "./file.ts";

/** Undefined if the file is the latest version, or this user cannot tell. */
export function laterVersionOf(grid: Grid): GridVersion | undefined {
  let progress;
  try {
    progress = latestOf(testimoniesIn(gridFolder(grid.file)));
  } catch {
    // The data may belong to another user, or be damaged. A client needs neither.
    return undefined;
  }
  if (progress === undefined) return undefined;
  const own = fingerprintOf(grid);
  const { from, to } = progress.change;
  const running = isFinished(progress) ? to : from;
  const isOlder = descendsFrom(progress, own) && own !== running.fingerprint &&
    own !== to.fingerprint;
  return isOlder ? running : undefined;
}

/** Like {@linkcode readGridFile}, for a client of the running grid. It gets the later version, if that can be loaded. */
export async function readRunningFile(
  path: string,
  call: Call,
  runPlugins = true,
): Promise<GridFile> {
  const file = await readGridFile(path, call, runPlugins);
  const text = file.grid && laterVersionOf(file.grid)?.text;
  if (text === undefined) return file;
  const later = await inspectGrid(path, { ...readGridOptions(call), runPlugins, text });
  return later.grid === undefined ? file : later;
}
