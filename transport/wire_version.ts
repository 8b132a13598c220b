// The version of the wire protocol, and the rule for which peers may link. Boxes, commands and
// clients work with their own release, the one before and the one after, and with no other.

import { fieldsOf } from "../core/data/record.ts";

/** The version that each hello carries in its field `ovid`. It rises by one with each release. */
export const wireVersion = 3;

/** The release that speaks the version before {@linkcode wireVersion}. */
export const previousRelease = "0.7.0";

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
