// Prepares a group of replicas to run without its boxes.

import type { OfflineOptions } from "../../agents/group/offline.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import type { AgentEntry } from "../../core/grid/grid.ts";
import { drawSeed } from "../seed.ts";

/** @param others Further parts of their agent, such as an executor with its attrs. */
export function offlineGroup(
  replicas: readonly AgentEntry[],
  others: Iterable<AgentEntry>,
  wholes: OfflineOptions["definitions"],
  images: OfflineOptions["images"],
): OfflineOptions {
  const agents = new Map([...others, ...replicas].map((entry) => [entry.id, entry]));
  const definitions = withParts(wholes, { file: "", agents, boxes: [], plugins: new Map() });
  return { replicas, definitions, images, wallNow: Date.now(), seed: drawSeed() };
}
