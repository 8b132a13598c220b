// Finds the entity that has a value of a `unique` field.

import type { IndexValue } from "../../contract/index_fields.ts";
import { rowKeyOf, textOfRowKey } from "../../store.ts";
import type { Step } from "../step.ts";
import { IndexReader } from "./index_reader.ts";
import { findItems } from "./pages.ts";
import { planScan } from "./plan.ts";

/**
 * The key of another entity with this value, also by a step that is not committed; undefined if no other has it.
 *
 * @throws {Refusal} `indexing` while the field is being built.
 */
export function findHolder(
  step: Step,
  field: string,
  value: IndexValue,
  exceptKey: string,
): string | undefined {
  const index = new IndexReader(step);
  const conditions = [{ field, values: new Set([value]), intervals: undefined }];
  const scan = planScan({ index, conditions, order: undefined }, 2);
  const { items } = findItems(scan, { from: "", limit: 2, budget: Infinity });
  index.requireReady(field);
  const holder = items.find(([, rowKey]) => rowKey !== rowKeyOf(exceptKey));
  return holder && textOfRowKey(holder[1]);
}
