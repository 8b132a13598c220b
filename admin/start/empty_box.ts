// Keeps a box with an empty disk from running until its grid is born, or a running box knows it.
// agents/birth.ts decides; this file asks the other boxes, and stores what they are told.

import {
  type BirthWait,
  type EmptyDisk,
  gridIdOf,
  isRosterOf,
  nextBirthStep,
  type Roster,
  type RunningAnswer,
} from "../../agents/birth.ts";
import type { BoxLog } from "../../box/box_options.ts";
import {
  type BirthRecord,
  readBirthRecord,
  writeBirthRecord,
} from "../../box/journal/birth_record.ts";
import { readGridRecord } from "../../box/journal/grid_record.ts";
import type { BoxId } from "../../core/id.ts";
import { listenWhenFree } from "../../transport/listen.ts";
import { pause } from "../../transport/pause.ts";
import type { Transport } from "../../transport/transport.ts";
import type { BoxAnswer } from "../change/box_answer.ts";
import { sampleOf } from "../change/grid_poller.ts";
import { drawId } from "../change/known_grid.ts";
import { gridError } from "../error.ts";
import { isEmptyFolder } from "./data_boxes.ts";
import { type WaitingBox, WaitingPort } from "./waiting_port.ts";

/** The pause between two rounds of questions: at first, and once the box has waited for a while. */
const roundMs = { least: 40, most: 250 } as const;

/** How long a box waits before it logs that. Boxes that start together usually need less. */
const quietMs = 2000;

/** A box that is about to start with an empty disk. */
export interface EmptyStartOptions {
  readonly box: BoxId;
  /** The folder of its journal. */
  readonly folder: string;
  readonly boxes: readonly BoxId[];
  readonly dataBoxes: readonly BoxId[];
  /** Whether somebody has said that the grid is new. */
  readonly isNew: boolean;
  /** What an operator can do if the grid is not said to be new. */
  readonly advice: string;
  /** Whether the box ends rather than wait for `ovid init`. */
  readonly givesUp: boolean;
  readonly log: BoxLog;
  /** Aborts the wait, which then throws the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  readonly ask: (box: BoxId, told?: string) => Promise<BoxAnswer | undefined>;
  /** Interprets the answer of a running box; undefined if it does not count. */
  readonly readRunning: (answer: BoxAnswer) => RunningAnswer | undefined;
  /** Called before the box listens. Returns where, and adds to `opened` what is to close afterwards. */
  readonly open: (opened: AsyncDisposableStack) => readonly BoxPort[];
}

export interface BoxPort {
  readonly transport: Transport;
  readonly address: string;
}

/** How the wait of an empty box has ended. */
export interface Admission {
  /** What the box has stored meanwhile. */
  readonly record: BirthRecord;
  /** The id of the grid that the box was born with; undefined if it rejoins. */
  readonly bornAs: string | undefined;
  /** What the running boxes have said. */
  readonly answers: readonly BoxAnswer[];
}

/**
 * Resolves once the box may run; to undefined if its folder has got data, as by a mount.
 *
 * @throws {OvidError} `start.failed` if the box gives up.
 */
export async function awaitAdmission(options: EmptyStartOptions): Promise<Admission | undefined> {
  const { box, folder, givesUp, log, signal = new AbortController().signal } = options;
  const empty = new EmptyBox(options);
  let step = await empty.step();
  if ("record" in step) return step;
  await using opened = new AsyncDisposableStack();
  for (const { transport, address } of options.open(opened)) {
    const waits = () => log.info(`waits for ${address}: an old connection holds the port`);
    opened.use(new WaitingPort(await listenWhenFree(transport, address, signal, waits), empty));
  }
  const since = performance.now();
  for (let said = ""; !("record" in step); step = await empty.step()) {
    const isLate = performance.now() - since > quietMs;
    if (isLate && givesUp) {
      const why = `Cannot start box ${box}: it has run on this machine, but has no data now`;
      throw gridError("start.failed", `${why}. ${options.advice}`);
    }
    if (isLate && empty.reason() !== said) log.warn(said = empty.reason());
    await pause(isLate ? roundMs.most : roundMs.least, signal);
    signal.throwIfAborted();
    if (!await isEmptyFolder(folder)) return undefined;
  }
  return step;
}

class EmptyBox implements WaitingBox {
  readonly box: BoxId;
  readonly #options: EmptyStartOptions;
  /** The boxes that have asked this one, and where they listen. Its file may be too old to name them. */
  readonly #callers = new Map<BoxId, string | undefined>();
  #record: BirthRecord;
  #isStored = false;
  #wait: BirthWait = { type: "awaitInit" };
  #round = 0;

  constructor(options: EmptyStartOptions) {
    const { box, folder, dataBoxes } = options;
    this.box = box;
    this.#options = options;
    const stored = readBirthRecord(folder);
    // A folder that has lost its journal, and kept its small files, is another disk.
    const hasRun = stored?.gridId !== undefined || readGridRecord(folder) !== undefined;
    const { roster, ...rest } = stored === undefined || hasRun ? { disk: drawId() } : stored;
    this.#record = { ...rest, ...roster && isRosterOf(roster, dataBoxes) && { roster } };
  }

  disk(): EmptyDisk {
    if (!this.#isStored) this.#store(this.#record);
    const { disk, roster } = this.#record;
    return { disk, ...roster && { roster } };
  }

  reason(): string {
    const { isNew, advice } = this.#options;
    const wait = this.#wait;
    if (wait.type === "awaitInit") return `has no data, and waits. ${advice}`;
    const boxes = wait.boxes.join(", ");
    if (wait.type === "conflict") {
      return `cannot begin, since a disk was replaced during a first start with ${boxes}. ` +
        "Stop the boxes that wait, delete their data folders, and start them again";
    }
    return isNew || this.#record.roster !== undefined
      ? `waits for ${boxes}: a new grid begins once all its boxes with data run`
      : `has no data, and waits for ${boxes}. ${advice}`;
  }

  asked(by: BoxId, told: string | undefined): void {
    this.#callers.set(by, told);
  }

  offered(roster: Roster): void {
    const { disk, roster: own } = this.#record;
    const fits = isRosterOf(roster, this.#options.dataBoxes) && roster[this.box] === disk;
    if (own === undefined && fits) this.#store({ ...this.#record, roster });
  }

  /** Asks the other boxes once, and goes as far as their answers allow. */
  async step(): Promise<Admission | BirthWait> {
    const { box, dataBoxes, isNew, readRunning } = this.#options;
    const heard = await this.#askOthers();
    const answers = new Map(heard.flatMap((each) => {
      const answer = each.empty ?? readRunning(each);
      return answer === undefined ? [] : [[each.box, answer] as const];
    }));
    for (;;) {
      const step = nextBirthStep({ box, own: this.#record, dataBoxes, isNew, answers });
      if (step.type === "store") {
        this.#store({ ...this.#record, roster: step.roster });
      } else if (step.type === "begin" || step.type === "rejoin") {
        const bornAs = step.type === "begin" ? gridIdOf(step.roster) : undefined;
        return { record: this.#record, bornAs, answers: heard.filter(({ empty }) => !empty) };
      } else {
        return this.#wait = step;
      }
    }
  }

  async #askOthers(): Promise<BoxAnswer[]> {
    const { box, boxes, dataBoxes, ask } = this.#options;
    const callers = new Map(this.#callers);
    this.#callers.clear();
    const withoutData = sampleOf(boxes.filter((each) => !dataBoxes.includes(each)), this.#round++);
    const others = new Set([...dataBoxes, ...withoutData, ...callers.keys()]);
    others.delete(box);
    const answers = await Promise.all(Array.from(others, (each) => ask(each, callers.get(each))));
    return answers.filter((each) => each !== undefined);
  }

  #store(record: BirthRecord): void {
    writeBirthRecord(this.#options.folder, record);
    this.#record = record;
    this.#isStored = true;
  }
}
