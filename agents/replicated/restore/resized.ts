// The data of an agent on several boxes, for another number of them. The old replicas run here, in virtual time, until they
// agree on the state of the agent. Then the new ones do, and begin with that state. An agent with `keyedBy` takes
// the way of refounded.ts.

import type { DurableImage } from "../../../core/messages/envelope.ts";
import { assert } from "../../../core/error.ts";
import type { AgentEntry } from "../../../core/grid/grid.ts";
import type { AgentId } from "../../../core/id.ts";
import { replicaName, type ReplicaPart, replicaPartOf } from "../../../core/grid/parts.ts";
import { OfflineGroup, type OfflineOptions } from "../../group/offline.ts";
import { journalResult, oldPartLength } from "../protocol.ts";
import { newestFormat } from "../../../core/contract/stored_format.ts";

/**
 * The replicas that a group had, by one of them and the agents that have data. If it has got more boxes since it was
 * founded, a majority may consist mostly of later replicas.
 */
export function formerReplicas(
  one: ReplicaPart,
  withData: Iterable<AgentId>,
): { founders: AgentId[]; all: AgentId[] } {
  const nameAt = (index = -1) => replicaName({ ...one, index });
  const founders = Array.from({ length: one.founders }, (_, index) => nameAt(index));
  const present = [...withData].filter((id) => id === nameAt(replicaPartOf(id)?.index));
  return { founders, all: [...new Set([...founders, ...present])] };
}

/**
 * The data with which the replicas `next` begin, from those of `replicas`.
 *
 * @throws {Error} if the old replicas cannot agree, as when a majority of them has no data.
 */
export function resizedJournal(
  { next, ...options }: OfflineOptions & { readonly next: readonly AgentEntry[] },
): Map<AgentId, DurableImage> {
  const isKeyed = next.some(({ type }) => options.definitions.get(type)?.["~replicaOf"]);
  assert(!isKeyed, "the log has the whole state of the agent");
  const { snapshot } = journalResult.parse(new OfflineGroup(options).apply({ kind: "read" }));
  const replicas = next.map((entry) => ({
    ...entry,
    attrs: { ...entry.attrs, bootstrap: true },
  }));
  const group = new OfflineGroup({ ...options, replicas, images: new Map() });
  group.apply({ kind: "format", format: newestFormat });
  const { term } = journalResult.parse(group.apply({ kind: "take", attrs: {} }));
  const text = snapshot?.durable.join("") ?? "";
  const { version = 0 } = snapshot ?? {};
  for (let offset = 0; offset < text.length; offset += oldPartLength) {
    const part = text.slice(offset, offset + oldPartLength);
    group.apply({ kind: "adopt", term, offset, length: text.length, version, text: part });
  }
  return group.images();
}
