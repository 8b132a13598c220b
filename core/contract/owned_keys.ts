// The keys under which a store has the rows that entities own. They share the table of the entities, so flushes, replicas,
// copies and backups carry them unchanged. OWNER and ID are sort keys (../data/sort_key.ts). After a common prefix:
//
//   OWNER                   the entity's head: see ../host/records/owned_head.ts
//   OWNER NAME LIFE ID      a row of the collection NAME
//   OWNER NAME LIFE#ID      the count of its rows from this id on: see ../host/collections/segments.ts
//   OWNER ?NAME             the ids that are left in an array that becomes NAME: see ../host/records/array_items.ts
//   !OWNER                  marks an entity that has rows to purge
//
// The record `[KEY,TEXT]` writes such a key, and `[KEY]` deletes it. Neither runs any of the agent's code.

import { stringEnd } from "../data/json.ts";
import { sortKeyOf, valueOfSortKey } from "../data/sort_key.ts";

/** No key of an entity may begin with this. It is ASCII, since any other character would double the size of each string. */
export const ownedPrefix = "\x7fr\x7f";

export const purgePrefix = `${ownedPrefix}!`;

/** The text that is stored under a key with {@linkcode purgePrefix}. */
export const purgeMark = "{}";

export const isOwnedKey = (key: string): boolean => key.startsWith(ownedPrefix);

export const headKeyOf = (owner: string): string => ownedPrefix + sortKeyOf(owner);

export const purgeKeyOf = (owner: string): string => purgePrefix + sortKeyOf(owner);

/** The key that lists the ids that are left in an array, after the key of its entity's head. */
export const itemsKeyOf = (collection: string): string => `?${collection}`;

/** Names the arrays that no entity of a store has any more. It belongs to no entity, and is stored as it is. */
export const migratedKey = `${headKeyOf("")}?`;

/** The entity that a key of the table belongs to, and whose shard it goes to. */
export function ownerOf(key: string): string {
  if (!isOwnedKey(key)) return key;
  const start = (key.startsWith(purgePrefix) ? purgePrefix : ownedPrefix).length;
  return String(valueOfSortKey(key.slice(start, key.indexOf(" ") + 1)));
}

/** A key and its new text, which is null for a deletion. */
export type OwnedChange = readonly [key: string, text: string | null];

const recordStart = `["${ownedPrefix}`;

export const isOwnedRecord = (record: string): boolean => record.startsWith(recordStart);

export const formatOwnedRecord = ([key, text]: OwnedChange): string =>
  `[${JSON.stringify(key)}${text === null ? "" : `,${text}`}]`;

export function parseOwnedRecord(record: string): OwnedChange {
  const end = stringEnd(record, 1) + 1;
  return [JSON.parse(record.slice(1, end)), record[end] === "," ? record.slice(end + 1, -1) : null];
}
