// Notices that an agent's `keyedBy` names another field than when it stored its entities. That is
// only a warning, since a field that is merely renamed has the same values, and so the same keys.

import { agentsOf } from "../core/grid/grid.ts";
import { entryOfData, roleOf, wholeType } from "../core/grid/parts.ts";
import type { BoxId } from "../core/id.ts";
import { quote } from "../core/text/wording.ts";
import type { KeyFields } from "../box/journal/grid_record.ts";
import type { RunnableGrid } from "./load.ts";
import { recordsIn } from "./offline/journals.ts";

type Runnable = Pick<RunnableGrid, "grid" | "definitions">;

/** The `keyedBy` of the agents that store entities on these boxes; undefined if none does. */
export function keyFieldsOn(
  boxes: readonly BoxId[],
  { grid, definitions }: Runnable,
): KeyFields | undefined {
  const fields = boxes.flatMap((box) => agentsOf(grid, box)).flatMap(({ id, type }) => {
    const field = definitions.get(wholeType(type))?.keyedBy;
    const hasData = roleOf(type) === undefined || roleOf(type) === "replica";
    return field !== undefined && hasData ? [[entryOfData(id), field] as const] : [];
  });
  return fields.length === 0 ? undefined : Object.fromEntries(fields);
}

/** A warning for each agent that has another field `now` than `before`. */
export function describeKeyChanges(before: KeyFields = {}, now: KeyFields = {}): string[] {
  return Object.entries(before).flatMap(([agent, old]) => {
    const field = Object.hasOwn(now, agent) ? now[agent] : undefined;
    if (field === undefined || field === old) return [];
    return `the keyedBy of ${quote(agent)} has changed from ${quote(old)} to ${quote(field)}, ` +
      "but its stored entities keep their old keys. Unless you have only renamed the field, " +
      "change it back, and read docs/changes/import_and_export.md";
  });
}

/**
 * The warnings for a grid that gets the data of a backup, or of the folder of a grid.
 *
 * @throws {OvidError} `journal.corrupt` or `format.newer`
 */
export function describeKeyChangesIn(folder: string, runnable: Runnable): string[] {
  const now = keyFieldsOn(runnable.grid.boxes, runnable);
  return [...new Set(recordsIn(folder).flatMap(({ keyedBy }) => describeKeyChanges(keyedBy, now)))];
}
