// What a box with an empty disk does next: wait, take part in its grid's birth, or rejoin a grid
// that runs. Real and simulated boxes gather the answers in their own ways, and decide here.
// docs/internals/decisions/birth.md has the safety argument.

import { wideHashOf } from "../core/data/wide_hash.ts";

/** The id of the disk that each box with data had when their grid was born. */
export type Roster = { readonly [box: string]: string };

/** A disk on which no agent has run. A box tells others only what it has stored of this. */
export type EmptyDisk = {
  /** Random. */
  readonly disk: string;
  readonly roster?: Roster;
};

/** What a box that runs a grid answers. */
export type RunningAnswer = {
  readonly gridId: string;
  /** Whether it can tell the box that asks what that has lost, or that the grid lacks it. */
  readonly knowsAsker: boolean;
};

/** A box with an empty disk, and what the others have answered. */
export interface EmptyBox {
  readonly box: string;
  readonly own: EmptyDisk;
  /** The boxes of its grid that keep data, itself included. */
  readonly dataBoxes: readonly string[];
  /** Whether somebody has said that the grid is new. */
  readonly isNew: boolean;
  /** The latest answer of each other box that has given one. An old answer does no harm. */
  readonly answers: ReadonlyMap<string, EmptyDisk | RunningAnswer>;
}

/** Why an empty box waits. */
export type BirthWait =
  /** These boxes have not answered, or have not stored the roster yet. */
  | { readonly type: "awaitBoxes"; readonly boxes: readonly string[] }
  /** All boxes are empty, and the grid is not said to be new. */
  | { readonly type: "awaitInit" }
  /** These boxes have stored another roster. */
  | { readonly type: "conflict"; readonly boxes: readonly string[] };

export type BirthStep =
  | BirthWait
  /** The box stores the roster durably, and asks again. */
  | { readonly type: "store"; readonly roster: Roster }
  /** The grid is born. The box runs it, and its replicas begin their groups. */
  | { readonly type: "begin"; readonly roster: Roster }
  /** The box runs the grid as one that has lost its disk. */
  | { readonly type: "rejoin" };

/** The id of the grid that is born with a roster. */
export const gridIdOf = (roster: Roster): string => wideHashOf(roster);

/** Whether a roster names exactly these boxes. Any other one was made for another grid file. */
export function isRosterOf(roster: Roster, dataBoxes: readonly string[]): boolean {
  return Object.keys(roster).length === dataBoxes.length && dataBoxes.every((box) => box in roster);
}

export function nextBirthStep(empty: EmptyBox): BirthStep {
  const { box, own: { disk, roster }, dataBoxes, answers } = empty;
  const running = [...answers.values()].filter((answer) => "gridId" in answer);
  if (roster?.[box] === disk) {
    const id = gridIdOf(roster);
    if (running.some(({ gridId }) => gridId === id)) return { type: "begin", roster };
  }
  if (running.some(({ knowsAsker }) => knowsAsker)) return { type: "rejoin" };
  const others = dataBoxes.filter((each) => each !== box);
  const silent = others.filter((each) => !answers.has(each));
  const disks = new Map(others.flatMap((each) => {
    const answer = answers.get(each);
    return answer !== undefined && "disk" in answer ? [[each, answer] as const] : [];
  }));
  if (disks.size + silent.length < others.length) {
    // A box with data runs, and a silent one may remember more than that one does.
    return silent.length > 0 ? { type: "awaitBoxes", boxes: silent } : { type: "rejoin" };
  }
  return roster === undefined
    ? findRoster(empty, disks, silent)
    : confirmRoster(empty, roster, disks);
}

/** The first phase: copies the roster of another box, or makes one of all the empty disks. */
function findRoster(
  { box, own, dataBoxes, isNew }: EmptyBox,
  disks: ReadonlyMap<string, EmptyDisk>,
  silent: readonly string[],
): BirthStep {
  const [stored] = [...disks.values()].flatMap(({ roster }) =>
    roster !== undefined && isRosterOf(roster, dataBoxes) ? [roster] : []
  );
  if (stored !== undefined) return { type: "store", roster: stored };
  if (silent.length > 0) return { type: "awaitBoxes", boxes: silent };
  if (!isNew) return { type: "awaitInit" };
  const ids = Array.from(disks, ([each, { disk }]) => [each, disk]);
  return { type: "store", roster: { ...Object.fromEntries(ids), [box]: own.disk } };
}

/** The second phase: waits until all boxes have stored the same roster. */
function confirmRoster(
  { box, own, dataBoxes }: EmptyBox,
  roster: Roster,
  disks: ReadonlyMap<string, EmptyDisk>,
): BirthStep {
  const others = dataBoxes.filter((each) => each !== box);
  const id = gridIdOf(roster);
  const { lacking = [], differing = [] } = Object.groupBy(others, (each) => {
    const theirs = disks.get(each)?.roster;
    return theirs === undefined ? "lacking" : gridIdOf(theirs) === id ? "same" : "differing";
  });
  if (differing.length > 0) return { type: "conflict", boxes: differing };
  if (lacking.length > 0) return { type: "awaitBoxes", boxes: lacking };
  // A disk that the roster does not name has replaced one that may have run, so it can only rejoin.
  return roster[box] === own.disk
    ? { type: "begin", roster }
    : { type: "awaitBoxes", boxes: others };
}
