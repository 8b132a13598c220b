// Which version the boxes of a grid file will run, as far as their folders tell without opening a journal.

import { join } from "@std/path";
import { boxesOfChange, isFinished, standingBy } from "../../../core/change.ts";
import type { BoxId } from "../../../core/id.ts";
import { readEntered } from "../../journal/version.ts";
import { isOnThisMachine } from "../../tracing.ts";
import { dataFolder, gridFolder } from "../folders.ts";
import type { LoadedGrid } from "../load.ts";
import { Stages } from "./stages.ts";
import { latestOf, relationOfFile, testimoniesIn } from "./starting_point.ts";
import { versionOf } from "../versions.ts";

export interface RunningVersion {
  /** The version that the boxes run, or that a change is taking them to. */
  readonly loaded: LoadedGrid;
  /** The boxes that must run. Of those that the file lacks, only the ones on this machine. */
  readonly boxes: readonly BoxId[];
  /** Whether a change has been agreed, and the file has not been edited since. */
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
  const own = box && readEntered(join(folder ?? dataFolder(path, box), "journal"));
  const progress = latestOf([
    own ?? {},
    ...folder === undefined ? testimoniesIn(gridFolder(path)) : [],
  ]);
  if (progress === undefined || relationOfFile(versionOf(loaded), progress) === "edited") {
    return { loaded, boxes: grid.boxes, isChanged: false };
  }
  const { change } = progress;
  const all = isFinished(progress) ? change.to.boxes as BoxId[] : boxesOfChange(change);
  const boxes = all.filter((each) => grid.boxes.includes(each) || isOnThisMachine(each));
  const to = await new Stages(loaded).version(change.to);
  return { loaded: to, boxes, isChanged: true };
}

/** The boxes in the folder of a grid file that wait for a change to be agreed. */
export function boxesStandingBy(path: string): BoxId[] {
  return testimoniesIn(gridFolder(path))
    .flatMap(({ box, progress }) => progress?.stage === standingBy ? box : []);
}
