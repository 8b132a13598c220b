// Detects a data folder that was set back to an earlier copy of itself. Its replicas have forgotten
// promises that their groups rely on, and the folder cannot tell. So each box remembers how far the
// journals of its peers have been synced, and tells them when they link. A crash loses nothing that
// was synced, so it never looks like a set-back.

import { join } from "@std/path";
import { z } from "zod";
import { unlessThrown } from "../../core/error.ts";
import { jsonIfAny, readChecked, withHeader } from "./checked_file.ts";
import { replaceFileInBackground } from "./replace_file.ts";

const fileName = "progress";

/** How many starts a folder remembers. A peer that has missed more of them proves nothing. */
export const startsMax = 32;

const reachedSchema = z.object({
  /** The id of the folder's {@linkcode StartHistory}. */
  history: z.string(),
  /** The number and the name of the start during which the box got this far. */
  start: z.int(),
  name: z.string(),
  /** The sequence number of the journal's last synced group. */
  sequence: z.int(),
});

/** How far the journal of a box has been synced. */
export type Reached = z.infer<typeof reachedSchema>;

const historySchema = z.object({
  /** The history's random id. An empty or restored folder gets a new one. */
  id: z.string(),
  /** The latest starts, oldest first, each with the sequence number that it found on the disk. */
  starts: z.array(z.object({ number: z.int(), name: z.string(), found: z.int() })),
});

/** The starts of a box on one data folder. The last one is the running one. */
export type StartHistory = z.infer<typeof historySchema>;

const progressSchema = z.object({ own: historySchema, peers: z.record(z.string(), reachedSchema) });

/** The history of a folder, and what its box remembers of its peers. */
export type FolderProgress = z.infer<typeof progressSchema>;

/** Parses a `Reached` from another box; undefined if it is missing or invalid. */
export const readReached = (json: unknown): Reached | undefined =>
  reachedSchema.safeParse(json).data;

/**
 * The history with one more start, or a new one that begins with this start.
 *
 * @param name Random, since a folder that was set back uses the numbers of its starts again.
 * @param found The sequence number of the last group on the disk.
 */
export function afterStart(
  history: StartHistory | undefined,
  name: string,
  found: number,
): StartHistory {
  const { id, starts } = history ?? { id: name, starts: [] };
  const number = (starts.at(-1)?.number ?? 0) + 1;
  return { id, starts: [...starts, { number, name, found }].slice(-startsMax) };
}

/**
 * The history of a folder whose replicas have recovered from a set-back. It begins well after the start that a peer
 * remembers, since other peers may remember later ones. It keeps its id, so that the same copy is detected again.
 */
export function afterSetBack(
  { id, starts }: StartHistory,
  remembered: Reached,
  name: string,
  found: number,
): StartHistory {
  const number = Math.max(remembered.start, starts.at(-1)?.number ?? 0) + startsMax;
  return { id, starts: [{ number, name, found }] };
}

/**
 * The progress that a box may report to its peers once its history is on disk. Undefined until the running start has
 * synced a group, since the last group that it found may not have been synced.
 */
export function reachedIn({ id, starts }: StartHistory, sequence: number): Reached | undefined {
  const start = starts.at(-1);
  if (start === undefined || sequence <= start.found) return undefined;
  return { history: id, start: start.number, name: start.name, sequence };
}

/** Whether a folder lacks a start or a synced group that a peer remembers. */
export function isSetBack({ id, starts }: StartHistory, remembered: Reached): boolean {
  if (remembered.history !== id || remembered.start < (starts[0]?.number ?? 0)) return false;
  const index = starts.findIndex(({ name }) => name === remembered.name);
  return index < 0 || remembered.sequence > (starts[index + 1]?.found ?? Infinity);
}

/**
 * Reads the progress file in the journal `folder`; undefined if it has no readable one. The box
 * then begins a new history.
 */
export function readProgress(folder: string): FolderProgress | undefined {
  const body = unlessThrown(() => readChecked("progress", join(folder, fileName), "Delete it"));
  return progressSchema.safeParse(jsonIfAny(body ?? "")).data;
}

/** Replaces the file in the journal `folder`. Only one call may run at a time. */
export function writeProgress(folder: string, progress: FolderProgress): Promise<void> {
  const text = withHeader("progress", `${JSON.stringify(progress)}\n`);
  return replaceFileInBackground(join(folder, fileName), text);
}
