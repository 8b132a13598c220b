// Refuses a row that its collection could not index, while the step that writes it can still fail.

import type { AgentDefinition } from "../../contract/definition.ts";
import { indexFieldsOf } from "../../contract/index_fields.ts";
import type { ListedRow, RowId } from "../../contract/rows.ts";
import { checkSearch } from "../../contract/search_text.ts";
import { unlessThrown } from "../../error.ts";
import { isLongText, WordLimit } from "./word_limit.ts";

interface WrittenRow {
  /** The key of its entity. */
  readonly key: string;
  readonly id: RowId;
  readonly text: string;
  /** The text that it replaces. */
  readonly before: string | undefined;
}

/** @throws {Error} if `index` or `search` throws for the row, or returns what no index can hold. */
export function checkIndexable(
  { derived }: AgentDefinition,
  collection: string,
  { key, id, text, before }: WrittenRow,
): void {
  const indexed = derived?.rowIndexes?.get(collection);
  const codec = indexed && derived?.rowCodecs?.get(collection);
  if (indexed === undefined || codec === undefined) return;
  const valueOf = (text: string): ListedRow => ({ key, id, row: codec.decode(text) });
  const value = valueOf(text);
  indexFieldsOf(indexed, value, key);
  const searched = checkSearch(indexed, value, key);
  if (!isLongText(searched)) return;
  const former = () => before && unlessThrown(() => checkSearch(indexed, valueOf(before), key));
  new WordLimit().require(searched, value, () => former() ?? "");
}
