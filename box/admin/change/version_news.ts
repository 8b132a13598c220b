// What the log of a box says about the versions of its grid.

import { type GridVersion, isFinished, type Progress, standingBy } from "../../../core/change.ts";
import type { BoxId } from "../../../core/id.ts";
import { relationOfFile, type StartingPoint } from "./starting_point.ts";

/** @param own The box's grid file, if the box comes from that and not from an earlier stage. */
export function describeStage(progress: Progress, box: BoxId, own?: GridVersion): string {
  const { change: { number, from, to, stages }, stage } = progress;
  const version = `version ${number} of the grid, from ${to.file}`;
  if (stage === standingBy) {
    return `stands by for ${version}, and runs no agent until that is agreed`;
  }
  if (!isFinished(progress)) {
    // As `ovid apply` counts them: the last one is to run the new grid.
    return `changes to ${version}; step ${stage + 1} of ${stages.length + 1}: ${
      stages[stage]?.words
    }`;
  }
  const runs = to.boxes.includes(box)
    ? `runs ${version}`
    : from.boxes.includes(box)
    ? `was removed in ${version}; it runs no agent, and can be stopped`
    : `is no part of ${version}, and runs no agent until a change adds it`;
  if (own === undefined || relationOfFile(own, progress) !== "older") return runs;
  return `${own.file} is older than the running grid: this box ${runs}`;
}

/** What a starting box says; undefined if its grid was never changed. */
export function describeStartingPoint(
  { runs, stored: { progress }, isLearned, waits, stranger }: StartingPoint,
  box: BoxId,
  own: GridVersion,
): string | undefined {
  const hasLeft = progress && isFinished(progress) && !progress.change.to.boxes.includes(box);
  // From an older file, it may just as well have been started by habit.
  const returns = waits && hasLeft &&
    (stranger === undefined || relationOfFile(own, progress) !== "older");
  if (runs === "nothing" || returns) {
    const why = stranger === undefined
      ? ""
      : `, since the grid that ${stranger} runs lacks this box`;
    return `stands by${why}: it runs no agent until a change of the grid adds it`;
  }
  if (progress === undefined) return undefined;
  if (runs === "edited file") {
    return `runs ${own.file}, which was edited after version ${progress.change.number} of the grid`;
  }
  return describeStage(progress, box, own) +
    (isLearned ? "; it has learned that from the other boxes" : "");
}
