// Finds the data of one agent in a folder of boxes. The names of its replicas say how it was placed, so the grid file
// may have other boxes, shards or another consensus by now.

import { parseGrid } from "../../../core/config/parse.ts";
import { newestFormat } from "../../../core/contract/stored_format.ts";
import { isFinished } from "../../../core/grid/change.ts";
import type { Grid } from "../../../core/grid/grid.ts";
import { agentOfGroup, replicaPartOf, shardIn, shardName } from "../../../core/grid/parts.ts";
import type { AgentId } from "../../../core/id.ts";
import type { DurableImage } from "../../../core/messages/envelope.ts";
import {
  decodeWriter,
  readWriters,
  type WriterVersion,
} from "../../../box/journal/manifest_file.ts";
import { newerAdvice } from "../../../box/journal/markers.ts";
import {
  type BoxInChange,
  describeVersion,
  isPlacedBy,
  type StoredBox,
  storedVersionOf,
} from "../../change/stored_version.ts";
import { readingAhead } from "../read_ahead.ts";
import type { DumpedAgent } from "./agent.ts";
import type { SpooledStores } from "./target.ts";

/** A single box, or a group. */
export interface DumpSource {
  /** The agent, or its shard. */
  readonly name: string;
  /** The data of the agent, or of each replica. Undefined for one that has stored nothing in its box's folder. */
  readonly images: ReadonlyMap<AgentId, DurableImage | undefined>;
}

/** The places that have an agent's data. It has both kinds after it got `boxes` beside its `box`. */
export interface Places {
  readonly single: DumpSource | undefined;
  /** The groups, in the order of the shards. */
  readonly groups: readonly DumpSource[];
}

/**
 * Finds the places of an agent's data.
 * @throws {Error} unless the boxes have one set of data, which this agent has written.
 */
export function placesOf(
  agent: DumpedAgent,
  stored: readonly StoredBox[],
  spooled?: SpooledStores,
): Places {
  const { entry: { id: name }, services } = agent;
  const { progress, boxes } = storedVersionOf(stored);
  if (progress !== undefined && !isFinished(progress)) {
    throw new Error(
      `the data ${describeVersion(progress)}. Start the boxes until that is finished`,
    );
  }
  // A box that has missed a change may still have the data of a place that the agent has left.
  const latest = progress &&
    parseGrid(progress.change.to.text, "", { services, isStored: true }).grid;
  const images = new Map<AgentId, DurableImage | undefined>();
  for (const box of boxes) {
    for (const [id, image] of imagesIn(box, agent, latest)) {
      if (image && images.get(id)) throw new Error(`two boxes have data of "${id}"`);
      images.set(id, image ? readingInBulk(image, box, spooled) : images.get(id));
    }
  }
  if (images.size === 0) throw new Error("no box has data of that agent");
  const byGroup = Map.groupBy(images, ([id]) => replicaPartOf(id)?.group);
  const single = byGroup.get(undefined);
  return {
    single: single && { name, images: new Map(single) },
    groups: allGroups(name, [...byGroup.keys()].filter((group) => group !== undefined))
      .map((group) => ({ name: group, images: new Map(byGroup.get(group)) })),
  };
}

/** Wraps an image so that its stores are read from their spools, or else in batches. */
function readingInBulk(
  image: DurableImage,
  { journal }: StoredBox,
  spooled?: SpooledStores,
): DurableImage {
  const { stores } = image;
  if (stores === undefined) return image;
  const view = (name: string) => spooled?.(journal, name) ?? readingAhead(stores.view(name));
  return { ...image, stores: { view } };
}

/** @param latest The grid after the last change. Without it, outdated data count too, and conflict with the others. */
function imagesIn(box: BoxInChange, agent: DumpedAgent, latest: Grid | undefined) {
  const { journal, images, isCurrent } = box;
  const { id: name } = agent.entry;
  const writers = new Map(Object.entries(readWriters(journal)));
  const ids = [...new Set([...images.keys(), ...writers.keys()])] as AgentId[];
  return ids.filter((id) => id === name || agentOfGroup(replicaPartOf(id)?.group ?? "") === name)
    .filter((id) => isCurrent || latest === undefined || isPlacedBy(latest, id, box))
    .flatMap((id) => {
      const written = writers.get(id);
      const image = images.get(id);
      const writer = written && decodeWriter(written);
      if (image === undefined && writer?.left) return [];
      if (image !== undefined && writer !== undefined) requireWriter(agent, id, writer);
      return [[id, image] as const];
    });
}

function requireWriter(
  { entry, definition }: DumpedAgent,
  id: AgentId,
  writer: WriterVersion,
): void {
  if ((writer.format ?? 0) > newestFormat) {
    throw new Error(
      `its data have format ${writer.format}, expected at most ${newestFormat}. ${newerAdvice}`,
    );
  }
  const type = id === entry.id ? writer.type : writer.of ?? definition.type;
  if (type !== definition.type) {
    throw new Error(
      `type "${type}" wrote its data, and the grid makes it type "${definition.type}"`,
    );
  }
  if (id === entry.id) requireVersion(definition.version, writer.version);
}

/** @throws {Error} if the agent's code is older than its data. */
export function requireVersion(own: number, written: number): void {
  if (written <= own) return;
  throw new Error(
    `version ${written} of its code wrote its data, and the grid has version ${own}. Use the newer code`,
  );
}

/** The groups that were found, and the shards that are missing among them. */
function allGroups(agent: string, found: readonly string[]): readonly string[] {
  const sharding = shardIn(found[0] ?? agent, agent);
  const all = sharding === undefined
    ? found.slice(0, 1)
    : Array.from({ length: sharding.into }, (_, shard) => shardName(agent, sharding, shard));
  const other = found.find((group) => !all.includes(group));
  if (other === undefined) return all;
  throw mixedVersions(found[0] ?? agent, other);
}

export function mixedVersions(one: string, other: string): Error {
  return new Error(
    `the boxes have data of both "${one}" and "${other}", which are from different versions of the grid`,
  );
}
