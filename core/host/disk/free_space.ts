// The thresholds for free disk space, and the smaller flushes and journals that a box uses when
// little is left. The thresholds depend on what the box still has to write, not on the size of the
// disk.

/**
 * The level of free space on a disk.
 *
 * - `low`: the box warns.
 * - `full`: the box refuses new data. The remaining space is for deletes, pending work, flushes and
 *   snapshots.
 * - `exhausted`: the box refuses deletes too, since reads would wait behind a record that cannot be
 *   written.
 *
 * @internal
 */
export type SpaceLevel = "enough" | "low" | "full" | "exhausted";

export const refusesData = (level: SpaceLevel): boolean =>
  level === "full" || level === "exhausted";

/** The error text for a request that is refused for lack of free space. */
export const diskFullText = "the disk is full. Delete data, or free room on the disk";

const mebibyte = 1 << 20;

/** The free space below which a disk is `exhausted`. A box needs this much to start. */
export const exhaustedBytes = mebibyte / 4;

/** A disk's free space, and how much space a box uses and is about to use. */
export interface DiskUsage {
  readonly freeBytes: number;
  /** The total size of the box's journals, snapshots and stores. */
  readonly dataBytes: number;
  /** How many bytes the next flushes and the next snapshot will write. */
  readonly owedBytes: number;
}

const clamp = (value: number, least: number, most: number): number =>
  Math.min(most, Math.max(least, value));

/** The free space below which a box refuses new data. */
export function reservedBytesOf({ dataBytes, owedBytes }: DiskUsage): number {
  return owedBytes + clamp(dataBytes / 16, 4 * mebibyte, 256 * mebibyte);
}

/**
 * The level of free space, with hysteresis: leaving `full` or `low` takes 25 % more free space than
 * the threshold for entering it, so that the level does not flap with each flush.
 */
export function spaceLevelOf(usage: DiskUsage, before: SpaceLevel): SpaceLevel {
  const { freeBytes, dataBytes } = usage;
  if (freeBytes < exhaustedBytes) return "exhausted";
  const reservedBytes = reservedBytesOf(usage);
  if (freeBytes < reservedBytes * (refusesData(before) ? 1.25 : 1)) return "full";
  const lowBytes = 2 * reservedBytes + dataBytes / 4;
  return freeBytes < lowBytes * (before === "enough" ? 1 : 1.25) ? "low" : "enough";
}

/** The free space that a flush of the usual size needs. */
const flushFreeBytes = 256 * mebibyte;

/**
 * The `KeyedData.load` at which a flush is due. SQLite's write-ahead log holds a whole flush, so
 * flushes must be small when free space is short.
 */
export const flushLoadFor = (freeBytes: number): number =>
  clamp(freeBytes / flushFreeBytes, 1 / 64, 1);

export const rowsFactorMax = 4;

/**
 * The factor by which a flush may exceed the usual number of rows. In a larger flush, more of the
 * scattered rows share a database page, but only while the store has few pages. In a large store,
 * such a flush would only take longer. Random updates of 100,000 orders write about half the bytes
 * this way, and run 1.4 times as fast, for up to 50 MB of memory.
 */
export function rowsFactorFor(
  { freeBytes, storeBytes }: { readonly freeBytes: number; readonly storeBytes: number },
): number {
  return clamp(
    Math.min(freeBytes / flushFreeBytes, 2048 * mebibyte / storeBytes),
    1,
    rowsFactorMax,
  );
}

/** How many bytes a journal may reach, given the free space, before a snapshot replaces it. */
export const compactBytesFor = (freeBytes: number): number =>
  Math.max(mebibyte / 8, freeBytes / 16);
