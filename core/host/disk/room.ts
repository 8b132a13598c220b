// How much of its disk a box keeps free, and how it saves room when little is left. The amounts follow from what the box
// still has to write, and not from the size of the disk.

/**
 * - `low`: the box warns.
 * - `full`: it refuses new data. What is left is for deletes, pending work, flushes and snapshots.
 * - `exhausted`: it refuses deletes too, since reads would wait behind a record that cannot be written.
 *
 * @internal
 */
export type Room = "enough" | "low" | "full" | "exhausted";

export const refusesData = (room: Room): boolean => room === "full" || room === "exhausted";

/** The reason in each refusal. */
export const diskFullText = "the disk is full. Delete data, or free room on the disk";

const mebibyte = 1 << 20;

/** A box needs this much to start. */
export const exhaustedBytes = mebibyte / 4;

/** A disk, and what a box has on it. */
export interface DiskUsage {
  readonly freeBytes: number;
  /** The box's journals, snapshots and stores. */
  readonly dataBytes: number;
  /** What the next flushes and the next snapshot will write. */
  readonly owedBytes: number;
}

const clamp = (value: number, least: number, most: number): number =>
  Math.min(most, Math.max(least, value));

/** The free room below which a box refuses new data. */
export function keptBytesOf({ dataBytes, owedBytes }: DiskUsage): number {
  return owedBytes + clamp(dataBytes / 16, 4 * mebibyte, 256 * mebibyte);
}

/** It takes more room to leave a level than to enter it, so that the level does not change with each flush. */
export function roomOf(usage: DiskUsage, before: Room): Room {
  const { freeBytes, dataBytes } = usage;
  if (freeBytes < exhaustedBytes) return "exhausted";
  const keptBytes = keptBytesOf(usage);
  if (freeBytes < keptBytes * (refusesData(before) ? 1.25 : 1)) return "full";
  const lowBytes = 2 * keptBytes + dataBytes / 4;
  return freeBytes < lowBytes * (before === "enough" ? 1 : 1.25) ? "low" : "enough";
}

/** The free room that allows a flush of the usual size. */
const flushRoomBytes = 256 * mebibyte;

/** The `KeyedData.load` at which a flush is due. SQLite's log holds a whole flush, so a small disk needs small flushes. */
export const flushLoadFor = (freeBytes: number): number =>
  clamp(freeBytes / flushRoomBytes, 1 / 64, 1);

export const rowsFactorMax = 4;

/**
 * How many times the usual number of rows a flush may have. Scattered rows share more pages in a larger flush, but only
 * while their store has few pages. In a large store, such a flush would only take longer.
 */
export function rowsFactorFor(
  { freeBytes, storeBytes }: { readonly freeBytes: number; readonly storeBytes: number },
): number {
  return clamp(
    Math.min(freeBytes / flushRoomBytes, 2048 * mebibyte / storeBytes),
    1,
    rowsFactorMax,
  );
}

/** How long a journal may grow before a snapshot replaces it. */
export const compactBytesFor = (freeBytes: number): number =>
  Math.max(mebibyte / 8, freeBytes / 16);
