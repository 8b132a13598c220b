// Which version of its grid a folder of boxes has the data of: a backup, or the folder of a grid that is stopped.

import { basename, dirname } from "@std/path";
import { readConfigAgent } from "../../../agents/config_agent/on_box.ts";
import { latestOf } from "../../../agents/config_agent/starting.ts";
import {
  configAgentOn,
  isConfigAgent,
  isFinished,
  nameVersion,
  type Progress,
} from "../../../core/grid/change.ts";
import type { DurableImage } from "../../../core/messages/envelope.ts";
import type { Grid } from "../../../core/grid/grid.ts";
import type { AgentId, BoxId } from "../../../core/id.ts";
import { entryOfData, formerOf, groupOf } from "../../../core/grid/parts.ts";
import { isFolder } from "../../if_there.ts";
import { realFiles } from "../../journal/files.ts";
import type { GridRecord } from "../../journal/grid_record.ts";
import { readData } from "../../journal/recovery.ts";
import { readEntered } from "../../journal/version.ts";
import { gridError } from "../error.ts";
import { folderNames } from "../folders.ts";
import { journalsIn, recordsIn } from "../journals.ts";

/** The data of one box. */
export interface StoredBox {
  readonly journal: string;
  readonly images: ReadonlyMap<AgentId, DurableImage>;
}

/** The boxes that the grid no longer has are left out. */
export interface StoredVersion {
  /** The latest that any box knows of; undefined if the grid was never changed. */
  readonly progress: Progress | undefined;
  /** The boxes that have come that far. */
  readonly current: readonly StoredBox[];
  /** Those that were down meanwhile. They still have the data of agents that have gone since. */
  readonly behind: readonly StoredBox[];
}

function configAgentIn({ images }: StoredBox): { box?: BoxId; progress?: Progress | undefined } {
  const id = images.keys().find(isConfigAgent);
  const box = id?.slice(configAgentOn("").length) as BoxId | undefined;
  return id && box ? { box, progress: readConfigAgent(box, images.get(id)).progress } : {};
}

export function storedVersionOf(boxes: readonly StoredBox[]): StoredVersion {
  const read = boxes.map((each) => ({ each, ...configAgentIn(each) }));
  const progress = latestOf(read);
  if (progress === undefined || !isFinished(progress)) {
    return { progress, current: boxes, behind: [] };
  }
  const members = progress.change.to.boxes as readonly BoxId[];
  const hasCome = (own?: Progress) => own?.change.id === progress.change.id && isFinished(own);
  const found = { progress, current: [] as StoredBox[], behind: [] as StoredBox[] };
  for (const { each, box, progress: own } of read) {
    const name = basename(dirname(each.journal));
    const isMember = members.some((member) => member === box || folderNames(member).includes(name));
    // A backup has no such file, and is made only of boxes that have entered their stage.
    const isCurrent = hasCome(own) && hasCome(readEntered(each.journal)?.progress ?? own);
    if (isMember) found[isCurrent ? "current" : "behind"].push(each);
  }
  return found;
}

/** Leaves out what a change that began at the grid `from` has copied, as long as the original is there. */
export function atOldPlaces(boxes: readonly StoredBox[], from: Grid): StoredBox[] {
  const read = boxes.map((each) => {
    const { box } = configAgentIn(each);
    const isHere = (home?: BoxId) =>
      home !== undefined &&
      (home === box || folderNames(home).includes(basename(dirname(each.journal))));
    // An agent that closes on a single box becomes its own former part.
    const named = Array.from(each.images, ([id, image]) => {
      const name = groupOf(id) as AgentId;
      return [id === formerOf(name) && !from.agents.has(id) ? name : id, image] as const;
    });
    const isOld = (id: AgentId) =>
      isHere((from.agents.get(id) ?? from.agents.get(formerOf(id)))?.box);
    return { journal: each.journal, named, isOld };
  });
  const originals = new Set(
    read.flatMap(({ named, isOld }) => named.map(([id]) => id).filter(isOld).map(entryOfData)),
  );
  return read.map(({ journal, named, isOld }) => ({
    journal,
    images: new Map(named.filter(([id]) => isOld(id) || !originals.has(entryOfData(id)))),
  }));
}

/** What a change has made of the grid, for errors about data that do not fit a grid file. */
export function describeVersion(progress: Progress): string {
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
