// Lists the entities of an agent or a shard.

import type { AgentDefinition } from "../../contract/definition.ts";
import type { IndexedFields } from "../../contract/index_fields.ts";
import { isWithinBytes, lengths, validateValueBytes, wrapperBytesMax } from "../../data/lengths.ts";
import { parseCursor } from "../../messages/cursor.ts";
import {
  type EntitySummary,
  type Inspections,
  pageLimits,
  type Results,
} from "../../messages/inspection.ts";
import { rowKeyOf, textOfRowKey } from "../../store.ts";
import type { ListReads, Step } from "../step.ts";
import { askerOf } from "./ask.ts";
import { fieldsIn, filterOf, orderOf, requirePlace } from "./conditions.ts";
import { heldNameOf } from "./held_work.ts";
import { IndexReader } from "./index_reader.ts";
import { type IndexQuery, scanOf } from "./matches.ts";
import {
  findItems,
  type Found,
  isOutOfBudget,
  type Merged,
  mergeFound,
  pageOf,
  placeLength,
  type Scan,
} from "./pages.ts";
import { type Seek, seekAmong, seekIn, unionOf } from "./seeks.ts";
import { findUnfit, problemOf } from "./unfit.ts";
import { findUnplaced } from "./unplaced.ts";
import { failingEntities, firstFailingOf } from "./views.ts";

type Question = Inspections["ovid.entities"] & { readonly type: "ovid.list" | "ovid.entities" };

/** What the result of a list tells of its agent. */
export type ListedAgent = Pick<AgentDefinition, "sortable" | "search">;

/** The bytes reserved in a message for sort positions, the cursor and tags. */
const marginBytes = 32_768;

/** The failure of a listed entity whose former fields may be wrong by now. */
const unindexed = { code: "threw", why: "the code cannot index it, so its fields are unknown" };

/**
 * Finds this shard's entities for one page of a list, and merges them with `earlier`.
 *
 * @param earlier What the shards before this one have found.
 */
export function listEntities(
  step: Step,
  question: Question,
  earlier: Found<EntitySummary> | undefined,
): Merged<EntitySummary> & { readonly reads?: ListReads } {
  const showsWork = question.type === "ovid.entities";
  const failing = showsWork && question.failing === true;
  const index = new IndexReader(step);
  const filter = filterOf(question, index.hasOldWords);
  const order = orderOf(question.orderBy);
  const query = { ...filter, index, order };
  const fields = [...fieldsIn(filter), ...order.map(({ field }) => field)];
  const needsIndex = !showsWork || fields.length > 0 || question.search !== undefined;
  if (needsIndex) index.require(question, filter, order);
  const ask = question.ask && askerOf(step, question.ask);
  const own = (failing ? findFailing : findEntities)(query, question, step);
  const problems = [
    // A match shows that its fields exist, except for those that it must not have.
    ...filter.conditions.filter(({ isNegated }) => isNegated || own.items.length === 0)
      .map(({ field }) => index.validateField("where", field)),
    ...question.fields?.map((field) => index.validateField("fields", field)) ?? [],
  ].filter((problem) => problem !== undefined);
  const hasIndex = step.instance.definition.index !== undefined;
  const workOf = showsWork ? firstFailingOf(step) : undefined;
  const heldOf = showsWork && question.forConsole ? heldNameOf(step) : undefined;
  const summaryOf = (rowKey: string): EntitySummary => {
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
    if (row !== undefined && !failing) index.confirmMatch(filter, rowKey, row);
    if (hasIndex) summary.index = selected(row?.fields ?? {}, question.fields);
    if (asked?.answer !== undefined) summary.answer = asked.answer;
    if (asked?.error !== undefined) summary.error = asked.error;
    if (work !== undefined) summary.failing = work;
    if (held !== undefined) summary.held = held;
    if (problem !== undefined) summary.problem = problem;
    return summary;
  };
  const shorten = (item: EntitySummary) => withinMessage(withinPage(item), question);
  const maker = { complete: summaryOf, shorten };
  const { found, texts } = mergeFound(earlier, { ...own, problems }, question, maker);
  // Check again: reading an entity may have revealed that a field's index must be rebuilt.
  if (needsIndex) index.require(question, filter, order);
  const unplaced = findUnplaced(step, index, fields, earlier?.unplaced);
  if (unplaced.length > 0) return { found: { ...found, unplaced }, texts };
  const hasFailed = problems.length > 0 || found.items.some(([, { error }]) => error !== undefined);
  if (showsWork || hasFailed) return { found, texts };
  const shown = question.onlyKeys ? [] : found.items.map(([, { key }]) => key);
  return { found, texts, reads: { filter, fields, shown, isOutOfBudget: isOutOfBudget(own) } };
}

/** A page with the JSON of each entity. A packed result needs only that, so a proxy decodes none. */
interface EncodedPage extends Omit<Found<never>, "items"> {
  readonly texts: readonly string[];
  itemsOf(): Found<EntitySummary>["items"];
}

/**
 * The result for a page that has the entities of all shards.
 *
 * @throws {Refusal} if all shards have found the same problem.
 */
export function listResultOf(
  { rest, problems, unplaced = [], texts, itemsOf }: EncodedPage,
  question: Inspections["ovid.entities"] & { readonly type: string },
  { sortable = [], search }: ListedAgent,
): Results["ovid.entities"] {
  const packed = question.mayPack ? `[${texts.join()}]` : undefined;
  // Packed items travel as one JSON string, in which escaping can double their length.
  const isPacked = packed !== undefined && packed.length < lengths.part / 2;
  const items = isPacked && unplaced.length === 0 ? [] : itemsOf();
  const lost = unplaced.filter(({ key }) => !items.some(([, item]) => item.key === key));
  const page = {
    ...pageOf({ items, rest, problems }, question.orderBy),
    ...isPacked && { items: [], packed },
    ...lost.length > 0 && { lost },
  };
  if (question.type !== "ovid.entities" || !question.withSortable) return page;
  return { ...page, sortable: [...sortable], ...search && { hasSearch: true } };
}

function selected(all: IndexedFields, fields: readonly string[] | undefined): IndexedFields {
  if (fields === undefined) return all;
  return Object.fromEntries(Object.entries(all).filter(([field]) => fields.includes(field)));
}

function findEntities(query: IndexQuery, question: Question): Found<string> {
  const limits = limitsOf(question);
  return findItems(withPrefix(scanOf(query, limits.limit), question), limits);
}

/**
 * Finds the entities that have failing work, even if they have no stored state, and the entities
 * that the code cannot load or index.
 */
function findFailing(query: IndexQuery, question: Question, step: Step): Found<string> {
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
    return findItems(withPrefix({ ...planned, itemAt }, question), limits);
  }
  const unfit = findUnfit(step, limits.from);
  const rest = unfit.rest?.startsWith(rowKeyOf(question.prefix ?? "")) ? unfit.rest : undefined;
  const any = unionOf([seekIn(failingEntities(step), limits.limit + 1), seekAmong(unfit.keys)]);
  const tried: Seek = (from) => {
    const place = any(from);
    return place !== undefined && (rest === undefined || place < rest) ? place : undefined;
  };
  const seeks = [tried, ...isFiltered ? planned.seeks : []];
  const found = findItems(withPrefix({ ...planned, seeks, itemAt }, question), limits);
  return { ...found, rest: found.rest ?? rest };
}

function limitsOf(question: Question): { readonly from: string; readonly limit: number } {
  const { after, orderBy, prefix = "", limit = pageLimits.usual } = question;
  const start = parseCursor(after, orderBy) ?? "";
  requirePlace(orderOf(orderBy), start, "after");
  const first = orderBy === undefined ? rowKeyOf(prefix).slice(0, placeLength) : "";
  return { from: start > first ? start : first, limit };
}

/** Narrows a scan to the keys that begin with the question's prefix. */
function withPrefix(scan: Scan<string>, { prefix = "" }: Question): Scan<string> {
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

/**
 * Turns an answer that is too large into a failure, so that it does not block the entities behind
 * it.
 */
function withinPage(item: EntitySummary): EntitySummary {
  const { answer, ...rest } = item;
  const problem = validateValueBytes(answer);
  return problem ? { ...rest, error: { code: "tooLarge", why: `the answer is ${problem}` } } : item;
}

/**
 * Turns an entity that no message can hold into a failure, so that its long key does not block the
 * entities behind it.
 */
function withinMessage(item: EntitySummary, { where, ask }: Question): EntitySummary {
  const { key } = item;
  const fits = (part: unknown) => isWithinBytes([part, where, ask], wrapperBytesMax - marginBytes);
  if (fits(item)) return item;
  const why = `with its key of ${key.length} characters, the entity is too large for a list`;
  return {
    key: fits(key) ? key : `${key.slice(0, placeLength)}…`,
    error: { code: "tooLarge", why },
  };
}
