// The warning of an export to Kubernetes for shards with `copies`. Ovid spreads those over the hosts that the addresses
// name, but there the scheduler decides which boxes share a machine.

import type { Draft } from "../../core/config/draft.ts";

/** Undefined if every shard lives on all boxes of its agent. */
export function placementWarning({ agents }: Draft): string | undefined {
  const placed = [...agents.values()]
    .filter(({ boxes = [], shard }) => (shard?.copies ?? Infinity) < boxes.length);
  if (placed.length === 0) return undefined;
  const names = placed.map(({ id }) => id).join(", ");
  return "Kubernetes ignores the hosts in the grid's addresses, so a node with several pods may have most copies of a " +
    `shard of ${names}. To survive the loss of a node, give the cluster a node for each box`;
}
