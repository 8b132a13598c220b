// Writes the data of a grid's boxes from a backup. Data belong to agents by their names, so the boxes may
// have other addresses than before.

import { dirname, join } from "@std/path";
import { fingerprintOf, isConfigAgent, isFinished } from "../../core/grid/change.ts";
import type { DurableImage } from "../../core/messages/envelope.ts";
import { type AgentEntry, agentsOf, byPresentNames, type Grid } from "../../core/grid/grid.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import { groupName, groupsOf } from "../groups.ts";
import { exists } from "../if_there.ts";
import { markFounders } from "../journal/founders.ts";
import { type GridRecord, writeGridRecord } from "../journal/grid_record.ts";
import { addHeard } from "../journal/heard.ts";
import {
  enrol,
  isNamed,
  type Manifest,
  readManifest,
  requireOwn,
  requireUndivided,
  unnamedIn,
} from "../journal/manifest.ts";
import { drawRestoreName, markRestored } from "../journal/origin.ts";
import { forgetEntered } from "../journal/version.ts";
import { isStoreOmitted } from "./backup/marker.ts";
import { openBackup } from "./backup/open.ts";
import { inDraft } from "./draft.ts";
import { gridError, type GridErrorCode } from "./error.ts";
import { dataFolder, fileNameOf, gridFolder } from "./folders.ts";
import type { ReadStoreOptions } from "./image_store.ts";
import { journalsIn, recordsIn } from "./journals.ts";
import { type LoadedGrid, loadGrid, type RunnableGrid } from "./load.ts";
import type { OnProgress } from "./progress.ts";
import { findDamage, fitGroups } from "./restore_groups.ts";
import { restoreLosses } from "./restore_losses.ts";
import { drawSeed } from "./seed.ts";
import { readBoxes } from "./stored_boxes.ts";
import { versionOf } from "./versions.ts";
import { writeImages } from "./write_images.ts";
import { Stages } from "./change/stages.ts";
import { atOldPlaces, describeVersion, storedVersionOf } from "./change/stored_version.ts";

/** How to restore a grid. */
export interface RestoreGridOptions {
  /** Goes on without the data of a majority of a group, or from the middle of a change. Acknowledged changes may be lost. */
  readonly fromSurvivor?: boolean | undefined;
  /** Deletes the entities of agents with `boxes` that an incomplete backup has lost. Default: each request for them fails. */
  readonly dropLost?: boolean | undefined;
  /** Of a continuous backup, takes the last point that is not later than this. Default: the last of all. */
  readonly until?: Date | undefined;
  /** Ends the restore, and removes what it has written. */
  readonly signal?: AbortSignal | undefined;
  /** Is told every few seconds how much has been copied. */
  readonly onProgress?: OnProgress | undefined;
}

/** What {@linkcode restoreGrid} has done. */
export interface RestoredGrid {
  /** The agents that have got data. */
  readonly agents: readonly AgentId[];
  /** The groups of replicas that have no data yet. If there are any, start all boxes as new, this once. */
  readonly newGroups: readonly string[];
  /** What may have been lost. */
  readonly warnings: readonly string[];
  /** The time of the point, if it is one of a continuous backup. */
  readonly time?: Date;
}

/**
 * Writes the default data folder of each box from a backup, or from a copy of the data of a stopped grid. Agents get their
 * data by their names, so boxes may have other addresses than before. No box may have data yet, on any machine.
 * The restored grid is that of the file, as version 0, whatever changes had led to the backup.
 *
 * @example
 * ```ts ignore
 * import { restoreGrid, startBox } from "ovid/grid";
 *
 * const { newGroups } = await restoreGrid("grid.json", "backups/monday");
 * await using running = await startBox("grid.json", "127.0.0.1:5001", { isNew: newGroups.length > 0 });
 * ```
 *
 * @param grid A loaded grid, or the path of a grid file.
 * @throws {OvidError} with a {@linkcode GridErrorCode}, such as `folder.exists` or `restore.no_majority`.
 */
export async function restoreGrid(
  grid: LoadedGrid | string,
  backup: string,
  { fromSurvivor = false, dropLost = false, until, signal, onProgress }: RestoreGridOptions = {},
): Promise<RestoredGrid> {
  const loaded = typeof grid === "string" ? await loadGrid(grid) : grid;
  requireNoData(loaded.path, loaded.grid);
  // The disk for the data is more likely to have room than the temporary folder.
  const dir = dirname(gridFolder(loaded.path));
  await using opened = await openBackup(backup, { until, dir, signal, onProgress });
  const { folder, time } = opened;
  const { images, warnings } = await readBackup({ name: backup, folder }, loaded, fromSurvivor, {
    signal,
    onProgress,
  });
  warnings.push(
    ...restoreLosses(images, { drops: dropLost, option: loaded.nameOption("dropLost") }),
  );
  const all = new Map([...images, ...await restoreGobby(loaded, images)]);
  const { begun = [], unborn = [] } = Object.groupBy(
    groupsOf(loaded),
    (group) => group.some(({ id }) => all.has(id)) ? "begun" : "unborn",
  );
  await writeBoxes(loaded, all, { begun, record: recordAfter(folder, loaded), signal, onProgress });
  return {
    agents: [...all.keys()],
    newGroups: unborn.map(groupName),
    warnings,
    ...time && { time },
  };
}

/** The grid keeps its id, so that a box which has no data to restore still belongs to it. */
function recordAfter(backup: string, loaded: LoadedGrid): GridRecord | undefined {
  const [found] = recordsIn(backup);
  if (found === undefined || loaded.written === undefined) return undefined;
  const { id, foundedAt, aliases } = found;
  return { id, foundedAt, aliases, number: 0, version: versionOf(loaded) };
}

/** Gives each box its folder. `begun` are the groups that have data. */
async function writeBoxes(
  { path, grid, definitions }: LoadedGrid,
  all: ReadonlyMap<AgentId, DurableImage>,
  { begun, record, signal, onProgress }: {
    readonly begun: readonly AgentEntry[][];
    readonly record: GridRecord | undefined;
    readonly signal: AbortSignal | undefined;
    readonly onProgress: OnProgress | undefined;
  },
): Promise<void> {
  const boxes = grid.boxes.map((box) => {
    const agents = agentsOf(grid, box).flatMap(({ id }) => {
      const image = all.get(id);
      return image === undefined ? [] : [[id, image] as const];
    });
    return { grid, box, definitions, images: new Map(agents) };
  });
  const home = gridFolder(path);
  await Deno.mkdir(home, { recursive: true });
  const name = drawRestoreName();
  // With the data of only some boxes the grid would start, and the rest would be missing.
  await inDraft({ dir: home, prefix: ".restored-", signal }, async (draft) => {
    for (const options of boxes) {
      const journal = join(draft, fileNameOf(options.box), "journal");
      await writeImages(journal, options.images, { signal, onProgress });
      await enrol(journal, options);
      markRestored(journal, name);
      markBegun(journal, options.box, begun);
      if (record !== undefined) writeGridRecord(journal, record);
      signal?.throwIfAborted();
    }
    // A box or another restore may have begun meanwhile.
    requireNoData(path, grid);
    // Those of boxes that the grid no longer has.
    for (const journal of journalsIn(home)) forgetEntered(journal);
    for (const { box } of boxes) {
      Deno.renameSync(join(draft, fileNameOf(box)), dataFolder(path, box));
    }
  });
}

/** Records that the groups of a box have begun, so that no replica whose data are missing can start as a new one. */
function markBegun(journal: string, box: BoxId, groups: readonly AgentEntry[][]): void {
  const { here = [], there = [] } = Object.groupBy(
    groups.filter((group) => group.some((replica) => replica.box === box)).flat(),
    (replica) => replica.box === box ? "here" : "there",
  );
  addHeard(journal, there.map(({ id }) => id));
  markFounders(journal, { beginning: [], withData: here, now: Date.now() });
}

function requireNoData(path: string, { boxes }: Grid): void {
  for (const box of boxes) {
    const folder = dataFolder(path, box);
    if (!exists(folder)) continue;
    throw gridError(
      "folder.exists",
      `Cannot restore box ${box}: it has data in ${folder}; stop the box, and move that folder away`,
    );
  }
}

/** The data of each agent in a backup, and what may be missing from them. */
async function readBackup(
  { name: given, folder: backup }: { readonly name: string; readonly folder: string },
  runnable: LoadedGrid,
  goesOn: boolean,
  reading: ReadStoreOptions,
): Promise<{ images: Map<AgentId, DurableImage>; warnings: string[] }> {
  const { grid, definitions, nameOption } = runnable;
  const images = new Map<AgentId, DurableImage>();
  const writers: [string, Manifest[string]][] = [];
  const omitted = new Set<AgentId>();
  let cause = "";
  const refuse = (why: string, code: GridErrorCode = "restore.unfit") =>
    gridError(code, `Cannot restore ${JSON.stringify(given)}: ${why}${cause}`);
  const boxes = await readBoxes(backup, refuse);
  const { progress, behind, ...version } = storedVersionOf(boxes);
  let { current } = version;
  const warnings: string[] = [];
  if (progress !== undefined && !isFinished(progress)) {
    const data = `its data ${describeVersion(progress)}`;
    if (!goesOn) {
      throw refuse(
        `${data}. Start its boxes until that is finished. If it never can be, ${
          nameOption("fromSurvivor")
        } ` +
          `goes back to the places that agents had in ${progress.change.from.file}`,
      );
    }
    const from = await new Stages(runnable).version(progress.change.from);
    current = atOldPlaces(current, from.grid);
    warnings.push(
      `${data}: what only the new place of an agent had is lost, even if it was acknowledged`,
    );
  }
  if (progress !== undefined && progress.change.to.fingerprint !== fingerprintOf(grid)) {
    cause = `. Its data ${describeVersion(progress)}`;
  }
  for (const stored of [...current, ...behind]) {
    const manifest = await readManifest(stored.journal, grid);
    for (const [id, image] of byPresentNames(stored.images, grid)) {
      const writer = manifest[id];
      // The restored grid begins at version 0.
      if (isConfigAgent(id)) continue;
      // The box has run without this agent since, and the grid no longer has it.
      if (writer?.left === true && !isNamed(id, grid)) continue;
      if (behind.includes(stored) && (images.has(id) || !grid.agents.has(id))) continue;
      if (images.has(id)) throw refuse(`two of its boxes have data of agent "${id}"`);
      images.set(id, image);
      if (isStoreOmitted(stored.journal, id, image)) omitted.add(id);
      if (writer !== undefined) writers.push([id, writer]);
    }
  }
  if (images.size === 0) throw refuse("it has no data of any agent");
  const manifest = Object.fromEntries(writers);
  for (const box of grid.boxes) {
    const own = new Map([...images].filter(([id]) => grid.agents.get(id)?.box === box));
    await requireOwn(given, { grid, definitions, box, images: own }, manifest);
  }
  warnings.push(...fitGroups(runnable, images, {
    goesOn,
    omitted,
    damaged: await findDamage(
      new Map(images.entries().filter(([id]) => !omitted.has(id))),
      reading,
    ),
    option: nameOption("fromSurvivor"),
    refuse: (why, code) => refuse(why, code ?? "restore.no_majority"),
  }));
  const strange = [...images.keys()].filter((id) => !grid.agents.has(id));
  for (const box of grid.boxes) requireUndivided(given, { grid, box }, strange);
  if (strange.length > 0) {
    const names = unnamedIn({ images, grid }).join(", ") || strange.join(", ");
    throw refuse(
      `it has data of ${names}, which the grid does not have; remove an agent from the grid file only after the restore`,
    );
  }
  return { images, warnings };
}

/** The data of the replicas of every Gobby that the backup has. */
async function restoreGobby(
  { grid, definitions }: RunnableGrid,
  images: ReadonlyMap<AgentId, DurableImage>,
): Promise<[AgentId, DurableImage][]> {
  const replicas = [...grid.agents.values()].filter(({ attrs }) =>
    attrs["machine"] === "gobby_service"
  );
  if (replicas.length === 0) return [];
  const { markedName } = await import("../../agents/gobby/legacy/readings.ts");
  const { restoredStore } = await import("../../agents/gobby/restored.ts");
  const groups = Map.groupBy(replicas, ({ attrs }) => JSON.stringify(attrs["replicas"]));
  return [...groups.values()].filter((group) => group.some(({ id }) => images.has(id)))
    .flatMap((group) => [
      ...restoredStore({
        replicas: group,
        definitions,
        images,
        wallNow: Date.now(),
        store: markedName(`restored/${crypto.randomUUID()}`),
        seed: drawSeed(),
      }),
    ]);
}
