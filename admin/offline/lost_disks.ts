// Finds the lost disks that a backup, or the folder of a stopped grid, knows of.

import { readGridRecord } from "../../box/journal/grid_record.ts";
import { nameAgents } from "../../core/grid/parts.ts";

/**
 * A sentence for each loss that the box of one of these journals has recorded, and no operator has accepted.
 *
 * @param matters Selects the agents and parts to report. Default: all.
 */
export function describeLostDisks(
  journals: readonly string[],
  matters: (id: string) => boolean = () => true,
): string[] {
  return journals.flatMap((journal) => readGridRecord(journal)?.disk?.loss ?? [])
    .map(({ agents }) => agents.filter(matters)).filter((agents) => agents.length > 0)
    .map((agents) => `the data of ${nameAgents(agents)} were lost with a disk`);
}
