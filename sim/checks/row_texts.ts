// Copies the rows that entities own out of a running agent, for the rig and for invariants. A copy
// has the stored texts, so that code of a later version can decode the rows of an earlier one.

import type { AgentDefinition } from "../../core/contract/definition.ts";
import type { RowId } from "../../core/contract/rows.ts";
import type { AgentInstance } from "../../core/host/handlers/instance.ts";
import { ownedRowsIn, rowsWithItems } from "../../core/host/records/owned_rows.ts";
import type { AgentData } from "../../core/host/store/overlay.ts";
import { outsideHandlers } from "../../core/in_handlers.ts";
import { rowKeyOf } from "../../core/store.ts";
import { sharingCopy } from "./sharing_copy.ts";
import { unlessThrown } from "../../core/error.ts";
import { entityKeysIn } from "../../core/host/store/entity_cache.ts";
import { ArrayItems, arraysIn } from "../../core/host/records/array_items.ts";

/** The rows of one entity: by collection, and in the order of their ids. */
export type OwnTexts = ReadonlyMap<string, ReadonlyMap<RowId, string>>;

/** The rows of an agent or a shard, by the keys of their entities. */
export type RowTexts = ReadonlyMap<string, OwnTexts>;

export const noRowTexts: RowTexts = new Map();

type Holder = Pick<AgentInstance, "data" | "diskRows" | "definition">;

const mayHaveRows = ({ definition }: Holder, data: AgentData): boolean =>
  data.hasOwned || definition.derived?.migratedArrays !== undefined;

/** The latest copy of each agent's rows, which holds until the agent's next record. */
const copies = new WeakMap<AgentData, { readonly position: number; readonly texts: RowTexts }>();

/** All rows of an agent, also those that are not committed yet. Copies share their equal parts. */
export function rowTextsOf(instance: Holder | undefined): RowTexts {
  const data = instance?.data;
  if (!instance || !data || !mayHaveRows(instance, data)) return noRowTexts;
  const known = copies.get(data);
  if (known?.position === data.position) return known.texts;
  const texts = sharingCopy(read(instance, data), known?.texts);
  copies.set(data, { position: data.position, texts });
  return texts;
}

/** As {@linkcode rowTextsOf}, for one entity; undefined if it has no rows. */
export function ownTextsOf(instance: Holder | undefined, key: string): OwnTexts | undefined {
  if (!instance?.data || !mayHaveRows(instance, instance.data)) return undefined;
  return read(instance, instance.data, key).get(key);
}

function read(
  { diskRows, definition }: Holder,
  { rows, entities }: AgentData,
  key?: string,
): RowTexts {
  const source = {
    allKeys: (from: string, limit: number) => rows.keys("entity", from, limit),
    rowOf: (key: string) => rows.get("entity", rowKeyOf(key)),
  };
  const texts = new Map<string, Map<string, Map<RowId, string>>>();
  const rowsOf = (owner: string, collection: string) =>
    texts.getOrInsertComputed(owner, () => new Map()).getOrInsertComputed(
      collection,
      () => new Map(),
    );
  const reads = diskRows?.reads ?? 0;
  // Outside handlers, a damaged store shows its true rows.
  outsideHandlers(() => {
    const withItems = (owner: string) => {
      const state = unlessThrown(() => entities.peek(owner));
      // An empty collection tells `decodeRows` that no item of its array is left.
      for (const { collection } of arraysIn(definition, state)) rowsOf(owner, collection);
      return rowsWithItems(source, definition, owner, state);
    };
    const owners = () =>
      new Set(key === undefined ? [...entityKeysIn(entities), ...entities.unwrittenKeys] : [key]);
    const found = definition.derived?.migratedArrays === undefined
      ? ownedRowsIn(source, key)
      : owners().values().flatMap(withItems);
    for (const { owner, collection, id, text } of found) rowsOf(owner, collection).set(id, text());
  });
  // A host ends its step after many reads, so counting these would change the run.
  if (diskRows !== undefined) diskRows.reads = reads;
  return texts;
}

/** Says why an agent has no rows of this name; undefined if it has. */
export function validateCollection({ rows = {} }: AgentDefinition, name: string) {
  if (Object.hasOwn(rows, name)) return undefined;
  const known = Object.keys(rows).join(", ");
  const advice = known === "" ? "the agent declares no rows" : `expected one of ${known}`;
  return `Cannot read the rows ${JSON.stringify(name)}: ${advice}`;
}

/**
 * The rows of a collection, as the handlers of `definition` would read them.
 *
 * @param state The entity's state as `definition` converts it. While earlier code runs, only its array has the rows.
 */
export function decodeRows(
  definition: AgentDefinition,
  name: string,
  texts: OwnTexts | undefined,
  state?: unknown,
): { id: RowId; row: unknown }[] {
  const codec = definition.derived?.rowCodecs?.get(name);
  const array = arraysIn(definition, state).find(({ collection }) => collection === name);
  const items = array && new ArrayItems(array, state, undefined);
  const rows: Iterable<readonly [RowId, string]> = texts?.get(name) ??
    items?.ids().map((id) => [id, items.rowOf(id)] as const) ?? [];
  return Array.from(rows, ([id, text]) => ({ id, row: codec?.decode(text) }));
}
