// Binds the rows of the handler's entity to its step: their changes are records of that step, so a throw takes them back.

import { type OwnedChange, purgeKeyOf, purgeMark } from "../../contract/owned_keys.ts";
import { assert } from "../../error.ts";
import { agendaOf, dataOf, type Step, type StepRows } from "../step.ts";
import { baseOf } from "../store/overlay.ts";
import { EntityRows } from "./entity_rows.ts";
import { storedTableOf, temporaryTable } from "./owned_table.ts";

/** The rows of the handler's entity. Work of a deleted entity gets empty ones, which are never stored. */
export function rowsOfStep(step: Step): StepRows<EntityRows> {
  const { scope } = step;
  assert(scope?.key !== undefined, "only the handler of an entity has rows");
  if (scope.rows === undefined) {
    const rows = scope.isDetached
      ? new EntityRows(temporaryTable())
      : storedRowsOf(step, scope.key);
    scope.rows = { rows, isMarked: rows.hasDead };
  }
  return scope.rows as StepRows<EntityRows>;
}

export function storedRowsOf(step: Step, owner: string): EntityRows {
  const data = dataOf(step);
  const write = (change: OwnedChange) => step.appendOwned(change);
  return new EntityRows(
    storedTableOf(owner, data.rows, write),
    baseOf(data).options.limits.rowSizes,
  );
}

/** Deletes all rows of the handler's entity. */
export function deleteRows(step: Step): void {
  if (step.scope?.rows === undefined && !dataOf(step).hasOwned) return;
  rowsOfStep(step).rows.deleteAll();
  finishRows(step);
}

/** Writes the head of the handler's entity, and its mark if it has rows to purge. */
export function finishRows(step: Step): void {
  const { key = "", isDetached } = step.scope ?? {};
  const own = rowsOfStep(step);
  own.rows.finish();
  if (isDetached || own.isMarked || !own.rows.hasDead) return;
  own.isMarked = true;
  step.appendOwned([purgeKeyOf(key), purgeMark]);
  agendaOf(step).purge.wake();
}
