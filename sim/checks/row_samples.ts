// Lets list_checks.ts judge lists of rows. A sample has each row like an entity, under a key that
// sorts as a list does: by the row's entity, and then by its id.

import { type IndexedFields, indexFieldsOf } from "../../core/contract/index_fields.ts";
import { headKeyOf } from "../../core/contract/owned_keys.ts";
import type { RowId } from "../../core/contract/rows.ts";
import { searchTextOf } from "../../core/contract/search_text.ts";
import { sortKeyOf } from "../../core/data/sort_key.ts";
import type { AgentInstance } from "../../core/host/handlers/instance.ts";
import { placesOf } from "../world/workflow_runs.ts";
import type { World } from "../world/world.ts";
import { type IndexSample, unindexed } from "./list_checks.ts";
import { rowTextsOf } from "./row_texts.ts";
import type { LocatedAgent } from "./work_checks.ts";

export const sampleKeyOf = (key: string, id: RowId): string => headKeyOf(key) + sortKeyOf(id);

/** The index fields and the texts of the rows that an agent or a shard has in a collection. */
export function sampleRows(world: World, runner: LocatedAgent, collection: string): IndexSample {
  const { rowCodecs, rowIndexes } = runner.definition.derived ?? {};
  const indexed = rowIndexes?.get(collection);
  const fields = new Map<string, IndexedFields>();
  const texts = new Map<string, string>();
  for (const [key, own] of rowTextsOf(instanceOf(world, runner))) {
    for (const [id, text] of own.get(collection) ?? []) {
      const sampleKey = sampleKeyOf(key, id);
      try {
        const listed = { key, id, row: rowCodecs?.get(collection)?.decode(text) };
        fields.set(sampleKey, indexed ? indexFieldsOf(indexed, listed, key) : { key, id });
        texts.set(sampleKey, searchTextOf(indexed ?? {}, listed, key));
      } catch {
        fields.set(sampleKey, unindexed);
      }
    }
  }
  return { runner, fields, texts };
}

export function instanceOf(
  world: World,
  { host, agent, state }: LocatedAgent,
): AgentInstance | undefined {
  const all = host?.agents.map((id) => host.instanceOf(id)) ??
    placesOf(world.grid, agent).map(({ id }) => world.hostOf(id)?.instanceOf(id));
  return all.find((instance) => instance?.state === state);
}
