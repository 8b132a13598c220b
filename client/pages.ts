// Runs an operator's list or count to its end. That may take several questions, since an agent
// answers as soon as it has reached its read limit or filled a message.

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

/** @param report Called with the number of items so far, before each question but the first. */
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

/** @param report Called with the count so far, before each question but the first. */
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
