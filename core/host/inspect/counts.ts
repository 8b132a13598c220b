// Counts entities, in total or grouped by one field, or adds up a field. Each step does a bounded
// amount of work, and the caller adds up the results of the steps.

import type { IndexValue } from "../../contract/index_fields.ts";
import { formatSum, readSum } from "../../data/exact_sum.ts";
import { jsonLength, lengths } from "../../data/lengths.ts";
import { valueOfSortKey } from "../../data/sort_key.ts";
import type { Inspections, Relay, Results } from "../../messages/inspection.ts";
import type { IndexFilter, SortOrder } from "../../store_index.ts";
import type { ListReads, Step } from "../step.ts";
import { fieldsIn, filterOf, requirePlace } from "./conditions.ts";
import { IndexReader } from "./index_reader.ts";
import { type Found, sharedProblems } from "./pages.ts";
import { type StepTotals, totalsOf } from "./totals.ts";
import { requirePlaced } from "./unplaced.ts";
import type { ListedCollection } from "./listed_collection.ts";
import type { ListSubject } from "./row_ranges.ts";

/** What the shards so far have counted. With `resume`, no further shard is asked in this step. */
export type Counted = Results["ovid.count"] & Pick<Found<never>, "problems">;

/** One way to count, for one step. */
interface Counter {
  readonly order: SortOrder;
  readonly problems: string[];
  /** What the count depends on; undefined if it must wait for all writes. */
  readonly reads: ListReads | undefined;
  totals(from: string, room: number): StepTotals;
}

/** Counts the entities, or the rows of a collection. */
export function countEntities(
  step: Step,
  question: Inspections["ovid.count"],
  { collection, ranges }: ListSubject,
  { shard, shards, found }: Relay = { shard: 0, shards: 1 },
): Counted & { readonly reads?: ListReads | undefined } {
  const { by, sum, resume } = question;
  const earlier = found as Counted | undefined;
  const isRestarted = resume !== undefined && resume.shards !== shards;
  const start = isRestarted ? undefined : resume;
  const { order, problems, reads, totals }: Counter = ranges === undefined
    ? indexCounterOf(step, question, collection)
    : {
      order: [],
      problems: [],
      reads: collection?.reads,
      totals: (from) => ranges.totals(from, by !== undefined),
    };
  const before: Counted = {
    ...earlier ?? { count: 0, counts: [], ...isRestarted && { isRestarted } },
    problems: sharedProblems({ problems }, earlier),
  };
  // This shard adds nothing if an earlier step has counted it.
  if (shard < (start?.shard ?? 0)) return { ...before, reads };
  const from = shard === start?.shard ? start.from : "";
  requirePlace(order, from, "resume");
  const room = lengths.page - jsonLength(before.counts);
  const own = totals(from, room);
  const counts = new Map<IndexValue, number>(before.counts);
  for (const [sortKey, count] of own.counts) {
    const value = valueOfSortKey(sortKey);
    if (value !== undefined) counts.set(value, (counts.get(value) ?? 0) + count);
  }
  return {
    ...before,
    count: before.count + own.count,
    counts: [...counts],
    ...sum !== undefined && formatSum(readSum(before) + own.sum),
    ...own.rest !== undefined && { resume: { shard, shards, from: own.rest } },
    reads: problems.length > 0 || !reads
      ? undefined
      : { ...reads, isOutOfBudget: own.rest !== undefined },
  };
}

function indexCounterOf(
  step: Step,
  question: Inspections["ovid.count"],
  collection: ListedCollection | undefined,
): Counter {
  const { by, sum } = question;
  const index = new IndexReader(step, collection);
  const filter = filterOf(question, index.hasOldWords);
  const order = orderOfCount(filter);
  const counted = by ?? sum;
  const requireFields = () => {
    index.require(question, filter, order);
    if (counted !== undefined) index.requireReady(counted);
  };
  requireFields();
  const fields = [...fieldsIn(filter), ...counted === undefined ? [] : [counted]];
  requirePlaced(step, index, fields);
  const problems = [
    ...filter.conditions.map(({ field }) => index.validateField("where", field)),
    counted && index.validateField(by === undefined ? "sum" : "countBy", counted),
  ].filter((problem): problem is string => !!problem);
  return {
    order,
    problems,
    reads: collection ? collection.reads : { filter, fields, shown: [], isOutOfBudget: false },
    totals(from, room) {
      const totals = totalsOf({ ...filter, index, order, by, sum, from, room });
      // Check again: reading an entity may have revealed that a field's index must be rebuilt.
      requireFields();
      return totals;
    },
  };
}

/** The order in which a count scans: by the field of its first range condition, or else by key. */
function orderOfCount({ conditions }: IndexFilter): SortOrder {
  const range = conditions.find(({ sortKeys }) => sortKeys === undefined);
  return range === undefined ? [] : [{ field: range.field, isDescending: false }];
}
