// Lists the rows of one collection of an agent or a shard. No handler runs, so a row's stored text goes into the page.

import { ownerOf } from "../../contract/owned_keys.ts";
import type { RowId } from "../../contract/rows.ts";
import { readJson } from "../../data/json.ts";
import { valueOfSortKey } from "../../data/sort_key.ts";
import { assert, messageOf } from "../../error.ts";
import type { EntitySummary } from "../../messages/inspection.ts";
import { isLostRow, isStoreError, textOfRowKey } from "../../store.ts";
import { dataOf, type Step } from "../step.ts";
import { fieldsIn, filterOf, orderOf } from "./conditions.ts";
import { IndexReader } from "./index_reader.ts";
import { type ListItem, type ListQuestion, withinLimits } from "./list_items.ts";
import type { ListedCollection } from "./listed_collection.ts";
import { limitsOf, type ListPart, problemsOf } from "./lists.ts";
import { scanOf } from "./matches.ts";
import { type Found, mergeFound, sharedProblems, streamItems } from "./pages.ts";
import type { RangeItem, RowRanges } from "./row_ranges.ts";
import { findUnplaced } from "./unplaced.ts";
import { positionsOf } from "./changes.ts";
import { mergePositions } from "../../messages/changes.ts";

export interface RowListing {
  readonly collection: ListedCollection;
  /** The key ranges that serve the list; undefined if it needs the index. */
  readonly ranges: RowRanges | undefined;
  readonly question: ListQuestion;
  /** What the shards before this one have found. */
  readonly earlier: Found<ListItem> | undefined;
  readonly wantsTexts: boolean;
}

/** Finds this shard's rows for one page of a list, and merges them with `earlier`. */
export function listRows(step: Step, list: RowListing): ListPart {
  const { collection: { reads }, ranges, question, earlier } = list;
  const { from, limit } = limitsOf(question);
  const itemOf = itemMakerOf(step, list);
  const shorten = (item: ListItem): ListItem =>
    withinLimits(item, typeof item === "string" ? readJson(item) as EntitySummary : item, question);
  const { found: page, isOutOfBudget } = ranges === undefined
    ? findInIndex(step, list, itemOf, shorten)
    : mergeFound(earlier, ranges.items(from, limit), { limit, complete: itemOf, shorten });
  const own = question.wantsCursor ? positionsOf(step, list.collection) : undefined;
  const positions = mergePositions(earlier?.positions, own);
  const found = positions === undefined ? page : { ...page, positions };
  const hasFailed = found.unplaced !== undefined || (found.problems?.length ?? 0) > 0 ||
    found.items.some(([, item]) => typeof item !== "string" && item.error !== undefined);
  return reads === undefined || hasFailed
    ? { found }
    : { found, reads: { ...reads, isOutOfBudget } };
}

function findInIndex(
  step: Step,
  { collection, question, earlier }: RowListing,
  itemOf: (row: RangeItem) => ListItem,
  shorten: (item: ListItem) => ListItem,
): { readonly found: Found<ListItem>; readonly isOutOfBudget: boolean } {
  const index = new IndexReader(step, collection);
  const filter = filterOf(question, index.hasOldWords);
  const order = orderOf(question.orderBy);
  const limits = limitsOf(question);
  index.require(question, filter, order);
  const complete = (rowKey: string): ListItem => {
    const row = filter.conditions.length === 0 || question.onlyKeys
      ? undefined
      : index.rowOf(rowKey);
    if (row !== undefined && row.unindexed === undefined) index.confirmMatch(filter, rowKey, row);
    return itemOf([rowKey]);
  };
  const rowKeys = streamItems(scanOf({ ...filter, index, order }, limits.limit), limits);
  const merged = mergeFound(earlier, rowKeys, { limit: limits.limit, complete, shorten });
  // Check again: reading a row may have revealed that a field's index must be rebuilt.
  index.require(question, filter, order);
  const problems = problemsOf(index, filter, merged.hasOwn);
  const fields = [...fieldsIn(filter), ...order.map(({ field }) => field)];
  const unplaced = findUnplaced(step, index, fields, earlier?.unplaced);
  const found = { ...merged.found, problems: sharedProblems({ problems }, earlier) };
  return { ...merged, found: unplaced.length > 0 ? { ...found, unplaced } : found };
}

/** Returns a function that makes the item of a page. A row that cannot be read fails alone. */
function itemMakerOf(step: Step, list: RowListing): (row: RangeItem) => ListItem {
  const { collection, collection: { name }, question: { onlyKeys }, wantsTexts } = list;
  const { rows } = dataOf(step);
  /** The last owner. Its rows often follow one another. */
  let last = { start: "\0", key: "", json: "" };
  return ([rowKey, known]) => {
    if (!rowKey.startsWith(last.start)) {
      const key = ownerOf(textOfRowKey(rowKey));
      last = { start: rowKey.slice(0, rowKey.indexOf(" ") + 1), key, json: JSON.stringify(key) };
    }
    const { key, json } = last;
    if (onlyKeys) return wantsTexts ? `{"key":${json}}` : { key };
    if (known instanceof Error) return { key, error: { code: "lost", why: known.message } };
    const position = textOfRowKey(rowKey.slice(rowKey.lastIndexOf(" ", rowKey.length - 2) + 1));
    const id = JSON.stringify(valueOfSortKey(position) as RowId);
    try {
      const text = known ?? rows.get("entity", rowKey);
      assert(text !== undefined, "a listed row exists");
      const item = `{"key":${json},"id":${id},"row":${collection.jsonOf(key, text)}}`;
      return wantsTexts ? item : readJson(item) as EntitySummary;
    } catch (error) {
      if (isStoreError(error) && !isLostRow(error)) throw error;
      const why = `row ${id} of ${name} cannot be read: ${messageOf(error)}`;
      step.note("entity.outdated", { key, why });
      return { key, error: { code: isLostRow(error) ? "lost" : "threw", why } };
    }
  };
}
