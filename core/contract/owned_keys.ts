// The keys under which a store has the rows that entities own. They share the table of the entities, so flushes, replicas,
// copies and backups carry them unchanged. OWNER and ID are sort keys (../data/sort_key.ts). After a common prefix:
//
//   OWNER                   the entity's head: see ../host/records/owned_head.ts
//   OWNER NAME LIFE ID      a row of the collection NAME
//   OWNER NAME LIFE#ID      the count of its rows from this id on: see ../host/collections/segments.ts
//   OWNER ?NAME             the ids that are left in an array that becomes NAME: see ../host/records/array_items.ts
//   !OWNER                  marks an entity that has rows to purge
//
// The record `[KEY,0,TEXT]` writes such a key, or deletes it with `null`. It runs none of the agent's code.
//
// An agent without rows may have an entity under any key, so the prefix alone proves nothing. A record tells by its length,
// a whole state by the value, and a store by `hasOwned`. No store has both kinds of keys with the prefix.

import { stringEnd } from "../data/json.ts";
import { sortKeyOf, valueOfSortKey } from "../data/sort_key.ts";

/**
 * The prefix of all owned keys. It is ASCII, since any other character would double the size of
 * each string.
 */
export const ownedPrefix = "\x7fr\x7f";

export const purgePrefix = `${ownedPrefix}!`;

/** The text that is stored under a key with {@linkcode purgePrefix}. */
export const purgeMark = "{}";

/** Whether a key is an owned one, in a store that has any. */
export const isOwnedKey = (key: string): boolean => key.startsWith(ownedPrefix);

/** Whether an entry of a whole state (`Entities`) is an owned key with its text. */
export const isOwnedEntry = (key: string, value: unknown): value is string =>
  typeof value === "string" && isOwnedKey(key);

/** Why an entity cannot have a key with the prefix. */
export const reservedKey =
  'a key cannot begin with U+007F, "r", U+007F, which Ovid keeps for its own keys in an agent with rows';

/** What to do about such an entity. */
export const reservedKeyAdvice = (key: string): string =>
  `it has the entity ${JSON.stringify(key).replaceAll("\x7f", "\\u007f")}, but ${reservedKey}. ` +
  "First let code without rows copy that entity to another key, and delete it";

/** The hidden collection with the latest changes of another: see ../host/collections/change_log.ts. */
export const logNameOf = (collection: string): string => `_${collection}`;

export const isLogName = (name: string): boolean => name.startsWith("_");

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

/** Whether an owned key goes to the shard that has the entities which `isMine` accepts. */
export const goesWith = (key: string, isMine: (owner: string) => boolean): boolean =>
  key === migratedKey || isMine(ownerOf(key));

/** A key and its new text, which is null for a deletion. */
export type OwnedChange = readonly [key: string, text: string | null];

const recordStart = `["${ownedPrefix}`;

const separator = ",0,";

export const isOwnedRecord = (record: string): boolean =>
  record.startsWith(recordStart) && record.startsWith(separator, stringEnd(record, 1) + 1);

export const formatOwnedRecord = ([key, text]: OwnedChange): string =>
  `[${JSON.stringify(key)}${separator}${text}]`;

export function parseOwnedRecord(record: string): OwnedChange {
  const end = stringEnd(record, 1) + 1;
  const text = record.slice(end + separator.length, -1);
  return [JSON.parse(record.slice(1, end)), text === "null" ? null : text];
}

/** How many elements the record of an owned key has. The record of an entity has fewer. */
export const ownedRecordLength = 3;

/** Applies a parsed record to a whole state. */
export function applyOwnedTo(whole: Map<string, unknown>, record: readonly unknown[]): undefined {
  const [key, , value] = record;
  if (value === null) whole.delete(String(key));
  else whole.set(String(key), JSON.stringify(value));
}
