// Finds out whether another entity has a value of a `unique` field.

import type { IndexValue } from "../../contract/index_fields.ts";
import { rowKeyOf } from "../../store.ts";
import type { Step } from "../step.ts";
import { unindexedPrefixOf } from "../index/index_rows.ts";
import { anyWord, furtherWords, wordsIn, wordsOf } from "../index/unindexed.ts";
import { IndexReader } from "./index_reader.ts";
import { findItems, type Scan } from "./pages.ts";
import { planScan } from "./plan.ts";
import { seekIn, unionOf } from "./seeks.ts";

/**
 * Whether another entity than the step's has this value, also by a step that is not committed. A `possible` holder is an
 * unindexed entity whose unique values are unknown.
 *
 * @throws {Refusal} `indexing` while the field is being built.
 */
export function findHolder(
  step: Step,
  field: string,
  value: IndexValue,
): "certain" | "possible" | undefined {
  const index = new IndexReader(step);
  const ownKey = rowKeyOf(step.scope?.key ?? "");
  const hasOther = (scan: Scan<string>) =>
    findItems(scan, { from: "", limit: 2, budget: Infinity }).items
      .some(([, rowKey]) => rowKey !== ownKey);
  const conditions = [{ field, values: new Set([value]), intervals: undefined }];
  const isHeld = hasOther(planScan({ index, conditions, order: undefined }, 2));
  index.requireReady(field);
  if (isHeld) return "certain";
  if (!index.hasUnindexed) return undefined;
  return hasOther(scanByWords(index, value, step.scope?.entity?.durable)) ? "possible" : undefined;
}

/**
 * Finds the unindexed entities that have each word which `index` has taken from the state `durable` into a value. If it has
 * taken none, as into a hash, any of them may hold the value.
 */
function scanByWords(index: IndexReader, value: IndexValue, durable: unknown): Scan<string> {
  const words = wordsIn(durable).intersection(new Set(wordsOf(value)));
  const seek = (word: string) => seekIn(index.rowsWith(unindexedPrefixOf("word", word)), 2);
  return {
    seeks: [...words, anyWord].map((word) => unionOf([seek(word), seek(furtherWords)])),
    itemAt: (rowKey) => index.isUnindexed(rowKey) ? rowKey : undefined,
  };
}
