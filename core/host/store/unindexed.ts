// What the index keeps of an unindexed entity: one that the code cannot load, or for which `index` fails.
//
// Such an entity keeps its last known fields. Those no longer count if it has changed since it was indexed, or has come from
// another store, and the code that could compute them is gone. Its unique values must stay taken all the same. So the index
// has the words of its data instead, and ../inspect/holders.ts refuses any value that could be made of them.

import type { AgentDefinition } from "../../contract/definition.ts";
import { indexLimits } from "../../contract/index_fields.ts";
import { readJson } from "../../data/json.ts";
import { anyField } from "../../definitions/index_code.ts";
import { parseRow } from "../records/entity_row.ts";
import { isLedgerRecord } from "../records/ledger.ts";
import { formatFields, noFields, parseFields } from "./index_rows.ts";

/** Stands for any word. Each entity with words has this one too. */
export const anyWord = "";

interface UnindexedEntity {
  readonly key: string;
  /** The entity's `fields` row; undefined if its state has changed since that was made. */
  readonly former: string | undefined;
  /** The fields that the present code may compute differently than the code that made `former`. */
  readonly stale: readonly string[];
  /** The entity's state, or else its {@linkcode storedValues}. */
  readValues(): unknown;
}

/** The `fields` row of an unindexed entity. */
export function formatUnindexed(
  { sortable, unique = [] }: AgentDefinition,
  { key, former = noFields, stale, readValues }: UnindexedEntity,
): string {
  const { fields, unindexed } = parseFields(former);
  const unknown = Object.keys(fields).length === 0
    ? [anyField]
    : [...new Set([...unindexed?.unknown ?? [], ...stale])];
  const needsWords = unique.some((field) =>
    !Object.hasOwn(fields, field) && (unknown.includes(anyField) || unknown.includes(field))
  );
  const most = Math.min(indexLimits.elements, indexLimits.keysLength / key.length);
  const words = needsWords ? [...wordsIn(readValues(), most)] : [];
  if (words.length > 0) words.push(anyWord);
  return formatFields(fields, sortable, { unknown, words });
}

/** The state in an entity's row, and its records, newest first. Reading these runs none of the agent's code. */
export function storedValues(row: string | undefined, later: readonly string[]): unknown[] {
  const { state, records = [] } = row === undefined ? {} : parseRow(row);
  const own = [...records, ...later].filter((record) => !isLedgerRecord(record));
  return [state, ...own.reverse().map(readJson)];
}

/** The runs of letters and digits in a value, without case and accents. */
export function wordsOf(value: unknown): string[] {
  const folded = String(value).normalize("NFKD").replace(/\p{M}/gu, "").toLowerCase();
  return folded.match(/[\p{L}\p{N}]+/gu) ?? [];
}

/**
 * The words of all keys and values in some data. Each text also counts as one word, as a phone number does without its spaces.
 *
 * @param most How many are wanted. Those of the outermost values come first.
 */
export function wordsIn(data: unknown, most = Infinity): Set<string> {
  const found = new Set<string>();
  const parts = new Set([data]);
  for (const part of parts) {
    if (found.size >= most) break;
    if (part === undefined || part === null) continue;
    if (typeof part === "object") {
      for (const each of childrenOf(part)) parts.add(each);
    } else if (String(part).length <= indexLimits.length) {
      const words = wordsOf(part);
      for (const word of words) found.add(word);
      if (words.length > 1) found.add(words.join(""));
    }
  }
  return found;
}

function childrenOf(value: object): Iterable<unknown> {
  return Symbol.iterator in value ? value as Iterable<unknown> : Object.entries(value).flat();
}
