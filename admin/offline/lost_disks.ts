// Finds the lost disks that a backup, or the folder of a stopped grid, knows of.

import { readGridRecord } from "../../box/journal/grid_record.ts";
import { nameAgents } from "../change/lost_data.ts";

/** A sentence for each loss that the box of one of these journals has recorded, and no operator has accepted. */
export function describeLostDisks(journals: readonly string[]): string[] {
  return journals.flatMap((journal) => readGridRecord(journal)?.disk?.loss ?? [])
    .map(({ agents }) => `the data of ${nameAgents(agents)} were lost with a disk`);
}
