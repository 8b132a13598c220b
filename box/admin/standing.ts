// Decides what a starting box runs: its grid file, a version that the boxes have agreed on since, or nothing yet. It asks
// its own steward's data, the folders of the other boxes of this machine, and the boxes that run.

import { dirname, join } from "@std/path";
import { readSteward, standingOf } from "../../agents/steward/on_box.ts";
import type { Stored } from "../../agents/steward/protocol.ts";
import {
  boxesOfChange,
  type GridVersion,
  isFinished,
  type Progress,
  standingBy,
  stewardOn,
} from "../../core/change.ts";
import type { Json } from "../../core/data/data.ts";
import { fieldsOf } from "../../core/data/record.ts";
import type { DurableImage } from "../../core/envelope.ts";
import type { Grid } from "../../core/grid.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import { ifThere, isFolder } from "../if_there.ts";
import { Origin, readRestored } from "../journal/origin.ts";
import { readEntered } from "../journal/version.ts";
import { fileNameOf, gridFolder } from "./folders.ts";

/** What a starting box knows of the versions of its grid. */
export interface Standing {
  /** It runs its file, the stage of `stored.progress`, or no agent. */
  readonly runs: "file" | "edited file" | "stage" | "nothing";
  /** The data of its steward. */
  readonly stored: Readonly<Stored>;
  /** Whether their progress comes from another box, and is not on the disk yet. */
  readonly isLearned: boolean;
  /** A running box whose grid lacks this one. */
  readonly stranger?: BoxId | undefined;
}

/** What another box has said, as in its hello. */
export interface Testimony {
  readonly box: BoxId;
  readonly progress?: Progress | undefined;
  /** Whether its grid has the box that asks; undefined if that is not known. */
  readonly expects?: boolean | undefined;
  /** See ../journal/origin.ts. */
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
  /** Whether the folders of other boxes lie beside its own. */
  readonly isAtHome: boolean;
  /** See `StartBoxOptions.join`. */
  readonly join: boolean | undefined;
  readonly ask: (boxes: readonly BoxId[]) => Promise<Testimony[]>;
}

/** How a file relates to a change. The text counts too, since another release may expand the same file otherwise. */
export function standingOfFile({ text, fingerprint }: GridVersion, progress?: Progress) {
  const { from, to } = progress?.change ?? {};
  const same = [to, from].find((each) => each?.text === text);
  return standingOf(same?.fingerprint ?? fingerprint, progress);
}

export async function findStanding(starting: Starting): Promise<Standing> {
  const { box, grid, version, folder, images, isAtHome, join } = starting;
  const own = readSteward(box, images.get(stewardOn(box)));
  const known = own.progress === undefined ? [] : boxesOfChange(own.progress.change);
  const others = [...new Set([...grid.boxes, ...known])].filter((each) => each !== box);
  const heard = [
    ...isAtHome ? testimoniesIn(gridFolder(grid.file)) : [],
    ...shouldAsk(starting, others) ? await starting.ask(others) : [],
  ];
  const isAgreed = own.progress !== undefined && own.progress.stage !== standingBy;
  const origin = new Origin(folder, isAgreed);
  const latest = latestOf(
    heard.filter(({ progress, restored }) => progress && origin.meet({ restored } as Json)),
  );
  const isLearned = latest !== undefined &&
    latest.change.number > (isAgreed ? own.progress.change.number : 0) &&
    (isAgreed || boxesOfChange(latest.change).includes(box) ||
      (isFinished(latest) && standingOfFile(version, latest) === "older"));
  const stored = isLearned ? { ...own, progress: latest } : own;
  const { progress } = stored;
  const hasNoData = images.keys().every((id) => id === stewardOn(box));
  const stranger = hasNoData ? heard.find(({ expects }) => expects === false)?.box : undefined;
  const waits = join === true || stranger !== undefined;
  const found = { stored, isLearned, stranger };
  if (progress === undefined) return { ...found, runs: waits ? "nothing" : "file" };
  if (standingOfFile(version, progress) !== "edited") return { ...found, runs: "stage" };
  // A box that has left may be started from the file that is to bring it back.
  const hasLeft = !progress.change.to.boxes.includes(box);
  const isNamed = grid.boxes.includes(box);
  return { ...found, runs: (hasLeft && waits) || !isNamed ? "stage" : "edited file" };
}

/** The types that GoOvid has. Its boxes know no clients, so they are not asked. */
const goOvidType = /^(chat|dummy|kvs_(client|replica|tty)|paxos_(client|controller|replica))$/;

/** A box with data of a grid that was never changed starts at once. If it has missed a change, its links tell it so. */
function shouldAsk({ box, grid, images, join }: Starting, others: readonly BoxId[]): boolean {
  if (join === false || others.length === 0) return false;
  if (images.size > 0) return images.has(stewardOn(box));
  if (join || grid.agents.values().some(({ type }) => !goOvidType.test(type))) return true;
  // Unless another grid file beside this one has run them.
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
