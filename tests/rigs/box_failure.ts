// A box that cannot build an agent still starts, and reports the error through `ended`. A rig that
// ignores this leaves its test waiting for a deadline, and then hides the cause.

import type { Box } from "../../box/box.ts";

/** Throws the error of a box that has failed, if there is one. The caller still closes the boxes. */
export async function throwIfFailed(...boxes: readonly Box[]): Promise<void> {
  // A failure during the start reaches `ended` within the same turn of the event loop.
  await new Promise((resolve) => setTimeout(resolve, 0));
  for (const box of boxes) {
    const end = await Promise.race([box.ended, undefined]);
    if (end?.why === "failed") throw end.error;
  }
}
