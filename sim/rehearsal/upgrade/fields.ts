// The field check of `ovid check --data`, on the disks of simulated boxes.

import { FieldCheck, readOnlyLimits } from "../../../agents/field_check.ts";
import type { FieldReport } from "../../../core/schema/field_check/tally.ts";
import { agentsOf, byPresentNames } from "../../../core/grid/grid.ts";
import { MapStore } from "../../../core/host/rows/map_store.ts";
import type { BoxId } from "../../../core/id.ts";
import type { Stores } from "../../../core/store.ts";
import type { World } from "../../world/world.ts";
import type { Program } from "./mismatch.ts";

/**
 * What the code of `next` would do to the data on these boxes. It changes nothing.
 *
 * @throws {Error} if that code cannot read them.
 */
export function checkFields(
  world: World,
  boxes: readonly BoxId[],
  next: Program,
  acceptedLosses: readonly string[] = [],
): FieldReport[] {
  const check = new FieldCheck(next.grid, next.definitions);
  for (const box of boxes) {
    const disk = world.dataOn(box);
    const images = byPresentNames(disk.images(), next.grid);
    const stores: Stores = {
      create: (agent) => new MapStore(agent),
      open: (name) => disk.stores.open(name),
      view: (name) => disk.stores.view(name),
    };
    const storage = { stores, limits: readOnlyLimits };
    for (const entry of agentsOf(next.grid, box)) {
      const image = images.get(entry.id);
      if (image !== undefined) check.add(entry, { image, storage });
    }
  }
  return check.reports(acceptedLosses);
}
