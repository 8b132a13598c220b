// Which entries of a grid start activities.

import type { AgentEntry } from "../core/grid/grid.ts";
import { roleOf, wholeType } from "../core/grid/parts.ts";
import type { HostOptions } from "../core/host/host.ts";

/** Whether an agent starts activities. Of a replicated agent's parts, only the executors do. */
export function startsActivities(
  { type }: AgentEntry,
  definitions: HostOptions["definitions"],
): boolean {
  return (roleOf(type) ?? "executor") === "executor" &&
    Object.keys(definitions.get(wholeType(type))?.activities ?? {}).length > 0;
}
