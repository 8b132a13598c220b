// Runs an agent's `index` and `search` on the present state of an entity. Their failure is a result,
// since it concerns only that entity. Damage to the store is thrown.

import type { AgentDefinition } from "../../contract/definition.ts";
import { type IndexedFields, indexFieldsOf } from "../../contract/index_fields.ts";
import { searchField, searchTextOf } from "../../contract/search_text.ts";
import { messageOf } from "../../error.ts";
import { isStoreError } from "../../store.ts";
import { formatWords } from "../../text/words.ts";
import type { Unindexed } from "./index_rows.ts";

interface States {
  /** The state of an entity; undefined if it does not exist. */
  peek(key: string): unknown;
}

/** Marks an entity whose fields are known, but whose text is not. */
export const unsearchable: Unindexed = { unknown: [searchField], words: [] };

/** The fields of an entity, or the error of loading or indexing it; undefined if it does not exist. */
export function presentFields(
  entities: States,
  definition: AgentDefinition,
  key: string,
): IndexedFields | Error | undefined {
  try {
    const durable = entities.peek(key);
    return durable === undefined ? undefined : indexFieldsOf(definition, durable, key);
  } catch (error) {
    return failureOf(error);
  }
}

/** The `words` row of an entity, or the error of loading it or of `search`; "" if it has no words. */
export function presentWords(
  entities: States,
  definition: AgentDefinition,
  key: string,
): string | Error {
  if (definition.search === undefined) return "";
  try {
    const durable = entities.peek(key);
    return durable === undefined ? "" : formatWords(searchTextOf(definition, durable, key));
  } catch (error) {
    return failureOf(error);
  }
}

function failureOf(error: unknown): Error {
  if (isStoreError(error)) throw error;
  return new Error(messageOf(error), { cause: error });
}
