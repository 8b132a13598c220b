// Binds the rows of the handler's entity to its step. Changes to rows are records of that step, so
// they are rolled back if the handler throws.

import { purgeKeyOf, purgeMark, reservedKeyAdvice } from "../../contract/owned_keys.ts";
import { assert } from "../../error.ts";
import { agendaOf, dataOf, type Step, type StepRows } from "../step.ts";
import { baseOf } from "../store/overlay.ts";
import { EntityRows } from "./entity_rows.ts";
import { type OwnedTable, storedTableOf, temporaryTable } from "./owned_table.ts";
import { ArrayRows, type HandlerRows } from "./array_rows.ts";
import { arraysIn } from "../records/array_items.ts";
import { sourceOf } from "../../data/view_source.ts";
import { reservedKeyIn } from "../store/entity_cache.ts";
import { announce, writeLogs } from "./step_changes.ts";

/** The rows of the handler's entity. Work of a deleted entity gets empty ones, which are never stored. */
export function rowsOfStep(step: Step): StepRows<HandlerRows> {
  const { scope } = step;
  assert(scope?.key !== undefined, "only the handler of an entity has rows");
  if (scope.rows === undefined) {
    const rows = scope.isDetached
      ? new EntityRows(temporaryTable())
      : entityRowsOf(step, scope.key, sourceOf(scope.entity?.durable));
    scope.rows = { rows, isMarked: rows.hasDead, logGrowth: 0 };
  }
  return scope.rows as StepRows<HandlerRows>;
}

/** The rows of an entity, including the items of arrays that are not migrated to rows yet. */
export function entityRowsOf(step: Step, key: string, state: unknown): HandlerRows {
  const { definition } = step.instance;
  // A deploy checks for reserved keys, but it sees neither a sandbox's data nor the entities that
  // earlier code creates meanwhile.
  const reserved = dataOf(step).hasOwned ? undefined : reservedKeyIn(dataOf(step).entities);
  if (reserved !== undefined) throw new Error(`Cannot use rows: ${reservedKeyAdvice(reserved)}`);
  const stored = storedRowsOf(step, key);
  if (definition.derived?.migratedArrays === undefined) return stored;
  const arrays = arraysIn(definition, state);
  if (arrays.length === 0) return stored;
  const update = (fields: object) => step.correct(fields);
  return new ArrayRows({ stored, table: tableOf(step, key), state, arrays, update });
}

export function storedRowsOf(step: Step, owner: string): EntityRows {
  return new EntityRows(tableOf(step, owner), baseOf(dataOf(step)).options.limits.rowSizes);
}

const tableOf = (step: Step, owner: string): OwnedTable =>
  storedTableOf(owner, dataOf(step).rows, (change) => step.appendOwned(change));

/** Deletes all rows of the handler's entity. */
export function deleteRows(step: Step): void {
  if (step.scope?.rows === undefined && !dataOf(step).hasOwned) return;
  const own = rowsOfStep(step);
  for (const [name, { feed }] of Object.entries(step.instance.definition.rows ?? {})) {
    if (feed) announce(step, name);
  }
  own.changes = undefined;
  own.rows.deleteAll();
  finishRows(step);
}

/**
 * Ends the step's use of rows: writes the change logs and the entity's head, and marks the entity
 * for the purge if it has dead rows.
 */
export function finishRows(step: Step): void {
  const { key = "", isDetached } = step.scope ?? {};
  const own = rowsOfStep(step);
  writeLogs(step, own);
  own.rows.finish();
  if (isDetached || own.isMarked || !own.rows.hasDead) return;
  own.isMarked = true;
  step.appendOwned([purgeKeyOf(key), purgeMark]);
  agendaOf(step).purge.wake();
}
