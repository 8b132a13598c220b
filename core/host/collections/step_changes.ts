// Collects a step's changes to the collections with `feed`. When the step ends, they are appended
// to the change logs (change_log.ts), and subscribers are notified.

import { changedType, type ChangePosition } from "../../messages/changes.ts";
import { dataOf, type Step, type StepRows, volatilePart } from "../step.ts";
import { baseOf } from "../store/overlay.ts";
import type { HandlerRows } from "./array_rows.ts";
import { ChangeLog, epochOf, type LoggedChange, usualLogSizes } from "./change_log.ts";
import { logNameOf } from "../../contract/owned_keys.ts";
import { allPositions } from "./entity_rows.ts";

/** The most changes of a step that its notice may carry. */
const attachedMax = 16;

/** A short text that identifies the agent's current start. */
export const startMarkOf = (step: Step): string =>
  volatilePart(step, "ovid.start", () => Math.floor(Math.abs(step.wallNow)).toString(36));

/**
 * Runs a change of a collection, and notes it for the log.
 *
 * @param act Returns whether it has changed any row.
 */
export function logging(
  { instance: { definition } }: Step,
  own: StepRows<HandlerRows>,
  [collection, change]: readonly [collection: string, change: LoggedChange],
  act: () => boolean,
): void {
  if (!definition.rows?.[collection]?.feed) {
    if (act() && own.rows.count(logNameOf(collection)) > 0) dropLog(own.rows, collection);
    return;
  }
  const known = own.changes?.get(collection);
  const before = known?.before ?? new ChangeLog(own.rows, collection).markOfRows;
  if (!act()) return;
  const { all } = known ?? (own.changes ??= new Map()).getOrInsert(collection, { before, all: [] });
  if (all.at(-1) !== change) all.push(change);
}

/**
 * Deletes the change log of a collection that no longer has `feed`, since its rows now change
 * unlogged. Readers of the log then learn that they have missed changes.
 */
function dropLog(rows: HandlerRows, collection: string): void {
  rows.deleteRange(logNameOf(collection), allPositions);
}

/** Writes the changes so far to their logs. */
export function writeLogs(step: Step, own: StepRows<HandlerRows>): void {
  const { rows, rows: { growth }, changes } = own;
  if (changes === undefined) return;
  const data = dataOf(step);
  own.changes = undefined;
  for (const [collection, { before, all }] of changes) {
    const log = new ChangeLog(rows, collection, epochOf(step, collection));
    const position = all.length <= attachedMax ? log.positionAt(log.end) : undefined;
    const marks = { start: startMarkOf(step), step: data.position.toString(36) };
    log.append(all, before, marks, baseOf(data).options.limits.logSizes ?? usualLogSizes);
    announce(step, collection, position);
  }
  own.logGrowth += rows.growth - growth;
}

/**
 * Tells the entity's subscribers, once the step is committed, that a collection has changed.
 *
 * @param position As in `ChangeNotice`.
 */
export function announce(step: Step, rows: string, position?: ChangePosition): void {
  const { key, isDetached } = step.scope ?? {};
  if (key === undefined || isDetached) return;
  const event = {
    type: changedType,
    rows,
    ...position !== undefined && { position },
  };
  (step.published ??= []).push({ key, event });
}
