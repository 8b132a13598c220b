// Which version the boxes of a grid file will run, as far as their folders tell.

import { join } from "@std/path";
import { latestOf } from "../../agents/config_agent/starting.ts";
import { boxesOfChange, type GridVersion, isFinished, standingBy } from "../../core/grid/change.ts";
import type { BoxId } from "../../core/id.ts";
import { readGridRecord } from "../../box/journal/grid_record.ts";
import { readEntered } from "../../box/journal/version.ts";
import { isOnThisMachine } from "../../box/telemetry/tracing.ts";
import { dataFolder, gridFolder } from "../folders.ts";
import { recordsIn } from "../offline/journals.ts";
import type { LoadedGrid } from "../load.ts";
import { loadPlacedAfter } from "../placed.ts";
import { holdingsIn } from "./disks.ts";
import { findKeptVersion } from "./kept_version.ts";
import { Stages } from "./stages.ts";
import { enteredIn, relationOfFile } from "./starting_point.ts";
import { versionOf } from "../versions.ts";

export interface RunningVersion {
  /** The version that the boxes run, or that a change is taking them to. */
  readonly loaded: LoadedGrid;
  /** The boxes that must run. Of those that the file lacks, only the ones on this machine. */
  readonly boxes: readonly BoxId[];
  /** Whether the boxes run the version in their data, and not that of the file. */
  readonly isChanged: boolean;
}

/**
 * @param box The one box that is meant; default: all.
 * @param folder Its data folder, if that is not the default one.
 */
export async function versionEntered(
  loaded: LoadedGrid,
  box?: BoxId,
  folder?: string,
): Promise<RunningVersion> {
  const { path, grid } = loaded;
  const journal = box && join(folder ?? dataFolder(path, box), "journal");
  const beside = folder === undefined ? enteredIn(gridFolder(path)) : [];
  const progress = latestOf([(journal && readEntered(journal)) || {}, ...beside]);
  const running = async (version: GridVersion, all = version.boxes as readonly BoxId[]) => ({
    loaded: await new Stages(loaded).version(version),
    boxes: all.filter((each) => grid.boxes.includes(each) || isOnThisMachine(each)),
    isChanged: true,
  });
  if (progress !== undefined && relationOfFile(versionOf(loaded), progress) !== "edited") {
    const { change } = progress;
    return await running(change.to, isFinished(progress) ? undefined : boxesOfChange(change));
  }
  const records = journal ? [readGridRecord(journal) ?? []].flat() : recordsIn(gridFolder(path));
  const stored = progress ? [progress.change.to] : records.map(({ version }) => version);
  const last = stored.find(({ source }) => source !== undefined);
  const file = last === undefined ? loaded : await loadPlacedAfter(last.text, loaded);
  const reported = holdingsIn(records.flatMap(({ disks = {} }) => Object.entries(disks)));
  const kept = await findKeptVersion(file, {
    stored,
    edited: records.find(({ number }) => number === progress?.change.number)?.version,
    heard: [],
    reported,
    isAtHome: folder === undefined,
  });
  if (kept !== undefined) return await running(kept.version);
  return { loaded: file, boxes: grid.boxes, isChanged: false };
}

/** The boxes in the folder of a grid file that wait for a change to be agreed. */
export function boxesStandingBy(path: string): BoxId[] {
  return enteredIn(gridFolder(path))
    .flatMap(({ box, progress }) => progress?.stage === standingBy ? box : []);
}
