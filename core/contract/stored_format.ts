// The numbers of the stored formats, which docs/reference/formats.md describes.

import type { AgentDefinition } from "./definition.ts";

/** The newest format that this build reads. An agent writes it once all of its replicas can read it. */
export const newestFormat = 5;

/** The newest format whose records an agent of this type may write; undefined if format 4 has them all. */
export function formatNeededBy(
  { asks, requests, activities = {} }: AgentDefinition,
): number | undefined {
  if (Object.values(activities).some(({ queue }) => queue !== undefined)) return 5;
  // Both sides of a durable question have such records. Every workflow has requests.
  return (asks ?? requests) !== undefined ? 5 : undefined;
}
