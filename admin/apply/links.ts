// Whether a change can do with the links that its boxes can have. It only goes forward, so it must not begin if it would
// wait for a link that never comes.

import type { BoxId } from "../../core/id.ts";
import { type Need, unmetOf } from "./plan.ts";

/** A box, and one that it must dial and cannot. */
export type BrokenLink = readonly [from: BoxId, to: BoxId];

/**
 * The broken links that the change cannot do without. It can leave a box behind that it does not need, as it does one
 * that is down.
 */
export function neededOf(
  broken: readonly BrokenLink[],
  up: readonly BoxId[],
  needs: readonly Need[],
): readonly BrokenLink[] {
  const without = (box: BoxId) => up.filter((each) => each !== box);
  const countOf = (box: BoxId) => broken.filter((link) => link.includes(box)).length;
  const [worst] = up.filter((box) => countOf(box) > 0 && unmetOf(needs, without(box)) === undefined)
    .sort((a, b) => countOf(b) - countOf(a));
  if (worst === undefined) return broken;
  return neededOf(broken.filter((link) => !link.includes(worst)), without(worst), needs);
}
