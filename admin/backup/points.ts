// Finds the points of a continuous backup.

import { basename, join, resolve } from "@std/path";
import { exists } from "../../box/if_there.ts";
import { markerName } from "./checksums.ts";
import { gridError, hasCode } from "../error.ts";
import { foldersIn } from "../offline/journals.ts";
import { type Chain, isChainName, missingPiece, readPiece, startOf } from "./pieces.ts";
import type { Point } from "./target.ts";

/** The file that a running continuous backup locks. */
export const lockName = "lock";

/** The location of a point in a chain. */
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

/** @throws {OvidError} `restore.no_point` if the user has named a chain instead of its backup. */
export function refuseChain(folder: string): void {
  if (!isChainName(basename(resolve(folder)))) return;
  const why = "it is one chain of a continuous backup. Name the folder that contains it";
  throw gridError("restore.no_point", `Cannot use ${JSON.stringify(folder)}: ${why}`);
}

/** The points of these chains, oldest first. */
export function pointsOf(chains: readonly Chain[]): PointPlace[] {
  return chains.flatMap(pointsIn).sort((a, b) => a.time - b.time);
}

/** The points of a chain, in the order in which they were made. */
function pointsIn(chain: Chain): PointPlace[] {
  return [...chain.pieces.values()].flatMap(({ number, time }) =>
    time === undefined ? [] : { time, chain, number }
  );
}

/** The point that was made last. If the clock was set back, earlier points have later times. */
export function lastPointOf(chains: readonly Chain[]): PointPlace | undefined {
  let last: PointPlace | undefined;
  for (const chain of chains) {
    let previous = startOf(chain);
    for (const point of pointsIn(chain)) {
      const isSetBack = point.time < previous;
      // The first point of a chain may be older than the last points of the chain before it.
      if (last === undefined || isSetBack || point.time >= last.time) last = point;
      previous = point.time;
    }
  }
  return last;
}

/** The last point whose own piece is sound. */
export async function readLastPoint(chains: readonly Chain[]): Promise<Point | undefined> {
  for (const { chain, number } of chains.flatMap(pointsIn).reverse()) {
    try {
      return (await readPiece(chain, number)).point;
    } catch (error) {
      if (!hasCode(error, "backup.damaged")) throw error;
    }
  }
}

/**
 * The last point that is not later than `until`. Without that, the one that was made last.
 *
 * @throws {OvidError} `restore.no_point`, or `backup.damaged` if a missing piece may have been that point.
 */
export function findPoint(folder: string, chains: readonly Chain[], until = Infinity): PointPlace {
  const last = until === Infinity ? lastPointOf(chains) : undefined;
  if (last !== undefined) return last;
  const points = pointsOf(chains);
  const index = points.findLastIndex(({ time }) => time <= until);
  const found = points[index];
  const next = points[index + 1];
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

/** A point may serve for a later time until this many points have been missed, and for at least `gapMsMin`. */
const missedPointsMax = 3;
const gapMsMin = 60_000;

/**
 * Checks that the point at the time `found` is close enough to the time `until`.
 *
 * @throws {OvidError} `restore.no_point` if `until` is in the future, or the backup did not run then.
 */
export function requireNear(
  folder: string,
  chains: readonly Chain[],
  found: number,
  until: number,
): void {
  const text = (time: number) => new Date(time).toISOString();
  const refuse = (why: string) =>
    gridError("restore.no_point", `Cannot use the backup ${JSON.stringify(folder)}: ${why}`);
  const times = pointsOf(chains).map(({ time }) => time);
  const now = Date.now();
  // The clock of the backup's machine may be ahead of this one.
  if (until > Math.max(now, times.at(-1) ?? now)) {
    throw refuse(
      `${text(until)} is in the future, since it is ${text(now)} now. Check the time zone`,
    );
  }
  const earlier = times.filter((time) => time <= found).slice(-10);
  const gaps = [earlier, times].map(medianGapOf);
  if (until - found <= Math.max(gapMsMin, ...gaps.map((ms) => missedPointsMax * ms))) return;
  throw refuse(
    `it has no point near ${text(until)}. To accept the loss of all writes since ` +
      `the last point before that, name ${text(found)}`,
  );
}

/** The median interval between sorted times; 0 for fewer than two. */
function medianGapOf(times: readonly number[]): number {
  const gaps = times.slice(1).map((time, index) => time - (times[index] ?? time));
  return gaps.sort((a, b) => a - b)[(gaps.length - 1) >> 1] ?? 0;
}
