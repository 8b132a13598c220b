// Summarizes the runs of a workflow for its status. The cost grows with the runs that have changed
// since the last flush, and not with all runs.

import type { RunsByStatus } from "../contract/run_statuses.ts";
import { anyField } from "../definitions/index_code.ts";
import { keysIn, textOfRowKey, unlessDamaged } from "../store.ts";
import { parseFields, unindexedPrefixOf } from "./index/index_rows.ts";
import { presentFields } from "./index/present.ts";
import type { Step } from "./step.ts";
import type { KeyedData } from "./store/keyed_data.ts";
import { baseOf } from "./store/overlay.ts";

/** How many runs have each status; undefined if the agent is not a workflow. */
export function runsByStatus(
  { instance: { definition, data } }: Pick<Step, "instance">,
): RunsByStatus | undefined {
  if (data === undefined || definition.system?.isIdle) return undefined;
  const { runCounts, index, entities } = baseOf(data);
  if (runCounts === undefined) return undefined;
  if (!runCounts.isComplete || !index.isReady("status")) return null;
  const counts = runCounts.indexed;
  const add = (status: unknown, change: number) => {
    const count = counts.get(String(status));
    if (count !== undefined) counts.set(String(status), count + change);
  };
  return unlessDamaged(() => {
    if (hasUnknownStatus(baseOf(data))) return null;
    for (const key of new Set(data.entities.unwrittenKeys)) {
      const fields = presentFields(data.entities, definition, key);
      if (fields instanceof Error) return null;
      add(parseFields(entities.fieldsRowOf(key)).fields.status, -1);
      add(fields?.status, 1);
    }
    return Object.fromEntries(counts);
  }) ?? null;
}

/** Whether the index lacks the status of a run that has not changed since it was written. */
function hasUnknownStatus({ index, rows, entities }: KeyedData): boolean {
  return index.firstUnindexed.length > 0 && [anyField, "status"].some((field) => {
    const prefix = unindexedPrefixOf("unknown", field);
    return keysIn(rows, "indexed", prefix)
      .some((row) => !entities.isUnwritten(textOfRowKey(row.slice(prefix.length))));
  });
}
