// Lists the entities of an agent or a shard.

import type { AnyMessage } from "../../contract/agent.ts";
import type { IndexedFields } from "../../contract/index_fields.ts";
import { withoutType } from "../../contract/tags.ts";
import { parseCursor } from "../../messages/cursor.ts";
import { type EntitySummary, pageLimits } from "../../messages/inspection.ts";
import { rowKeyOf, textOfRowKey } from "../../store.ts";
import type { ListReads, Step } from "../step.ts";
import { askerOf } from "./ask.ts";
import { fieldsIn, filterOf, orderOf, requirePlace } from "./conditions.ts";
import { heldNameOf } from "./held_work.ts";
import { IndexReader } from "./index_reader.ts";
import { type ListItem, listItemOf, type ListQuestion, withinLimits } from "./list_items.ts";
import { type IndexQuery, scanOf } from "./matches.ts";
import {
  type Found,
  type ItemStream,
  mergeFound,
  placeLength,
  type Scan,
  sharedProblems,
  streamItems,
} from "./pages.ts";
import { type Seek, seekAmong, seekIn, unionOf } from "./seeks.ts";
import { findUnfit, ownersOfFailedRows, problemOf } from "./unfit.ts";
import { findUnplaced } from "./unplaced.ts";
import { failingEntities, firstFailingOf } from "./views.ts";
import type { IndexFilter } from "../../store_index.ts";

/** The failure of a listed entity whose former fields may be wrong by now. */
const unindexed = { code: "threw", why: "the code cannot index it, so its fields are unknown" };

/** A page so far. `reads` is what it depends on, and is missing if it must wait for all writes. */
export type ListPart = { readonly found: Found<ListItem>; readonly reads?: ListReads };

/**
 * Finds this shard's entities for one page of a list, and merges them with `earlier`.
 *
 * @param earlier What the shards before this one have found.
 * @param wantsTexts Whether the page's receiver takes the entities as JSON.
 */
export function listEntities(
  step: Step,
  question: ListQuestion,
  earlier: Found<ListItem> | undefined,
  wantsTexts: boolean,
): ListPart {
  const showsWork = question.type === "ovid.entities";
  const index = new IndexReader(step);
  const filter = filterOf(question, index.hasOldWords);
  const order = orderOf(question.orderBy);
  const query = { ...filter, index, order };
  const fields = [...fieldsIn(filter), ...order.map(({ field }) => field)];
  const needsIndex = !showsWork || fields.length > 0 || question.search !== undefined;
  if (needsIndex) index.require(question, filter, order);
  const summaryOf = summarizerOf(step, question, query, fields);
  const shown: string[] = [];
  let summary: EntitySummary;
  const complete = (rowKey: string): ListItem => {
    summary = summaryOf(rowKey);
    if (!question.onlyKeys) shown.push(summary.key);
    return listItemOf(summary, wantsTexts);
  };
  const shorten = (item: ListItem) => withinLimits(item, summary, question);
  const find = showsWork && question.failing === true ? findFailing : findEntities;
  const options = { limit: question.limit, complete, shorten };
  const merged = mergeFound(earlier, find(query, question, step), options);
  // Check again: reading an entity may have revealed that a field's index must be rebuilt.
  if (needsIndex) index.require(question, filter, order);
  const problems = problemsOf(index, filter, merged.hasOwn, question.fields);
  const found = { ...merged.found, problems: sharedProblems({ problems }, earlier) };
  const unplaced = findUnplaced(step, index, fields, earlier?.unplaced);
  if (unplaced.length > 0) return { found: { ...found, unplaced } };
  const hasFailed = found.items.some(([, item]) =>
    typeof item !== "string" && item.error !== undefined
  );
  if (showsWork || hasFailed || problems.length > 0) return { found };
  return { found, reads: { filter, fields, shown, isOutOfBudget: merged.isOutOfBudget } };
}

/** The fields of a list that the index seems to lack. */
export function problemsOf(
  index: IndexReader,
  { conditions }: IndexFilter,
  hasMatch: boolean,
  shown: readonly string[] = [],
): string[] {
  return [
    // A match shows that its fields exist, except for those that it must not have.
    ...conditions.filter(({ isNegated }) => isNegated || !hasMatch)
      .map(({ field }) => index.validateField("where", field)),
    ...shown.map((field) => index.validateField("fields", field)),
  ].filter((problem) => problem !== undefined);
}

/**
 * Returns a function that makes the entity of a page from its row key.
 *
 * @param fields The fields by which the list filters and sorts.
 */
function summarizerOf(
  step: Step,
  question: ListQuestion,
  query: IndexQuery,
  fields: readonly string[],
): (rowKey: string) => EntitySummary {
  const { index } = query;
  const showsWork = question.type === "ovid.entities";
  const failing = showsWork && question.failing === true;
  const ask = question.ask && askerOf(step, question.ask);
  const hasIndex = step.instance.definition.index !== undefined;
  const workOf = showsWork ? firstFailingOf(step) : undefined;
  const heldOf = showsWork && question.forConsole ? heldNameOf(step) : undefined;
  return (rowKey) => {
    const key = textOfRowKey(rowKey);
    if (question.onlyKeys) {
      return index.isUnknown(rowKey, fields) ? { key, error: unindexed } : { key };
    }
    const work = workOf?.(key);
    const held = heldOf?.(key);
    const problem = failing ? problemOf(step, key) : undefined;
    const asked = ask?.(key);
    const summary: { -readonly [K in keyof EntitySummary]: EntitySummary[K] } = { key };
    // An entity with failing work need not exist. It has then answered from its initial state,
    // which must not be used for its index fields.
    const durable = failing ? undefined : asked?.durable;
    const row = hasIndex ? index.rowOf(rowKey, durable) : undefined;
    // An operator's list shows the former fields, so that the entity can be found and repaired.
    if (!showsWork && row?.unindexed?.unknown.length) {
      return { key, error: asked?.error ?? unindexed };
    }
    if (row !== undefined && !failing) index.confirmMatch(query, rowKey, row);
    if (hasIndex) summary.index = selected(row?.fields ?? {}, question.fields);
    if (asked?.answer !== undefined) {
      summary.answer = question.bareAnswers
        ? withoutType(asked.answer as AnyMessage)
        : asked.answer;
    }
    if (asked?.error !== undefined) summary.error = asked.error;
    if (work !== undefined) summary.failing = work;
    if (held !== undefined) summary.held = held;
    if (problem !== undefined) summary.problem = problem;
    return summary;
  };
}

function selected(all: IndexedFields, fields: readonly string[] | undefined): IndexedFields {
  if (fields === undefined) return all;
  return Object.fromEntries(Object.entries(all).filter(([field]) => fields.includes(field)));
}

function findEntities(query: IndexQuery, question: ListQuestion): ItemStream<string> {
  const limits = limitsOf(question);
  return streamItems(withPrefix(scanOf(query, limits.limit), question), limits);
}

/**
 * Finds the entities that have failing work, even if they have no stored state, and the entities
 * that the code cannot load or index.
 */
function* findFailing(query: IndexQuery, question: ListQuestion, step: Step): ItemStream<string> {
  const limits = limitsOf(question);
  const planned = scanOf(query, limits.limit);
  const isFiltered = fieldsIn(query).length + query.order.length > 0;
  const workOf = firstFailingOf(step);
  const itemAt = (place: string) => {
    const rowKey = isFiltered ? planned.itemAt(place) : place;
    if (rowKey === undefined) return undefined;
    const key = textOfRowKey(rowKey);
    const fails = workOf(key) !== undefined || problemOf(step, key) !== undefined;
    return fails ? rowKey : undefined;
  };
  if (query.order.length > 0) {
    return yield* streamItems(withPrefix({ ...planned, itemAt }, question), limits);
  }
  const unfit = findUnfit(step, limits.from);
  const rest = unfit.rest?.startsWith(rowKeyOf(question.prefix ?? "")) ? unfit.rest : undefined;
  const any = unionOf([
    seekIn(failingEntities(step), limits.limit + 1),
    seekAmong(unfit.keys),
    seekAmong(ownersOfFailedRows(step)),
  ]);
  const tried: Seek = (from) => {
    const place = any(from);
    return place !== undefined && (rest === undefined || place < rest) ? place : undefined;
  };
  const seeks = [tried, ...isFiltered ? planned.seeks : []];
  return (yield* streamItems(withPrefix({ ...planned, seeks, itemAt }, question), limits)) ?? rest;
}

export function limitsOf(
  question: ListQuestion,
): { readonly from: string; readonly limit: number } {
  const { after, orderBy, prefix = "", limit = pageLimits.usual } = question;
  const start = parseCursor(after, orderBy) ?? "";
  requirePlace(orderOf(orderBy), start, "after");
  const first = orderBy === undefined ? rowKeyOf(prefix).slice(0, placeLength) : "";
  return { from: start > first ? start : first, limit };
}

/** Narrows a scan to the keys that begin with the question's prefix. */
function withPrefix(scan: Scan<string>, { prefix = "" }: ListQuestion): Scan<string> {
  if (prefix === "") return scan;
  const first = rowKeyOf(prefix);
  const prefixed: Seek = (from) => from < first ? first : from.startsWith(first) ? from : undefined;
  return {
    ...scan,
    seeks: scan.order?.length ? scan.seeks : [prefixed, ...scan.seeks],
    itemAt(place) {
      const rowKey = scan.itemAt(place);
      return rowKey?.startsWith(first) ? rowKey : undefined;
    },
  };
}
