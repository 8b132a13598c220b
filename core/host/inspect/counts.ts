// Counts entities, in total or grouped by one field. Each step does a bounded amount of work,
// and the caller adds up the results of the steps.

import { type IndexValue, valuesOf } from "../../contract/index_fields.ts";
import { jsonLength, lengths } from "../../data/lengths.ts";
import type { Inspections, Relay, Results } from "../../messages/inspection.ts";
import { dataOf, type ListReads, type Step } from "../step.ts";
import { conditionsOf } from "./conditions.ts";
import { IndexReader } from "./index_reader.ts";
import { findItems, type Found, isOutOfBudget, sharedProblems } from "./pages.ts";
import { planScan, rangeOrdersOf } from "./plan.ts";
import { requirePlaced } from "./unplaced.ts";

/** What the shards so far have counted. With `resume`, no further shard is asked in this step. */
export type Counted = Results["ovid.count"] & Pick<Found<never>, "problems">;

/** The limits of one step: entities in a plain count, and entities and values in a grouped one. */
const countedMax = { entities: 4096, byField: 1024, values: 32_768 };

export function countEntities(
  step: Step,
  question: Inspections["ovid.count"],
  { shard, shards, found }: Relay = { shard: 0, shards: 1 },
): Counted & { readonly reads?: ListReads } {
  const { by, resume } = question;
  const earlier = found as Counted | undefined;
  const isRestarted = resume !== undefined && resume.shards !== shards;
  const start = isRestarted ? undefined : resume;
  const index = new IndexReader(step);
  const conditions = conditionsOf(question);
  const [order] = rangeOrdersOf({ conditions, order: undefined });
  const requireFields = () => {
    index.require(conditions, order);
    if (by !== undefined) index.requireReady(by);
  };
  requireFields();
  const fields = [...conditions.map(({ field }) => field), ...by === undefined ? [] : [by]];
  requirePlaced(step, index, fields);
  const problems = [
    ...conditions.map(({ field }) => index.validateField("where", field)),
    by === undefined ? undefined : index.validateField("countBy", by),
  ].filter((problem) => problem !== undefined);
  const before: Counted = {
    ...earlier ?? { count: 0, counts: [], ...isRestarted && { isRestarted } },
    problems: sharedProblems({ problems }, earlier),
  };
  // This shard adds nothing if its index lacks a field, or an earlier step has counted the shard.
  if (problems.length > 0) return before;
  const reads = { conditions, fields, shown: [], isOutOfBudget: false };
  if (shard < (start?.shard ?? 0)) return { ...before, reads };
  if (conditions.length === 0 && by === undefined) {
    return { ...before, count: before.count + dataOf(step).entities.size, reads };
  }
  const limit = by === undefined ? countedMax.entities : countedMax.byField;
  const from = shard === start?.shard ? start.from : "";
  const own = findItems(planScan({ index, conditions, order }, limit), { from, limit });
  const { count, counts, rest } = by === undefined
    ? { count: own.items.length, counts: [], rest: own.rest }
    : tally(own, before.counts, (rowKey) => valuesOf(index.fieldsOf(rowKey) ?? {}, by));
  // Check again: reading an entity may have revealed that a field's index must be rebuilt.
  requireFields();
  return {
    ...before,
    count: before.count + count,
    counts,
    ...rest !== undefined && { resume: { shard, shards, from: rest } },
    reads: { ...reads, isOutOfBudget: isOutOfBudget(own) },
  };
}

/** Adds the values of entities to earlier counts, as far as a message can hold them. */
function tally(
  { items, rest }: Found<string>,
  earlier: Counted["counts"],
  valuesAt: (rowKey: string) => readonly IndexValue[],
): Pick<Counted, "count" | "counts"> & { readonly rest: string | undefined } {
  const counts = new Map(earlier);
  let count = 0;
  let values = 0;
  let length = jsonLength(earlier);
  for (const [place, rowKey] of items) {
    if (length >= lengths.page || values >= countedMax.values) {
      return { count, counts: [...counts], rest: place };
    }
    count++;
    for (const value of new Set(valuesAt(rowKey))) {
      if (!counts.has(value)) length += jsonLength([value, items.length]);
      counts.set(value, (counts.get(value) ?? 0) + 1);
      values++;
    }
  }
  return { count, counts: [...counts], rest };
}
