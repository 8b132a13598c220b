// Lists the points of a continuous backup, and says which of them can be restored.

import { messageOf } from "../../core/error.ts";
import { isFolder } from "../../box/if_there.ts";
import { requireWhole } from "./checksums.ts";
import { gridError } from "../error.ts";
import { type OnProgress, sometimes } from "../progress.ts";
import { chainsIn, missingPiece, numbersUpTo, pathOf, pieceReader, readPiece } from "./pieces.ts";
import { isContinuous, pointsOf, refuseChain } from "./points.ts";

export interface ListedPoint {
  readonly time: Date;
  readonly chain: string;
  /** Whether the point is the first of its chain. */
  readonly isFull: boolean;
  /** The size of its pieces since the point before. */
  readonly bytes: number;
  readonly isRestorable: boolean;
  /** Whether it lacks rows that no box could read. */
  readonly isIncomplete: boolean;
}

export interface BackupListOptions {
  /** Whether each piece is read and checked. Otherwise only missing pieces are found. */
  readonly verifies?: boolean;
  readonly onProgress?: OnProgress;
}

/**
 * Lists the points in a folder, and its faults.
 * @throws {OvidError} `restore.no_point` if the folder is no continuous backup.
 */
export async function listPoints(
  folder: string,
  { verifies = false, onProgress }: BackupListOptions = {},
): Promise<{ points: ListedPoint[]; faults: string[] }> {
  if (!isContinuous(folder)) {
    refuseChain(folder);
    const why = isFolder(folder) ? "it is no continuous backup" : "there is no such folder";
    const cannot = `Cannot list the points of ${JSON.stringify(folder)}`;
    throw gridError("restore.no_point", `${cannot}: ${why}`);
  }
  await requireWhole(folder);
  const points: ListedPoint[] = [];
  const faults: string[] = [];
  const tell = sometimes(onProgress);
  for (const chain of chainsIn(folder)) {
    const last = pointsOf([chain]).reduce((most, { number }) => Math.max(most, number), 0);
    const end = await readPiece(chain, last).catch(() => undefined);
    const read = pieceReader(chain);
    let bytes = 0;
    let isFull = true;
    let isRestorable = true;
    for (const number of numbersUpTo(last, end?.point?.skipped ?? [])) {
      const piece = chain.pieces.get(number);
      try {
        if (verifies || number === last) await read(number);
        if (piece === undefined) throw missingPiece(chain, number);
        bytes += Deno.statSync(pathOf(chain, piece)).size;
      } catch (error) {
        faults.push(messageOf(error));
        isRestorable = false;
      }
      tell(() => `read ${number} of ${last} pieces of ${chain.name}`);
      if (piece?.time === undefined) continue;
      const { isIncomplete } = piece;
      const time = new Date(piece.time);
      points.push({ time, chain: chain.name, isFull, bytes, isRestorable, isIncomplete });
      [bytes, isFull] = [0, false];
    }
  }
  return { points: points.sort((a, b) => a.time.getTime() - b.time.getTime()), faults };
}
