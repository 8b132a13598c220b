// Decides whether somebody has said that a grid is new, and holds back a box with an empty folder.

import { join } from "@std/path";
import type { RunningAnswer } from "../../agents/birth.ts";
import { replicasIn } from "../../agents/new_group.ts";
import { ifThere } from "../../box/if_there.ts";
import { readBirthRecord, writeBirthRecord } from "../../box/journal/birth_record.ts";
import { fileName as gridRecordName } from "../../box/journal/grid_record.ts";
import type { BoxLog } from "../../box/box_options.ts";
import { isHere } from "../../core/config/address.ts";
import type { BoxId } from "../../core/id.ts";
import { shellWord } from "../../core/text/wording.ts";
import type { OptionNamer } from "../../core/text/option_name.ts";
import { askBox, type BoxDialer } from "../change/ask_box.ts";
import { type BoxAnswer, isOfOwnGrid } from "../change/box_answer.ts";
import { gridError } from "../error.ts";
import { dataFolder, gridFolder } from "../folders.ts";
import type { LoadedGrid } from "../load.ts";
import { fingerprintOf } from "../../core/grid/change.ts";
import { mayHaveGoOvid } from "../../core/grid/goovid_types.ts";
import { dataBoxesOf, hasData, isEmptyFolder, needsBirth } from "./data_boxes.ts";
import { type Admission, awaitAdmission, type EmptyStartOptions } from "./empty_box.ts";
import { allowToBegin } from "./new_groups.ts";
import { hasStarted, homesOf, isVeryFirstStart, orphanAbove } from "./started_grids.ts";

const manual = '(see "Begin empty" in docs/reference/recovery.md)';

/** The options of a start that decide whether a grid counts as new. */
export interface Occasion {
  /** See `StartBoxOptions`. */
  readonly isNew?: boolean | undefined;
  /** Whether a developer runs the grid, and so deletes data as a matter of course. */
  readonly isDevelopment?: boolean | undefined;
  /** The data folder, if that is not the default one. */
  readonly dataFolder?: string | undefined;
}

/**
 * Whether a grid whose boxes are all empty may begin.
 *
 * @param homes Its default data folders.
 * @param addresses Where its boxes listen.
 */
export function isSaidToBeNew(
  { isNew, isDevelopment, dataFolder }: Occasion,
  homes: readonly string[],
  addresses: Iterable<string>,
): boolean {
  if (isNew === true || isDevelopment === true) return true;
  const isLoopback = [...addresses].every((address) => isHere(`tcp://${address}`));
  return dataFolder === undefined && isLoopback && isVeryFirstStart(homes);
}

/**
 * @param folders The data folders of the boxes that are to start as new.
 * @param home What the user would delete to begin empty.
 * @throws {OvidError} `folder.exists` if one has data.
 */
export async function requireEmpty(
  folders: readonly string[],
  home: string,
  nameOption: OptionNamer,
): Promise<void> {
  const isNew = nameOption("isNew");
  for (const folder of folders) {
    if (!await hasData(join(folder, "journal"))) continue;
    throw gridError(
      "folder.exists",
      `Cannot start with ${isNew}: ${folder} has data. Leave ${isNew} out, since it is only for a ` +
        `first start. ${howToBeginEmpty(home, nameOption)}`,
    );
  }
}

/**
 * Checks a grid whose boxes are all about to start in their default folders.
 *
 * @throws {OvidError} `start.needs_new` if all would wait, or `folder.exists` if it cannot be new.
 */
export async function requireStartable(
  loaded: LoadedGrid,
  occasion: Occasion,
  addresses: Iterable<string>,
): Promise<void> {
  const { path, grid, nameOption } = loaded;
  const folders = grid.boxes.map((box) => dataFolder(path, box));
  if (occasion.isNew) return await requireEmpty(folders, gridFolder(path), nameOption);
  const journals = folders.map((folder) => join(folder, "journal"));
  if (!needsBirth(loaded) || journals.some((each) => readBirthRecord(each)?.roster)) return;
  if ((await Promise.all(journals.map(isEmptyFolder))).includes(false)) return;
  if (isSaidToBeNew(occasion, homesOf(path), addresses)) return;
  const advice = adviceForEmpty(
    gridFolder(path),
    homesOf(path),
    `start with ${nameOption("isNew")}`,
  );
  throw gridError(
    "start.needs_new",
    `Cannot start grid ${JSON.stringify(path)}: it has no data. ${advice}`,
  );
}

/** @param home The folder with the data of a box, or of all boxes. */
export const howToBeginEmpty = (home: string, nameOption: OptionNamer): string =>
  `To begin empty, and lose all data, stop all boxes, delete ${home}, and start with ${
    nameOption("isNew")
  }`;

/**
 * What to do for an empty `folder` if the grid is not said to be new.
 *
 * @param act How to say so.
 */
export function adviceForEmpty(folder: string, homes: readonly string[], act: string): string {
  const orphan = orphanAbove(homes);
  const moved = orphan === undefined ? "" : ` The data in ${orphan} have lost their grid file.`;
  return `If the grid has run before, put its data back into ${folder}, as by mounting the disk, ` +
    `or restore a backup.${moved} To begin empty, ${act} ${manual}`;
}

/** A box that is about to start from a grid file. */
export interface FirstStart extends Occasion, Pick<EmptyStartOptions, "open" | "signal"> {
  readonly box: BoxId;
  /** Its data folder. */
  readonly folder: string;
  /** Where the boxes of its file listen. */
  readonly addresses: Iterable<string>;
  /** See `StartBoxOptions`. */
  readonly join?: boolean | undefined;
  readonly asker: BoxDialer;
  readonly log: BoxLog;
}

/**
 * Waits until a box may run. Resolves to "alone" if it begins empty without its peers, and to undefined if it has data,
 * needs none, or is to join a grid.
 *
 * @throws {OvidError} `start.failed` if it has lost its data, and no other box could help it rejoin.
 */
export async function admitBox(
  loaded: LoadedGrid,
  start: FirstStart,
): Promise<Admission | "alone" | undefined> {
  const { path, grid, nameOption } = loaded;
  const { box, asker } = start;
  const dataBoxes = dataBoxesOf(loaded);
  const folder = join(start.folder, "journal");
  if (start.join === true || !dataBoxes.includes(box) || !await isEmptyFolder(folder)) return;
  if (mayHaveGoOvid(grid)) return "alone";
  const homes = homesOf(path);
  const isNew = isSaidToBeNew(start, homes, start.addresses);
  if (start.join === false && isNew) return "alone";
  const givesUp = !isNew && grid.boxes.length === 1 && hasStarted(homes);
  const withFlag = `start with ${nameOption("isNew")}`;
  const act = givesUp ? withFlag : `run ovid init ${shellWord(path)} once, or ${withFlag}`;
  const question = { fingerprint: fingerprintOf(grid), boxes: grid.boxes };
  return await awaitAdmission({
    ...start,
    folder,
    boxes: grid.boxes,
    dataBoxes,
    isNew,
    givesUp,
    advice: adviceForEmpty(start.folder, homes, act),
    ask: (other, told) => askBox(other, asker, { ...question, told }),
    readRunning: (answer) => runningGridIn(answer, { grid, ...question }),
  });
}

/** Stores how the wait has ended in the journal `folder`, which is open now. */
export function recordAdmission(
  { grid, definitions }: Pick<LoadedGrid, "grid" | "definitions">,
  box: BoxId,
  folder: string,
  admission: Admission | "alone",
): void {
  const replicas = replicasIn(grid, definitions).filter((replica) => replica.box === box);
  if (admission === "alone") return allowToBegin(folder, replicas);
  const { record: { roster, ...record }, bornAs } = admission;
  // The small files of a folder that has lost its journal are those of another disk.
  ifThere(() => Deno.removeSync(join(folder, gridRecordName)));
  if (bornAs === undefined || roster === undefined) return writeBirthRecord(folder, record);
  const begins = { number: 0, replicas: replicas.map(({ id }) => id) };
  writeBirthRecord(folder, { disk: record.disk, roster, gridId: bornAs, begins });
}

/**
 * Interprets a running box's answer. A box without data runs at once, so it knows the asker only once the two have met.
 */
function runningGridIn(
  answer: BoxAnswer,
  file: Parameters<typeof isOfOwnGrid>[2],
): RunningAnswer | undefined {
  const { expects, progress, grid, gridId } = answer;
  if (expects === false) return { gridId: gridId ?? "", knowsAsker: true };
  if (gridId === undefined || !isOfOwnGrid(answer, undefined, file)) return undefined;
  const knowsAsker = progress !== undefined || grid?.yourDisk !== undefined ||
    grid?.hasMet === true;
  return { gridId, knowsAsker };
}
