// The numbers of the stored formats, which docs/reference/formats.md describes.

import type { AgentDefinition } from "./definition.ts";

/** The newest format that this build reads. */
export const newestFormat = 6;

/** The format in which runs keep their history. Only a workflow with `recover` gets it. */
export const historyFormat = 6;

/** The format that the group of an agent of this type takes up, once all of its replicas offer it. */
export const groupFormatFor = (definition: AgentDefinition): number =>
  formatNeededBy(definition) ?? 5;

/** The newest format whose records an agent of this type may write; undefined if format 4 has them all. */
export function formatNeededBy(
  { asks, requests, activities = {}, "~recover": recover }: AgentDefinition,
): number | undefined {
  if (recover) return historyFormat;
  if (Object.values(activities).some(({ queue }) => queue !== undefined)) return 5;
  // Both sides of a durable question have such records. Every workflow has requests.
  return (asks ?? requests) !== undefined ? 5 : undefined;
}
