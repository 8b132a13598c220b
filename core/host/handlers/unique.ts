// Enforces `unique`. A step that gives its entity a value of another one is taken back, and its caller is told `taken`.
//
// That refusal is recorded as the request's answer. Otherwise a late copy could take effect once the value is free. Like any
// answer, it waits for all earlier records, and so for the claim that has caused it.

import {
  type IndexedFields,
  indexFieldsOf,
  type IndexValue,
  valuesOf,
} from "../../contract/index_fields.ts";
import { optionsOf } from "../../contract/tags.ts";
import { assert } from "../../error.ts";
import { indexingOnce } from "../../messages/failure.ts";
import { Refusal } from "../inspect/refusal.ts";
import { failCaller, failureTo } from "../requests/requests.ts";
import { recordRequest } from "../requests/retention.ts";
import { type Claims, dataOf, type Step } from "../step.ts";
import { resultNote } from "../work_rules.ts";
import { saveVolatile } from "../work/entities.ts";
import { endWork, postponement } from "../work/work.ts";
import { rowKeyOf } from "../../store.ts";
import { unindexedPrefixOf } from "../index/index_rows.ts";
import { anyWord, furtherWords, wordsIn, wordsOf } from "../index/unindexed.ts";
import { IndexReader } from "../inspect/index_reader.ts";
import { findItems, type Scan } from "../inspect/pages.ts";
import { planScan } from "../inspect/plan.ts";
import { seekIn, unionOf } from "../inspect/seeks.ts";
import { isWaiting } from "../requests/waiting.ts";

/** Ends a step whose value is taken, or cannot be looked up yet. It is not a fault of the agent. */
export class ClaimRefusal extends Error {
  constructor(readonly code: "taken" | "indexing", readonly field: string, why: string) {
    super(why);
  }
}

/** Notes what the entity in hand has before its handler runs. */
export function beginClaims(step: Step, key: string): Claims {
  return { held: heldBy(step, key), undoes: [], restoreVolatile: saveVolatile(step, key) };
}

function heldBy(step: Step, key: string): Claims["held"] {
  const { definition, definition: { unique = [] } } = step.instance;
  if (!dataOf(step).entities.has(key)) return [];
  try {
    const fields = indexFieldsOf(definition, step.scope?.entity?.durable, key);
    return unique.map((field) => new Set(valuesOf(fields, field)));
  } catch {
    // The handler may repair this entity. All of its values are then looked up, as if they were new.
    return [];
  }
}

/** @throws {ClaimRefusal} unless each unique value that is new among the entity's `fields` is free. */
export function requireUnique(step: Step, { held }: Claims, fields: IndexedFields): void {
  for (const [at, field] of (step.instance.definition.unique ?? []).entries()) {
    for (const value of valuesOf(fields, field)) {
      if (value === null || held[at]?.has(value)) continue;
      let holder;
      try {
        holder = findHolder(step, field, value);
      } catch (error) {
        throw error instanceof Refusal ? new ClaimRefusal("indexing", field, error.message) : error;
      }
      if (holder === undefined) continue;
      const why = holder === "certain"
        ? `${field} is taken by another entity`
        : `${field} may be taken by an entity that the code cannot index`;
      throw new ClaimRefusal("taken", field, why);
    }
  }
}

/** Tells the caller of a step that was taken back, or postpones its work. Runs as a step of its own, in the same scope. */
export function answerRefusal(step: Step, { code, field, message: why }: ClaimRefusal): void {
  const { scope, from, asked } = step;
  assert(scope !== undefined, "a refused step has an entity");
  const { caller, work, tag } = scope;
  step.note("step.refused", { code, field });
  if (caller?.slot !== undefined && scope.answer !== undefined) {
    // An agent's question, or an idempotency key, must be able to succeed once the index is built.
    const isOfClient = step.isClient(from) && !optionsOf(tag)?.durable;
    const isFinal = code === "taken" || (caller.slot[0] === "sessions" && isOfClient);
    scope.answer = null;
    failCaller(step, caller, isOfClient && !isFinal ? indexingOnce : code, why, { field });
    if (isFinal) recordRequest(step, caller.slot, tag, scope.answer);
    return;
  }
  const waiting = caller !== undefined && isWaiting(step, caller) ? caller : undefined;
  if (work !== undefined) {
    // Another attempt may still run.
    if (work[1].kind === "activity") step.commandActivity({ type: "cancel", id: work[0] });
    if (code === "indexing" || waiting === undefined) {
      return step.appendToLedger(postponement(step, work, why, scope.result));
    }
    const [id, ended] = work;
    endWork(step, id);
    // The refusal is the one outcome of `onResult`, whose own note was taken back.
    if (step.checks && ended.kind === "activity") {
      step.note(resultNote, { name: ended.name, id, shard: 0 });
    }
  }
  // The code `indexing` would invite the caller to repeat a request whose first step has taken effect.
  const later = { code: code === "indexing" ? "later" : code, field, isLater: true };
  if (waiting !== undefined) return failCaller(step, waiting, later.code, why, later);
  if (caller?.slot !== undefined || (asked === undefined && !step.isClient(from))) return;
  const detail = step.completed === undefined ? { code, field } : later;
  step.sendUnchecked(from, failureTo(caller ?? { id: asked }, why, detail));
}

/**
 * Whether another entity than the step's has this value, also by a step that is not committed. A `possible` holder is an
 * unindexed entity whose unique values are unknown.
 *
 * @throws {Refusal} `indexing` while the field is being built.
 */
function findHolder(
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
