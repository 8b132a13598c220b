// Counts the agents that the entries of a grid file expand to, without expanding them. A short file
// can stand for many millions.

import { fieldsOf } from "../data/record.ts";
import { isBetween } from "./field.ts";
import { gridLimits } from "./form.ts";

/** An executor, a replica and the replicas' client: see `replicate` in expand.ts. */
const partsOfCopy = 3;

/** The number of agents that these entries expand to. An entry may be invalid, or not be read yet. */
export function countParts(entries: Iterable<unknown>): number {
  const addresses = new Set<unknown>();
  let parts = 0;
  let replicated = 0;
  for (const entry of entries) {
    const { box, boxes, shard, count } = fieldsOf(entry);
    if (!Array.isArray(boxes)) {
      addresses.add(box);
      parts += upTo(count, gridLimits.countMax, 1);
      continue;
    }
    for (const each of boxes) addresses.add(each);
    const { into, copies } = fieldsOf(shard);
    parts += partsOfCopy * upTo(into, gridLimits.shardsMax, 1) *
      upTo(copies, boxes.length, boxes.length);
    replicated++;
  }
  // Each box has a proxy for each replicated agent.
  return parts + replicated * addresses.size;
}

/** An invalid number has an error of its own, and counts as the default. */
function upTo(value: unknown, max: number, otherwise: number): number {
  return isBetween(value, 1, max) ? value : otherwise;
}
