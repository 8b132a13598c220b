// Which version of its grid a folder of boxes has the data of: a backup, or the folder of a grid that is stopped.

import { basename, dirname } from "@std/path";
import { readConfigAgent } from "../../agents/config_agent/on_box.ts";
import { latestOf } from "../../agents/config_agent/starting.ts";
import {
  type ChangeProgress,
  configAgentOn,
  isConfigAgent,
  isFinished,
  nameVersion,
} from "../../core/grid/change.ts";
import type { DurableImage } from "../../core/messages/envelope.ts";
import type { Grid } from "../../core/grid/grid.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import { formerOf } from "../../core/grid/parts.ts";
import { isFolder } from "../../box/if_there.ts";
import { realFiles } from "../../box/journal/files.ts";
import type { GridRecord } from "../../box/journal/grid_record.ts";
import { readData } from "../../box/journal/recovery.ts";
import { readEntered } from "../../box/journal/version.ts";
import { gridError } from "../error.ts";
import { folderNames } from "../folders.ts";
import { journalsIn, recordsIn } from "../offline/journals.ts";

/** The data of one box. */
export interface StoredBox {
  readonly journal: string;
  readonly images: ReadonlyMap<AgentId, DurableImage>;
}

/** The data of a box, and how far it has followed the changes of its grid. */
export interface BoxInChange extends StoredBox {
  /** The name of its folder. */
  readonly folder: string;
  /** The box's address; undefined if its config agent has stored nothing. */
  readonly address: string | undefined;
  readonly progress: ChangeProgress | undefined;
  /** Whether it has finished the latest change, and is in its grid. Any other box may have outdated data. */
  readonly isCurrent: boolean;
}

export interface StoredVersion {
  /** The latest progress that any box knows of; undefined if the grid was never changed. */
  readonly progress: ChangeProgress | undefined;
  readonly boxes: readonly BoxInChange[];
}

export function storedVersionOf(stored: readonly StoredBox[]): StoredVersion {
  const read = stored.map((box) => {
    const id = box.images.keys().find(isConfigAgent);
    const address = id?.slice(configAgentOn("").length);
    const progress = id && readConfigAgent(address as BoxId, box.images.get(id)).progress;
    return { ...box, folder: basename(dirname(box.journal)), address, progress };
  });
  const progress = latestOf(read);
  const hasCome = (own?: ChangeProgress) =>
    own !== undefined && own.change.id === progress?.change.id && isFinished(own);
  const boxes = read.map((box) => {
    if (progress === undefined) return { ...box, isCurrent: true };
    const isMember = progress.change.to.boxes.some((member) => isFolderOf(member, box));
    // A backup has no such file, and is made only of boxes that have entered their stage.
    const entered = readEntered(box.journal)?.progress ?? box.progress;
    return { ...box, isCurrent: isMember && hasCome(box.progress) && hasCome(entered) };
  });
  return { progress, boxes };
}

export function isFolderOf(
  box: string,
  { address, folder }: Pick<BoxInChange, "address" | "folder">,
): boolean {
  return box === address || folderNames(box as BoxId).includes(folder);
}

/** Whether a grid keeps the data under `id` on this box. */
export function isPlacedBy({ agents }: Grid, id: AgentId, box: BoxInChange): boolean {
  const entry = agents.get(id) ?? agents.get(formerOf(id));
  return entry !== undefined && isFolderOf(entry.box, box);
}

/** What a change has made of the grid, for errors about data that do not fit a grid file. */
export function describeVersion(progress: ChangeProgress): string {
  const { number, to } = progress.change;
  const version = `${nameVersion(number, to.fingerprint)} of the grid, from ${to.file}`;
  return isFinished(progress)
    ? `are those of ${version}`
    : `are in the middle of the change to ${version}`;
}

/**
 * The version that a backup, or the folder of a stopped grid, has the data of.
 *
 * @throws {OvidError} `restore.unfit` if it does not say.
 */
export async function storedGridIn(
  folder: string,
): Promise<Pick<GridRecord, "number" | "version">> {
  const [record] = recordsIn(folder);
  if (record !== undefined) return record;
  const boxes: StoredBox[] = [];
  for (const journal of journalsIn(folder).filter(isFolder)) {
    boxes.push({ journal, images: await readData(realFiles, journal) });
  }
  const { progress } = storedVersionOf(boxes);
  if (progress !== undefined) {
    const { number, from, to } = progress.change;
    return isFinished(progress) ? { number, version: to } : { number: number - 1, version: from };
  }
  const why = boxes.some(({ images }) => images.size > 0)
    ? "an older Ovid wrote it, which kept the grid only once that was changed"
    : "it has no folder of a box, expected a backup or a folder such as .ovid/grid";
  throw gridError("restore.unfit", `Cannot find a grid in ${JSON.stringify(folder)}: ${why}`);
}
