// How a box deletes the data of an agent that a change of its grid has taken away. It appends a record, since a snapshot
// takes long, and is not always possible. The next snapshot frees the room.

import type { Append, DurableImage } from "../../messages/envelope.ts";
import type { AgentId } from "../../id.ts";
import { withStores } from "./image.ts";
import { ledgerField } from "./ledger.ts";

/** All that its agent has stored before it no longer counts. No agent can append a record that begins so. */
export const discardRecord = `{"${ledgerField}":["discarded"]}`;

export const discarding = (agents: Iterable<AgentId>): Append[] =>
  Array.from(agents, (agent) => ({ agent, record: discardRecord }));

/** What counts of an agent's snapshot and records. */
export function sinceDiscard(image: DurableImage): DurableImage {
  const at = image.records.lastIndexOf(discardRecord);
  return at < 0 ? image : { snapshot: undefined, records: image.records.slice(at + 1) };
}

/** Each agent's part of a snapshot, and its records since, in order. */
export function imagesOf(
  agents: ReadonlyMap<AgentId, NonNullable<DurableImage["snapshot"]>>,
  records: Iterable<Append>,
  stores?: DurableImage["stores"],
): Map<AgentId, DurableImage> {
  const images = new Map<AgentId, { snapshot?: DurableImage["snapshot"]; records: string[] }>();
  for (const [agent, snapshot] of agents) images.set(agent, { snapshot, records: [] });
  for (const { agent, record } of records) {
    const image = images.get(agent);
    if (record === discardRecord) images.delete(agent);
    else if (image === undefined) images.set(agent, { records: [record] });
    else image.records.push(record);
  }
  for (const image of images.values()) withStores(image, stores);
  return images;
}
