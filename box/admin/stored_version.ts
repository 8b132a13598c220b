// Which version of its grid a folder of boxes has the data of: a backup, or the folder of a grid that is stopped.

import { basename, dirname } from "@std/path";
import { readSteward } from "../../agents/steward/on_box.ts";
import { isFinished, isSteward, type Progress, stewardOn } from "../../core/change.ts";
import type { DurableImage } from "../../core/envelope.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import { readEntered } from "../journal/version.ts";
import { folderNames } from "./folders.ts";
import { latestOf } from "./standing.ts";

/** The data of one box. */
export interface StoredBox {
  readonly journal: string;
  readonly images: ReadonlyMap<AgentId, DurableImage>;
}

export interface StoredVersion<T> {
  /** The latest that any box knows of; undefined if the grid was never changed. */
  readonly progress: Progress | undefined;
  /** The boxes that have come that far. */
  readonly current: readonly T[];
  /** Those that were down meanwhile. They still have the data of agents that have gone since. */
  readonly behind: readonly T[];
  /** Those that the grid no longer has. */
  readonly removed: readonly T[];
}

function stewardIn({ images }: StoredBox): { box?: BoxId; progress?: Progress | undefined } {
  const id = images.keys().find(isSteward);
  const box = id?.slice(stewardOn("").length) as BoxId | undefined;
  return id && box ? { box, progress: readSteward(box, images.get(id)).progress } : {};
}

export function storedVersionOf<T extends StoredBox>(boxes: readonly T[]): StoredVersion<T> {
  const read = boxes.map((each) => ({ each, ...stewardIn(each) }));
  const progress = latestOf(read);
  if (progress === undefined || !isFinished(progress)) {
    return { progress, current: boxes, behind: [], removed: [] };
  }
  const members = progress.change.to.boxes as readonly BoxId[];
  const hasCome = (own?: Progress) => own?.change.id === progress.change.id && isFinished(own);
  const found = { progress, current: [] as T[], behind: [] as T[], removed: [] as T[] };
  for (const { each, box, progress: own } of read) {
    const name = basename(dirname(each.journal));
    const isMember = members.some((member) => member === box || folderNames(member).includes(name));
    // A backup has no such file, and is made only of boxes that have entered their stage.
    const isCurrent = hasCome(own) && hasCome(readEntered(each.journal)?.progress ?? own);
    found[isMember ? isCurrent ? "current" : "behind" : "removed"].push(each);
  }
  return found;
}

/** What a change has made of the grid, for errors about data that do not fit a grid file. */
export function describeVersion(progress: Progress): string {
  const { number, to } = progress.change;
  const version = `version ${number} of the grid, from ${to.file}`;
  return isFinished(progress)
    ? `are those of ${version}`
    : `are in the middle of the change to ${version}`;
}
