// `--watch` for the edits that a box cannot reload by itself: those of the grid file, and of an
// agent with replicas, which must all run the same code. The parent process restarts all boxes, and
// they keep their data.

import { join, resolve } from "@std/path";
import { requireModules } from "../../admin/activities.ts";
import { type RunningVersion, versionEntered } from "../../admin/change/running_version.ts";
import { dataFolder, gridFolder } from "../../admin/folders.ts";
import type { LoadedGrid } from "../../admin/load.ts";
import { FileWatch } from "../../box/file_watch.ts";
import { isFolder } from "../../box/if_there.ts";
import { requireRestartable } from "../../box/journal/reload.ts";
import { findBelow } from "../../box/start/loader.ts";
import { readSources } from "../../box/plugins/sources.ts";
import type { Version } from "../../box/plugins/version.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { messageOf, unlessThrown } from "../../core/error.ts";
import { fingerprintOf } from "../../core/grid/change.ts";
import type { AgentEntry, Grid } from "../../core/grid/grid.ts";
import type { BoxId } from "../../core/id.ts";
import { requireGrid } from "../grid/file.ts";
import { pastable } from "../grid/next_command.ts";
import type { ParsedArguments } from "../shell/command.ts";
import { adviseToBeginEmpty } from "./begin_empty.ts";
import { versionsOf } from "./plugin_reload.ts";
import { requireRightCode } from "../../admin/code_check.ts";

export interface GridWatchOptions {
  /** Whether a box has failed, so that any edit is worth a restart. */
  readonly awaitsRestart: () => boolean;
  /** Has a box replace its records by a snapshot. Resolves to whether it has. */
  readonly fold: (box: BoxId) => Promise<boolean>;
  readonly restart: (loaded: LoadedGrid, added: readonly BoxId[]) => Promise<void>;
  readonly say: (line: string) => void;
}

/**
 * Restarts the boxes after an edit of the grid file or of a replicated agent, if the grid still
 * loads, and can start on the stored data.
 */
export function watchGrid(
  loaded: LoadedGrid,
  call: ParsedArguments,
  { awaitsRestart, fold, restart, say }: GridWatchOptions,
): AsyncDisposable {
  const { path } = loaded;
  const replicated = () => [...versionsOf(loaded).byRestart.values()];
  let sources = new Map<string, Version>(replicated().map((version) => [version.file, version]))
    .set(path, readGrid(path));
  /** The files that have changed since the grid last loaded. */
  const edited = new Set<string>();

  async function follow(): Promise<void> {
    const code = awaitsRestart()
      ? [...edited].at(-1)
      : replicated().find(({ file }) => edited.has(file))?.file;
    if (code === undefined && !edited.has(path)) return edited.clear();
    const { grid: before } = loaded;
    const next = await requireGrid(path, call);
    requireModules(next);
    await requireRightCode("run", path, next);
    const isSame = fingerprintOf(before) === fingerprintOf(next.grid);
    const entered = await versionEntered(next);
    const needsApply = !isSame && (!keepsPlaces(before, next.grid) || entered.isChanged);
    const needsRestart = code !== undefined || !(isSame || needsApply);
    if (needsRestart) await requireFittingData(path, entered, fold);
    loaded = next;
    edited.clear();
    if (needsApply) say(`ovid: to move or remove agents, run ovid apply ${pastable(path)}`);
    if (!needsRestart) return;
    say(`ovid: restarts the boxes with their data, since ${code ?? path} has changed`);
    await restart(
      next,
      needsApply ? [] : next.grid.boxes.filter((box) => !before.boxes.includes(box)),
    );
  }

  return new FileWatch({
    files: () => [...sources.values()].flatMap(({ inputs }) => inputs),
    async check() {
      const before = sources;
      sources = await readVersions(loaded);
      const changed = [...sources].filter(([file, { content }]) =>
        content !== before.get(file)?.content
      ).map(([file]) => file);
      for (const file of changed) edited.add(file);
      if (changed.length > 0) {
        await follow().catch((error) =>
          say(`ovid: the grid goes on as it was: ${messageOf(error)}`)
        );
      }
    },
    lost: (reason) => say(`ovid: ${path} and its plugins are not watched any more: ${reason}`),
  });
}

/** Checks the data while the boxes still run, since their old code is gone once they have stopped. */
async function requireFittingData(
  path: string,
  { loaded: { grid, definitions }, boxes }: RunningVersion,
  fold: GridWatchOptions["fold"],
): Promise<void> {
  const advise = adviseToBeginEmpty(gridFolder(path), true);
  for (const box of boxes) {
    const folder = join(dataFolder(path, box), "journal");
    if (!isFolder(folder)) continue;
    await requireRestartable(folder, { grid, box, definitions }, () => fold(box))
      .catch((error) => Promise.reject(advise(error)));
  }
}

/** Whether each agent stays on its box, and in the same group. */
function keepsPlaces(before: Grid, next: Grid): boolean {
  const placeOf = (entry?: AgentEntry) => JSON.stringify([entry?.box, entry?.attrs["replicas"]]);
  return before.agents.values().every((each) =>
    placeOf(each) === placeOf(next.agents.get(each.id))
  );
}

/** The grid file's text; empty if it cannot be read, which loading the grid then reports. */
function readGrid(path: string): Version {
  const content = unlessThrown(() => Deno.readTextFileSync(path)) ?? "";
  return { file: path, content, inputs: [resolve(path)] };
}

/**
 * The grid file, the plugins that run, and the modules that the file names now, which may not exist
 * yet.
 */
async function readVersions(loaded: LoadedGrid): Promise<Map<string, Version>> {
  const { path, grid, types } = loaded;
  const written = readGrid(path);
  const { agents, plugins } = parseGrid(written.content, path).draft;
  const named = [...agents.values()]
    .flatMap(({ type = "", activities = "" }) => [plugins.get(type) ?? type, activities])
    .filter((name) => /\.[cm]?[jt]s$/.test(name))
    .map((name) => unlessThrown(() => findBelow(name, grid.file, loaded)));
  const running = types.values().map(({ plugin, sandboxed }) =>
    (plugin?.sources ?? sandboxed?.bundle)?.file
  );
  const sources = new Map([[path, written]]);
  for (const file of new Set([...running, ...named])) {
    if (file !== undefined) sources.set(file, await readSources(file));
  }
  return sources;
}
