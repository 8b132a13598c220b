// Decides what a starting box runs: its grid file, a version that the boxes have agreed on since, or nothing yet. It asks
// its own steward's data, the folders of the other boxes of this machine, and the boxes that run.

import { dirname, join } from "@std/path";
import { readSteward, relationOf } from "../../../agents/steward/on_box.ts";
import type { Stored } from "../../../agents/steward/protocol.ts";
import {
  boxesOfChange,
  type GridVersion,
  isFinished,
  type Progress,
  standingBy,
  stewardOn,
} from "../../../core/change.ts";
import type { Json } from "../../../core/data/data.ts";
import { fieldsOf } from "../../../core/data/record.ts";
import type { DurableImage } from "../../../core/envelope.ts";
import { byPresentNames, type Grid } from "../../../core/grid.ts";
import type { AgentId, BoxId } from "../../../core/id.ts";
import { ifThere, isFolder } from "../../if_there.ts";
import { Origin, readRestored } from "../../journal/origin.ts";
import { readEntered } from "../../journal/version.ts";
import { fileNameOf, gridFolder } from "../folders.ts";

/** What a starting box knows of the versions of its grid. */
export interface StartingPoint {
  /** It runs its file, the stage of `stored.progress`, or no agent. */
  readonly runs: "file" | "edited file" | "stage" | "nothing";
  /** The data of its steward. */
  readonly stored: Readonly<Stored>;
  /** Whether their progress comes from another box, and is not on the disk yet. */
  readonly isLearned: boolean;
  /** Whether it has been started to join a grid that lacks it. */
  readonly waits: boolean;
  /** A running box whose grid lacks this one. */
  readonly stranger?: BoxId | undefined;
}

/** What another box has said, as in its hello. */
export interface Testimony {
  readonly box: BoxId;
  readonly progress?: Progress | undefined;
  /** Whether its grid has the box that asks; undefined if that is not known. */
  readonly expects?: boolean | undefined;
  /** See ../../journal/origin.ts. */
  readonly restored?: string | undefined;
}

/** A box that is about to start. */
export interface Starting {
  readonly box: BoxId;
  readonly grid: Grid;
  readonly version: GridVersion;
  /** Its journal, and the data in it. */
  readonly folder: string;
  readonly images: ReadonlyMap<AgentId, DurableImage>;
  /** Whether its file gives it an agent that keeps data. */
  readonly keepsData: boolean;
  /** Whether the folders of other boxes lie beside its own. */
  readonly isAtHome: boolean;
  /** See `StartBoxOptions.join`. */
  readonly join: boolean | undefined;
  readonly ask: (boxes: readonly BoxId[], isChanged?: boolean) => Promise<Testimony[]>;
}

/** How a file relates to a change. The text counts too, since another release may expand the same file otherwise. */
export function relationOfFile({ text, fingerprint }: GridVersion, progress?: Progress) {
  const { from, to } = progress?.change ?? {};
  const same = [to, from].find((each) => each?.text === text);
  return relationOf(same?.fingerprint ?? fingerprint, progress);
}

export async function findStartingPoint(starting: Starting): Promise<StartingPoint> {
  const { box, grid, version, folder, images, isAtHome, join } = starting;
  const own = readSteward(box, images.get(stewardOn(box)));
  const known = own.progress === undefined ? [] : boxesOfChange(own.progress.change);
  const others = [...new Set([...grid.boxes, ...known])].filter((each) => each !== box);
  const heard = [
    ...isAtHome ? testimoniesIn(gridFolder(grid.file)) : [],
    ...shouldAsk(starting, others) ? await starting.ask(others) : [],
  ];
  const hasNoData = images.keys().every((id) => id === stewardOn(box));
  const news = newsIn(heard, { box, version, folder, progress: own.progress, hasNoData });
  const stored = news === undefined ? own : { ...own, progress: news };
  const { progress } = stored;
  const stranger = hasNoData ? heard.find(({ expects }) => expects === false)?.box : undefined;
  // A restore has put the box into a grid that begins at version 0.
  const waits = (join === true && readRestored(folder) === undefined) || stranger !== undefined;
  const found = { stored, isLearned: news !== undefined, waits, stranger };
  if (progress === undefined) return { ...found, runs: waits ? "nothing" : "file" };
  if (relationOfFile(version, progress) !== "edited") return { ...found, runs: "stage" };
  // A box that has left may be started from the file that is to bring it back.
  const hasLeft = !progress.change.to.boxes.includes(box);
  const isNamed = grid.boxes.includes(box);
  return { ...found, runs: (hasLeft && waits) || !isNamed ? "stage" : "edited file" };
}

/** A box that hears what others know. */
export interface Hearer extends Pick<Starting, "box" | "version" | "folder"> {
  readonly progress: Progress | undefined;
  readonly hasNoData: boolean;
}

/** The latest change that a box has missed. One that never was in the grid of the others takes none. */
export function newsIn(heard: readonly Testimony[], hearer: Hearer): Progress | undefined {
  const { box, version, folder, progress: own, hasNoData } = hearer;
  if (heard.every(({ progress }) => progress === undefined)) return undefined;
  const isAgreed = own !== undefined && own.stage !== standingBy;
  const origin = new Origin(folder, isAgreed || !hasNoData);
  const latest = latestOf(
    heard.filter(({ progress, restored }) => progress && origin.meet({ restored } as Json)),
  );
  if (latest === undefined || latest.change.number <= (isAgreed ? own.change.number : 0)) {
    return undefined;
  }
  const wasIn = isAgreed || boxesOfChange(latest.change).includes(box) ||
    descendsFrom(latest, version.fingerprint);
  return wasIn ? latest : undefined;
}

/** Whether a change begins at the version with this fingerprint, or at a later one. */
export function descendsFrom(
  { change: { from, earlier } }: Progress,
  fingerprint: string,
): boolean {
  return from.fingerprint === fingerprint || earlier.includes(fingerprint);
}

/** The types that GoOvid has. */
const goOvidType = /^(chat|dummy|kvs_(client|replica|tty)|paxos_(client|controller|replica))$/;

/** Whether some boxes of a grid may be GoOvid's. These know no clients, so they are not asked. */
export const mayHaveGoOvid = ({ agents }: Grid): boolean =>
  agents.values().every(({ type }) => goOvidType.test(type));

/** A box whose data fit a grid that was never changed starts at once. If it has missed a change, it hears of it later. */
function shouldAsk(
  { box, grid, images, keepsData, join }: Starting,
  others: readonly BoxId[],
): boolean {
  if (join === false || others.length === 0) return false;
  if (join || images.has(stewardOn(box))) return true;
  const fits = byPresentNames(images, grid).keys().every((id) => grid.agents.get(id)?.box === box);
  if (images.size > 0 && fits) return false;
  if (keepsData && !mayHaveGoOvid(grid)) return true;
  // Little is at stake, so it asks only if another grid file beside its own has run the other boxes.
  const home = gridFolder(grid.file);
  return foldersIn(dirname(home)).some((folder) =>
    folder !== home && others.some((other) => isFolder(`${folder}/${fileNameOf(other)}`))
  );
}

function foldersIn(path: string): string[] {
  const entries = ifThere(() => [...Deno.readDirSync(path)]) ?? [];
  return entries.filter(({ isDirectory }) => isDirectory).map(({ name }) => join(path, name));
}

/** The journals of all boxes in the folder of a grid. */
export const journalsIn = (folder: string): string[] =>
  foldersIn(folder).map((each) => join(each, "journal"));

/** What the boxes in the folder of a grid have entered. Those that have left may outlive the data of all others. */
export function testimoniesIn(folder: string): Testimony[] {
  return journalsIn(folder).flatMap((journal) => {
    const { box, progress } = readEntered(journal) ?? {};
    if (box === undefined || progress === undefined) return [];
    if (isFinished(progress) && !progress.change.to.boxes.includes(box)) return [];
    return { box: box as BoxId, progress, restored: readRestored(journal) ?? "" };
  });
}

/** The latest stage of an agreed change that any of them knows of. */
export function latestOf(
  testimonies: readonly Pick<Testimony, "progress">[],
): Progress | undefined {
  return testimonies.flatMap(({ progress }) =>
    progress && progress.stage !== standingBy ? progress : []
  )
    .sort((a, b) => b.change.number - a.change.number || b.stage - a.stage)[0];
}

/** Reads the hello of a box that was asked. */
export function testimonyOf(box: BoxId, hello: unknown): Testimony {
  const { progress, expects, restored } = fieldsOf(hello);
  return {
    box,
    progress: progress as Progress | undefined,
    expects: typeof expects === "boolean" ? expects : undefined,
    restored: typeof restored === "string" ? restored : undefined,
  };
}
