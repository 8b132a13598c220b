// Reads the rows of all entities from a store in the order of their keys, for a dump, a check or an upgrade.

import type { AgentDefinition } from "../../contract/definition.ts";
import {
  headKeyOf,
  isLogName,
  itemsKeyOf,
  ownedPrefix,
  ownerOf,
} from "../../contract/owned_keys.ts";
import type { RowId } from "../../contract/rows.ts";
import { sortKeyOf, valueOfSortKey } from "../../data/sort_key.ts";
import { keysIn, rowKeyOf, textOfRowKey } from "../../store.ts";
import { type Head, parseHead, parseOwnKey } from "./owned_head.ts";
import { hasKey } from "./intervals.ts";
import { ArrayItems, arraysIn } from "./array_items.ts";

/** Reads a store's table of entities, which also has the keys that they own. */
export interface OwnedSource {
  /** As `EntityCache.allKeys`. */
  allKeys(from: string, limit: number): string[];
  rowOf(key: string): string | undefined;
}

export interface OwnedRow {
  /** The key of its entity. */
  readonly owner: string;
  readonly collection: string;
  readonly id: RowId;
  /** @throws {Error} if the row is damaged. */
  text(): string;
}

/** Tells rows from the other keys that entities own, and from the rows that wait for their purge. */
export class OwnedRowFinder {
  readonly #source: OwnedSource;
  /** The head that was read last. An entity's rows follow one another, so each head is read once. */
  #head: { readonly key: string; readonly head: Head } | undefined;

  /** @param source No step may change it while the finder is in use. */
  constructor(source: OwnedSource) {
    this.#source = source;
  }

  /** @throws {Error} if the head of its entity is damaged. */
  rowAt(key: string): OwnedRow | undefined {
    const end = key.indexOf(" ") + 1;
    const headKey = key.slice(0, end);
    const own = key.slice(end);
    const parts = parseOwnKey(own);
    if (parts === undefined || parts.isSegment || isLogName(parts.name)) return undefined;
    const { name: collection, position } = parts;
    if (this.#head?.key !== headKey) {
      this.#head = { key: headKey, head: parseHead(this.#source.rowOf(headKey)) };
    }
    if (hasKey(this.#head.head.dead, own)) return undefined;
    const id = valueOfSortKey(position) as RowId;
    return { owner: ownerOf(key), collection, id, text: () => this.#source.rowOf(key) ?? "" };
  }
}

/** All rows that exist, or those of one entity. */
export function* ownedRowsIn(source: OwnedSource, owner?: string): Generator<OwnedRow, void> {
  const finder = new OwnedRowFinder(source);
  const prefix = rowKeyOf(owner === undefined ? ownedPrefix : headKeyOf(owner));
  const reader = { keys: (_: unknown, from: string, limit: number) => source.allKeys(from, limit) };
  for (const rowKey of keysIn(reader, "entity", prefix)) {
    // `allKeys` takes no bound, so it reads past the prefix.
    if (!rowKey.startsWith(prefix)) return;
    const row = finder.rowAt(textOfRowKey(rowKey));
    if (row !== undefined) yield row;
  }
}

/**
 * The rows of one entity as its handlers see them: with the items that are left in its arrays.
 *
 * @param state Undefined if it cannot be loaded.
 */
export function rowsWithItems(
  source: OwnedSource,
  definition: AgentDefinition,
  owner: string,
  state: unknown,
): Iterable<OwnedRow> {
  const arrays = arraysIn(definition, state);
  if (arrays.length === 0) return ownedRowsIn(source, owner);
  const rows = [...ownedRowsIn(source, owner)];
  for (const array of arrays) {
    const { collection } = array;
    const left = source.rowOf(headKeyOf(owner) + itemsKeyOf(collection));
    const items = new ArrayItems(array, state, left);
    for (const id of items.ids()) rows.push({ owner, collection, id, text: () => items.rowOf(id) });
  }
  return rows.map((row) => [`${row.collection} ${sortKeyOf(row.id)}`, row] as const)
    .sort(([a], [b]) => a < b ? -1 : 1).map(([, row]) => row);
}

export const describeRow = ({ owner, collection, id }: OwnedRow): string =>
  `row ${JSON.stringify(id)} of ${collection} of entity ${JSON.stringify(owner)}`;
