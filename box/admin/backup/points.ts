// Finds the points of a continuous backup.

import { basename, join } from "@std/path";
import { exists } from "../../if_there.ts";
import { markerName } from "../checksums.ts";
import { gridError } from "../error.ts";
import { foldersIn } from "../journals.ts";
import { type Chain, isChainName, missingPiece } from "./pieces.ts";

/** The file that a running continuous backup locks. */
export const lockName = "lock";

/** Where a point is. */
export interface PointPlace {
  readonly time: number;
  readonly chain: Chain;
  /** The number of its last piece. */
  readonly number: number;
}

export function isContinuous(folder: string): boolean {
  return foldersIn(folder).some((path) => isChainName(basename(path))) ||
    [lockName, markerName].every((name) => exists(join(folder, name)));
}

/** The oldest first. */
export function pointsOf(chains: readonly Chain[]): PointPlace[] {
  return chains.flatMap((chain) =>
    [...chain.pieces.values()].flatMap(({ number, time }) =>
      time === undefined ? [] : { time, chain, number }
    )
  ).sort((a, b) => a.time - b.time);
}

/**
 * The last point that is not later than `until`.
 *
 * @throws {OvidError} `restore.no_point`, or `backup.damaged` if a missing piece may have been that point.
 */
export function findPoint(folder: string, chains: readonly Chain[], until = Infinity): PointPlace {
  const points = pointsOf(chains);
  const index = points.findLastIndex(({ time }) => time <= until);
  const [found, next] = [points[index], points[index + 1]];
  if (next !== undefined && found?.time !== until) {
    const { chain, number } = next;
    for (let each = number - 1; each > 0 && chain.pieces.get(each)?.time === undefined; each--) {
      if (!chain.pieces.has(each)) throw missingPiece(chain, each);
    }
  }
  if (found !== undefined) return found;
  const text = (time: number) => new Date(time).toISOString();
  const why = next === undefined
    ? "it has no point yet, since its first full copy is not finished"
    : `${text(until)} is before its first point, which is that of ${text(next.time)}`;
  throw gridError("restore.no_point", `Cannot use the backup ${JSON.stringify(folder)}: ${why}`);
}
