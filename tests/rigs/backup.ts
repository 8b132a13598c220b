// A backup of simulated boxes, all at one instant.

import type { World } from "../../sim/world/world.ts";

/** Returns a function that crashes the boxes, and starts them again with the data of now. */
export function backUp(world: World, boxes: readonly string[]): () => void {
  const restores = boxes.map((box) => world.dataOn(box).backUp());
  return () => {
    for (const box of boxes) world.crash(box);
    // A restore takes longer than any message is under way.
    world.runFor(50);
    for (const restore of restores) restore();
    world.start();
  };
}
