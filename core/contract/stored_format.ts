// The numbers of the stored formats, which docs/reference/formats.md describes.

import type { AgentDefinition } from "./definition.ts";
import { isWorkflow } from "./is_workflow.ts";

/** The newest format that this build reads. */
export const newestFormat = 7;

/** The format in which runs with `recover` keep their history. */
export const historyFormat = 6;

/** The format in which runs are repaired, and their clocks resume. Every workflow gets it. */
export const repairFormat = 7;

/** The format that the group of an agent of this type takes up, once all of its replicas offer it. */
export const groupFormatFor = (definition: AgentDefinition): number =>
  formatNeededBy(definition) ?? 5;

/** The newest format whose records an agent of this type may write; undefined if format 4 has them all. */
export function formatNeededBy(
  { asks, requests, activities = {} }: AgentDefinition,
): number | undefined {
  if (isWorkflow({ requests })) return repairFormat;
  if (Object.values(activities).some(({ queue }) => queue !== undefined)) return 5;
  // Both sides of a durable question have such records.
  return (asks ?? requests) !== undefined ? 5 : undefined;
}
