// A box's log messages about the versions of its grid.

import { join } from "@std/path";
import type { Displaced } from "../../agents/config_agent/displaced.ts";
import {
  type ChangeProgress,
  type GridVersion,
  isFinished,
  nameVersion,
  standingBy,
} from "../../core/grid/change.ts";
import type { BoxId } from "../../core/id.ts";
import { fileName as recordName } from "../../box/journal/grid_record.ts";
import type { Kept } from "./kept_version.ts";
import { relationOfFile, type StartingPoint } from "./starting_point.ts";
import type { GridClaim } from "./box_answer.ts";

/** @param own The box's grid file, if the box comes from that and not from an earlier stage. */
export function describeStage(progress: ChangeProgress, box: BoxId, own?: GridVersion): string {
  const { change: { number, from, to, stages }, stage } = progress;
  const version = `${nameVersion(number, to.fingerprint)} of the grid, from ${to.file}`;
  if (stage === standingBy) {
    return `stands by for ${version}, and runs no agent until that is agreed`;
  }
  if (!isFinished(progress)) {
    // As `ovid apply` counts them: the last one is to run the new grid.
    const step = `step ${stage + 1} of ${stages.length + 1}`;
    return `changes to ${version}; ${step}: ${stages[stage]?.words}`;
  }
  const runs = to.boxes.includes(box)
    ? `runs ${version}`
    : from.boxes.includes(box)
    ? `was removed in ${version}; it runs no agent, and can be stopped`
    : `is no part of ${version}, and runs no agent until a change adds it`;
  if (own === undefined || relationOfFile(own, progress) !== "older") return runs;
  if (own.fingerprint === to.source) return runs;
  return `${own.file} is older than the running grid: this box ${runs}`;
}

/** The log message of a starting box; undefined if its grid was never changed. */
export function describeStartingPoint(
  { runs, stored: { progress }, isLearned, waits, excludedBy }: StartingPoint,
  box: BoxId,
  own: GridVersion,
): string | undefined {
  const hasLeft = progress && isFinished(progress) && !progress.change.to.boxes.includes(box);
  // From an older file, it may just as well have been started by habit.
  const returns = waits && hasLeft &&
    (excludedBy === undefined || relationOfFile(own, progress) !== "older");
  if (runs === "nothing" || returns) {
    const why = excludedBy === undefined
      ? ""
      : `, since the grid that ${excludedBy} runs lacks this box`;
    return `stands by${why}: it runs no agent until a change of the grid adds it`;
  }
  if (progress === undefined) return undefined;
  if (runs === "edited file") {
    const { number, to } = progress.change;
    const version = nameVersion(number, to.fingerprint);
    return `runs ${own.file}, which was edited after ${version} of the grid`;
  }
  return describeStage(progress, box, own) +
    (isLearned ? "; it has learned that from the other boxes" : "");
}

/** `till on 10.0.0.1:5000`, for each entry. */
function describePlaces(displaced: readonly Displaced[]): string {
  return Array.from(
    Map.groupBy(displaced, ({ name }) => name),
    ([name, parts]) => `${name} on ${[...new Set(parts.map(({ box }) => box))].join(", ")}`,
  ).join(", and of ");
}

/** Why a box does not run its grid file, and what to do. */
export function describeKept({ version, displaced }: Kept, number: number, path: string): string {
  const [why, remedy] = displaced.length === 0
    ? ["no longer has this box", "To remove it"]
    : [`would leave the data of ${describePlaces(displaced)} behind`, "To move the data"];
  const { name, renamedTo } = displaced.find((each) => each.renamedTo !== undefined) ?? {};
  const advice = renamedTo === undefined
    ? `${remedy}, run ovid apply ${path}`
    : `Data go by name, so call ${renamedTo} ${name} again, and move it with ovid apply ${path}. ` +
      `To begin ${renamedTo} empty, apply the file as it is`;
  return `${path} has changed, and ${why}. ` +
    `So the grid goes on as ${nameVersion(number, version.fingerprint)}. ${advice}`;
}

/** The objection to a box that has data in other places. */
export function describeDispute(
  peer: BoxId,
  other: GridClaim,
  disputed: readonly Displaced[],
): string {
  const version = nameVersion(other.number, other.fingerprint);
  return `disagrees with ${peer}, whose ${version} has the data of ${describePlaces(disputed)}: ` +
    'both copies may acknowledge writes. Stop one of the two boxes, and read "Two copies" in docs/reference/recovery.md';
}

/** The objection of a box with the journal `folder` to a box of another grid. */
export function describeForeign(peer: BoxId, folder: string): string {
  return `ignores all mail from ${peer}: the data of that box belong to another grid. ` +
    "Check its address and its data folder. If the two grids are to become one, " +
    `stop the boxes of one, and delete their files such as ${join(folder, recordName)}`;
}
