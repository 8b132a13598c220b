// The checks that run after a handler has returned. Each throws if the step must be rolled back.

import { indexFieldsOf } from "../../contract/index_fields.ts";
import { checkSearch, type SearchText } from "../../contract/search_text.ts";
import { firstStringOf } from "../../data/json.ts";
import { checkingBudget, servingBudget } from "../../data/storable.ts";
import { isStoreError } from "../../store.ts";
import { isLongText, WordLimit } from "../index/word_limit.ts";
import { isLedgerRecord } from "../records/ledger.ts";
import { dataOf, refusePromise, type Step } from "../step.ts";
import { checkAnswerable } from "../work/abandoned.ts";
import { failOrphans } from "../work/deletion.ts";
import type { EffectRecorder } from "./effects.ts";
import type { AgentInstance } from "./instance.ts";
import { requireUnique } from "./unique.ts";
import { finishRows } from "../collections/step_rows.ts";

type CheckedStep = Step & { readonly instance: AgentInstance };

/** Checks the entity whose handler has returned `result`. */
export function checkEntity(step: CheckedStep, effects: EffectRecorder, result: unknown): void {
  const { instance, scope } = step;
  const durable = scope?.entity?.durable;
  // These checks must come now: the request enters the dedup table next, which cannot be undone.
  if (result !== undefined) refusePromise(result, scope?.type);
  if (scope?.rows !== undefined) finishRows(step);
  if (scope?.isChanged) instance.requireLoadable(durable);
  if (scope?.isChanged && instance.definition.index) {
    const { guard, definition } = instance;
    const fields = guard.read(
      "index",
      durable,
      (each) => indexFieldsOf(definition, each, scope.key),
    );
    if (definition.search) {
      const text = guard.read(
        "search",
        durable,
        (each) => checkSearch(definition, each, scope.key),
      );
      if (isLongText(text)) requireWordLimit(step, effects, text);
    }
    if (scope.claims) requireUnique(step, scope.claims, fields);
    if (scope.key !== undefined) instance.listWrites?.noteFields(scope.key, fields);
  }
  if (scope?.orphans !== undefined) failOrphans(step);
  effects.requireLength();
  // Updates change a state in place, so one that the handler has frozen is loaded again.
  if (
    scope?.key !== undefined && instance.definition.derived?.updates && Object.isFrozen(durable)
  ) {
    dataOf(step).entities.unload(scope.key);
  }
  if (!instance.hasApplied || !step.checks) return;
  instance.requireStorable(checkingBudget, new Map([[scope?.key, durable]]));
}

function requireWordLimit(step: CheckedStep, effects: EffectRecorder, text: SearchText): void {
  const { instance, scope: { key = "", entity } = {} } = step;
  const before = (): SearchText => {
    const own = effects.recordsSinceMark
      .filter((record) => !isLedgerRecord(record) && firstStringOf(record) === key);
    try {
      const durable = dataOf(step).entities.peekBefore(key, own.length);
      return durable === undefined ? "" : checkSearch(instance.definition, durable, key);
    } catch (error) {
      if (isStoreError(error)) throw error;
      // The step repairs an entity that had no usable text.
      return "";
    }
  };
  (instance.wordLimit ??= new WordLimit()).require(text, entity?.durable, before);
}

/** Checks the whole step, and marks its scope as verified so that the checks run only once. */
export function checkStep(step: CheckedStep, effects: EffectRecorder, result: unknown): void {
  if (result !== undefined) refusePromise(result, step.scope?.type);
  const { instance, checks, scope } = step;
  if (!instance.hasEntities) {
    effects.requireLength();
    instance.requireLoadable(instance.durable.own);
  }
  if (checks) instance.definition.check?.(instance.state);
  if (instance.hasApplied && (checks || effects.options.needsCopies)) {
    instance.requireStorable(checks ? checkingBudget : servingBudget);
  }
  if (scope === undefined) return;
  const isDone = scope.answer ||
    (scope.isAnswered && !scope.hasSent && step.completed === undefined);
  if (scope.caller !== undefined && !isDone) checkAnswerable(step, scope, scope.caller, result);
  scope.isVerified = true;
}
