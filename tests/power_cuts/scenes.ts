// What the boxes are doing when a fault strikes. Each scene begins with a snapshot that refers to a
// store of 40 notes, just after a start.

import { basename } from "@std/path";
import { eventually } from "../eventually.ts";
import { type Fault, nameOf } from "./faults.ts";
import type { Neighbour } from "./neighbour.ts";
import type { RecordedBoxes } from "./recorded_boxes.ts";
import type { Call } from "./recording.ts";

export const keys: readonly string[] = Array.from({ length: 40 }, (_, index) => `note-${index}`);

/** The names of a store's files, as a place has them. */
export const storeNames = { main: "store-*-#.sqlite", log: "store-*-#.sqlite-wal" } as const;

/** What a scene can do beside running its boxes. */
export interface Stage {
  readonly boxes: RecordedBoxes;
  readonly neighbour: Neighbour | undefined;
  /** Writes the plans. The scene's places are the calls from here on. */
  arm(): void;
  /** Whether all faults of a box have struck; false if it has none. */
  hasStruck(owner: number): boolean;
}

export interface Scene {
  /** The faults that belong to the scene, and strike before any other. */
  readonly lead?: readonly Fault[];
  /** Whether the faults strike `ovid backup`, and not the boxes. */
  readonly strikesBackup?: boolean;
  play(stage: Stage): Promise<void>;
}

/** How many notes a flush needs to be paced, and how few to be written at once. */
const changedNotes = { paced: 30, unpaced: 4 };

/** Deletes more than a tenth of the notes too, or their flush would wait for a minute. */
function change({ boxes }: Stage, count: number): Promise<void> {
  return boxes.write(keys.slice(0, count), keys.slice(-6));
}

/** Waits until each box's log has had such calls, or all faults of the box have struck. */
function untilLog(
  { boxes, hasStruck }: Stage,
  from: number,
  isDone: (calls: readonly Call[]) => boolean,
): Promise<unknown> {
  return eventually(`the calls on the logs of stores since ${from}`, () => {
    const calls = boxes.recording.calls.slice(from).filter(({ path, error }) =>
      error === 0 && nameOf(path) === storeNames.log
    );
    return boxes.addresses.every((box, owner) => {
      const folder = `/${basename(boxes.folderOf(box))}/`;
      return hasStruck(owner) || isDone(calls.filter(({ path }) => path.includes(folder)));
    });
  });
}

const isBegun = (calls: readonly Call[]): boolean =>
  calls.some(({ operation }) => operation === "write");

/** The first sync is that of the log's header. */
const isCommitted = (calls: readonly Call[]): boolean =>
  calls.filter(({ operation }) => operation === "sync").length >= 2;

const isEmptied = (calls: readonly Call[]): boolean =>
  calls.some(({ operation, offset }) => ["truncate", "remove"].includes(operation) && offset === 0);

/** An idle flush and its checkpoint, unless a reader holds that back. */
async function flush(stage: Stage, count: number): Promise<void> {
  const from = stage.boxes.recording.now;
  stage.arm();
  await change(stage, count);
  await untilLog(stage, from, stage.neighbour === "reads" ? isCommitted : isEmptied);
}

export const scenes = {
  "a paced flush": { play: (stage) => flush(stage, changedNotes.paced) },
  "a small flush": { play: (stage) => flush(stage, changedNotes.unpaced) },
  "a start": {
    lead: [{ operation: "sync", name: storeNames.log, count: 2, error: "kill" }],
    play: (stage) => flush(stage, changedNotes.paced),
  },
  "a stop in a flush": {
    async play(stage) {
      await change(stage, changedNotes.paced);
      const from = stage.boxes.recording.now;
      stage.arm();
      await untilLog(stage, from, isBegun);
      await stage.boxes.restart();
    },
  },
  "a stop with a full log": {
    async play(stage) {
      const { boxes } = stage;
      const from = boxes.recording.now;
      await boxes.addNeighbours("reads");
      await change(stage, changedNotes.paced);
      await untilLog(stage, from, isCommitted);
      stage.arm();
      await boxes.removeNeighbours();
      await boxes.restart();
    },
  },
  "a compaction": {
    async play(stage) {
      await change(stage, changedNotes.paced);
      stage.arm();
      await Promise.all([stage.boxes.compact(), stage.boxes.write(keys.slice(0, 1))]);
    },
  },
  "a backup": {
    strikesBackup: true,
    async play(stage) {
      await change(stage, changedNotes.paced);
      stage.arm();
      await Promise.all([stage.boxes.backUp(), stage.boxes.write(keys.slice(0, 1))]);
    },
  },
} as const satisfies Record<string, Scene>;

export type SceneName = keyof typeof scenes;
