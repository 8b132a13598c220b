// Takes an operator's list or count through all its steps. An agent ends a step when it has read enough, or a message is full.

import {
  type Inspections,
  type Page,
  type Results,
  validateInspection,
} from "../core/messages/inspection.ts";
import {
  advanceCount,
  advanceList,
  beginCount,
  beginList,
  type CountProgress,
  type ListQuery,
} from "../core/messages/list_steps.ts";
import { OperationError } from "../core/messages/operation_error.ts";

/** @param report Is told the number of items before each step but the first. */
export async function fillPage<Query extends ListQuery, Item>(
  query: Query,
  ask: (question: Query) => Promise<Page<Item>>,
  report?: (count: number) => void,
): Promise<Page<Item>> {
  const problem = validateInspection({ ...query, type: "ovid.list" });
  if (problem !== undefined) throw new OperationError(true, problem.why, "invalid");
  const progress = beginList<Query, Item>(query);
  while (progress.question !== undefined) {
    advanceList(progress, await ask(progress.question));
    if (progress.question !== undefined) report?.(progress.page.items.length);
  }
  return progress.page;
}

/** @param report Is told the count before each step but the first. */
export async function countAll(
  query: Inspections["ovid.count"],
  ask: (question: Inspections["ovid.count"]) => Promise<Results["ovid.count"]>,
  report?: (count: number) => void,
): Promise<CountProgress> {
  const progress = beginCount(query);
  while (progress.question !== undefined) {
    advanceCount(progress, await ask(progress.question));
    if (progress.question !== undefined) report?.(progress.count);
  }
  if (progress.problem !== undefined) throw new OperationError(true, progress.problem, "tooLarge");
  return progress;
}
