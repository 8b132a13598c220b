// The version of the wire protocol, and the rule for which peers may link. Boxes, commands and
// clients work with their own release, the one before and the one after, and with no other.

import { fieldsOf } from "../core/data/record.ts";

/** The version that each hello carries in its field `ovid`. It rises by one with each release. */
export const wireVersion = 2;

/** The release that speaks the version before {@linkcode wireVersion}. */
export const previousRelease = "0.6.0";

/** How a peer's release is too far from this one. */
export type ReleaseGap = "older" | "newer";

/** What an operator must do about a box that is refused for its release. */
export const upgradeAdvice = "Stop the grid, and upgrade it as a whole";

/** Completes "it runs ...". */
export function describeGap(gap: ReleaseGap): string {
  return gap === "older"
    ? `an Ovid before ${previousRelease}`
    : "an Ovid that is two or more releases newer";
}

/** Judges a hello by its version alone. A hello without one is not from Ovid, and is accepted. */
export function gapOfVersion(hello: unknown, ours: number = wireVersion): ReleaseGap | undefined {
  const { ovid } = fieldsOf(hello);
  if (typeof ovid !== "number" || Math.abs(ovid - ours) <= 1) return undefined;
  return ovid < ours ? "older" : "newer";
}

// Version 1 is also that of all releases before 0.6.0, so the functions below tell their boxes by
// other fields. Their clients have no such field, and are served.

/** Judges the first hello of another box. Other programs that say version 1 have none of these fields. */
export function gapOfPeer(hello: unknown): ReleaseGap | undefined {
  const { ovid, version, remembersDisks, grid, changes, spans, fragments } = fieldsOf(hello);
  if (ovid !== 1 || remembersDisks === true) return gapOfVersion(hello);
  const hasGridFile = (grid ?? changes) !== undefined;
  const lacksFragments = spans === true && fragments !== true;
  return hasGridFile || lacksFragments || isOlderRelease(version) ? "older" : undefined;
}

/** Judges the hello with which a box has answered a client. */
export function gapOfWelcome(hello: unknown): ReleaseGap | undefined {
  const { ovid, version, beats, compacts, countsFailures, grid } = fieldsOf(hello);
  if (ovid !== 1) return gapOfVersion(hello);
  const lacksField = beats !== true || (compacts !== undefined && countsFailures !== true) ||
    (grid !== undefined && fieldsOf(grid).stored === undefined);
  return lacksField || isOlderRelease(version) ? "older" : undefined;
}

/** Only a box that the command `ovid` has started says its release. */
function isOlderRelease(version: unknown): boolean {
  return typeof version === "string" &&
    version.localeCompare(previousRelease, "en", { numeric: true }) < 0;
}
