// Lost rows are the rows that the salvage of a damaged store could not recover. Each stays in its
// table, and reading it fails until an operator drops it. The `meta` table lists them as
// `lost TABLE KEY`.
//
// The generators here make the other rows and the metadata consistent with the loss, while no agent
// uses the store. They yield often, and return one transaction.

import { encodeData } from "../../data/data.ts";
import { readJson } from "../../data/json.ts";
import {
  keysIn,
  type RowChange,
  rowKeyOf,
  type StoreReader,
  type Table,
  textOfRowKey,
  valueUnlessLost,
} from "../../store.ts";
import type { DedupSession } from "../records/answer_table.ts";
import { isLostEntity } from "../records/entity_row.ts";
import { recountRows } from "../records/owned_repair.ts";
import type { Work } from "../records/ledger.ts";
import { sumKey } from "../rows/digests.ts";
import { changeRows, fieldsPrefix, indexPrefixOf, noFields } from "../index/index_rows.ts";
import { type Meta, metaKey } from "./meta.ts";
import {
  countersOf,
  entityOrderOf,
  entityWorkPrefix,
  failingPrefix,
  parseQueueKey,
  placeKeyOf,
  queueKeyOf,
  queueOf,
} from "../rows/queues.ts";
import { isOwnedKey, ownerOf } from "../../contract/owned_keys.ts";
import { placeOfRow } from "../records/owned_head.ts";

export const lostPrefix = "lost ";

export type LostRow = readonly [table: Table, key: string];

/** The key under which `meta` lists a lost row. */
export const lostKeyOf = ([table, key]: LostRow): string => `${lostPrefix}${table} ${key}`;

function listedIn(store: StoreReader): LostRow[] {
  return Array.from(keysIn(store, "meta", lostPrefix), (note): LostRow => {
    const space = note.indexOf(" ", lostPrefix.length);
    return [note.slice(lostPrefix.length, space) as Table, note.slice(space + 1)];
  });
}

/**
 * The listed rows that are still lost. Others were deleted or overwritten since, as when an
 * idempotency key expires or an alarm is set again.
 */
export const lostRowsIn = (store: StoreReader): LostRow[] =>
  listedIn(store).filter((row) => valueUnlessLost(store, ...row) === null);

/**
 * Like {@linkcode lostRowsIn}, but also accepts a replica's backup (box/store/copy.ts). There a
 * lost entity has a placeholder row, and other lost rows are absent.
 */
export function lossesIn(store: StoreReader): LostRow[] {
  const isReplica = store.get("meta", sumKey) !== undefined;
  if (!isReplica) return lostRowsIn(store);
  return listedIn(store).filter(([table, key]) =>
    table === "entity" ? isLostEntity(store.get(table, key)) : store.get(table, key) === undefined
  );
}

/** Whether a row can be made again from other rows. */
export const isDerived = (table: Table, key: string): boolean =>
  table === "queue" || table === "indexed" || (table === "meta" && key === sumKey);

/** Whether losing this row loses data that {@linkcode fitToLoss} cannot make up for. */
export const countsAsLoss = ([table, key]: LostRow): boolean =>
  !isDerived(table, key) && (table !== "session" || key.startsWith("peers "));

const isOwned = ([table, key]: LostRow): boolean => table === "entity" && isOwnedKey(key);

export function describeLost(row: LostRow): string {
  const [table, rowKey] = row;
  if (isOwned(row)) return `rows of entity ${ownerOf(textOfRowKey(rowKey))}`;
  const key = textOfRowKey(rowKey).slice(0, 1000);
  if (table === "entity" || table === "work") return `${table} ${key}`;
  const kind = table === "answer" ? "idempotency key" : "durable questions of";
  return `${kind} ${key.slice(key.indexOf(" ") + 1)}`;
}

/** Formats lost rows for an operator, as a sorted list without duplicates. */
export const listLost = (rows: readonly LostRow[]): string =>
  Array.from(new Set(rows.map(describeLost)), (name) => JSON.stringify(name)).sort().join(", ");

/**
 * Completes a salvage. Depending on which tables lost rows or were `emptied`, it schedules an index
 * rebuild, rebuilds the work queues, and closes sessions to earlier requests.
 */
export function* fitToLoss(
  store: StoreReader,
  meta: Meta,
  emptied: readonly Table[],
): Generator<void, RowChange[]> {
  const changes: RowChange[] = [];
  const lost = new Set([...emptied, ...lostRowsIn(store).map(([table]) => table)]);
  if (lost.has("indexed")) {
    meta = { ...meta, index: { fingerprint: 0, from: "" }, rowIndexes: undefined };
  }
  if (lost.has("work") || lost.has("queue")) {
    meta = { ...meta, queues: yield* rebuildQueues(store, changes) };
  }
  if (lost.has("session")) yield* closeSessions(store, meta, changes);
  return [...changes, ["meta", metaKey, encodeData(meta)]];
}

/** Deletes all lost rows, and the index rows and the pending work of lost entities. */
export function* dropLost(
  store: StoreReader,
  meta: Meta,
  lost: readonly LostRow[] = lostRowsIn(store),
): Generator<void, RowChange[]> {
  const changes: RowChange[] = [];
  const owners = new Set<string>();
  for (const note of keysIn(store, "meta", lostPrefix)) changes.push(["meta", note, null]);
  const owned = new Set(meta.hasOwned && lost.filter(isOwned));
  yield* dropOwned(store, changes, new Set(Array.from(owned, ([, key]) => key)));
  for (const [table, key] of lost.filter((row) => !owned.has(row))) {
    changes.push([table, key, null]);
    if (table !== "entity") continue;
    owners.add(textOfRowKey(key));
    dropIndexed(store, changes, key);
  }
  for (const [, key] of lost.filter(isOwned)) {
    const collection = placeOfRow(textOfRowKey(key))?.name;
    if (collection !== undefined) dropIndexed(store, changes, key, collection);
  }
  const queues = yield* rebuildQueues(store, changes, owners);
  const entities = meta.entities - owners.size;
  // Invalidate the bookmarks of any copy from or into this store, so that the copy restarts.
  if (meta.group === undefined) meta = { ...meta, drops: (meta.drops ?? 0) + 1, sources: {} };
  return [...changes, ["meta", metaKey, encodeData({ ...meta, entities, queues })]];
}

/** Takes an entity out of the index, or a row out of that of its collection. */
function dropIndexed(
  store: StoreReader,
  changes: RowChange[],
  rowKey: string,
  collection?: string,
): void {
  const prefix = indexPrefixOf(collection);
  const fields = store.get("indexed", prefix + fieldsPrefix + rowKey) ?? noFields;
  changeRows(
    rowKey,
    [fields, noFields],
    (key, value) => changes.push(["indexed", prefix + key, value]),
  );
}

/** Deletes the `lost` keys that entities own, and counts the remaining rows of those entities again. */
function* dropOwned(
  store: StoreReader,
  changes: RowChange[],
  lost: ReadonlySet<string>,
): Generator<void, void> {
  const texts = new Map<string, string | null>(Array.from(lost, (key) => [key, null]));
  for (const owner of new Set(Array.from(lost, (key) => ownerOf(textOfRowKey(key))))) {
    for (const [key, text] of yield* recountRows(store, owner, lost)) texts.set(key, text);
  }
  for (const [key, text] of texts) changes.push(["entity", key, text]);
}

/**
 * Deletes the pending work of the `dropped` entities, and makes the queues list exactly the
 * remaining readable work. Returns the size of each queue.
 */
function* rebuildQueues(
  store: StoreReader,
  changes: RowChange[],
  dropped: ReadonlySet<string | undefined> = new Set(),
): Generator<void, Map<string, number>> {
  const sizes = new Map<string, number>();
  const gone = new Set<string>();
  for (const key of keysIn(store, "work")) {
    yield;
    const id = textOfRowKey(key);
    const text = valueUnlessLost(store, "work", key);
    const work = text ? readJson(text) as Work : undefined;
    if (work === undefined || dropped.has(work.origin.entity)) {
      gone.add(key);
      if (work !== undefined) changes.push(["work", key, null]);
      continue;
    }
    for (const name of [queueOf(work), ...countersOf(work)]) {
      sizes.set(name, (sizes.get(name) ?? 0) + 1);
    }
    const order = entityOrderOf(work.origin.entity, id);
    const failing = work.error === undefined ? undefined : failingPrefix + order;
    for (
      const row of [queueKeyOf(id, work), placeKeyOf(id, work), entityWorkPrefix + order, failing]
    ) {
      if (row && store.get("queue", row) === undefined) changes.push(["queue", row, ""]);
    }
  }
  for (const row of keysIn(store, "queue")) {
    yield;
    const at = row.lastIndexOf("\x02");
    const key = at < 0 ? rowKeyOf(parseQueueKey(row).id) : row.slice(at + 1);
    if (gone.has(key)) changes.push(["queue", row, null]);
  }
  return sizes;
}

/**
 * Keeps execution at-most-once after rows of the dedup table were lost. A lost answer may belong to
 * any earlier request, so sessions now refuse each earlier request that they have no answer for, as
 * if it had expired. Durable questions from other agents (peers) have no timestamp to refuse them
 * by, so a peer's lost session stays marked as lost.
 */
function* closeSessions(
  store: StoreReader,
  meta: Meta,
  changes: RowChange[],
): Generator<void, void> {
  const latest = meta.ledger?.answers.sessions.latest ?? [0, 0, 0];
  const horizon = latest[2] = Math.max(...latest);
  const lacksAnswer = lostRowsIn(store).some(([table, key]) =>
    table === "session" && key[0] === "~"
  );
  for (const key of keysIn(store, "session")) {
    yield;
    const text = valueUnlessLost(store, "session", key);
    const isPeer = key.startsWith("peers ");
    if (text === null && !isPeer) {
      changes.push(["session", key, null], ["meta", lostKeyOf(["session", key]), null]);
    } else if (text && lacksAnswer && key[0] !== "~") {
      const session = readJson(text) as DedupSession;
      const closed = isPeer ? { floor: Math.max(session.floor, session.highest) } : { horizon };
      changes.push(["session", key, JSON.stringify({ ...session, ...closed })]);
    }
  }
}
