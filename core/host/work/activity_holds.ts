// An operator's hold on all work of one activity, including work that begins later. It sets the
// activity's concurrency to zero, so its cost does not depend on how much work waits. Each shard
// stores the hold as a marker.

import type { ActivityHold, ActivityLoad } from "../../messages/inspection.ts";
import { holdName } from "../records/ledger.ts";
import { activityQueues, behindQueue } from "../rows/queues.ts";
import type { Step } from "../step.ts";
import { hasMarker, markersIn, removeMarker, setMarker } from "./markers.ts";
import { isHeldByRestore } from "./restore_hold.ts";

export function isActivityHeld(step: Pick<Step, "instance">, name: string): boolean {
  return hasMarker(step, holdName, name);
}

/** Whether an operator or a restore keeps all attempts of an activity from starting. */
export function isActivityStopped(step: Pick<Step, "instance" | "restore">, name: string): boolean {
  return isActivityHeld(step, name) || isHeldByRestore(step);
}

export function holdActivity(step: Step, name: string): void {
  setMarker(step, holdName, name, step.wallNow);
}

export function releaseActivity(step: Step, name: string): void {
  removeMarker(step, holdName, name);
}

/** How many activities of this name run an attempt, or wait for one. */
export function pendingCountOf(
  { instance: { data } }: Pick<Step, "instance">,
  name: string,
): number {
  return [...activityQueues(name), behindQueue(name)]
    .reduce((sum, queue) => sum + (data?.ledger.queues.get(queue) ?? 0), 0);
}

/** The activities that this agent or shard declares, each with its pending work. */
export function loadsIn(step: Pick<Step, "instance">): ActivityLoad[] {
  return Object.keys(step.instance.definition.activities ?? {})
    .map((name) => ({ name, pending: pendingCountOf(step, name) }));
}

/** Adds up the loads of several shards. */
export function mergeLoads(loads: readonly ActivityLoad[]): ActivityLoad[] {
  return Array.from(Map.groupBy(loads, ({ name }) => name), ([name, parts]) => (
    { name, pending: parts.reduce((sum, { pending }) => sum + pending, 0) }
  ));
}

/** The holds of this agent or shard, in the order of their names. */
export function holdsIn(step: Pick<Step, "instance">): ActivityHold[] {
  return Array.from(
    markersIn(step, holdName),
    ([name, since]) => ({ name, since, pending: pendingCountOf(step, name) }),
  );
}

/**
 * Combines the holds of several shards into one for each activity.
 *
 * @param holds Each is of one shard, or an earlier result of this function.
 * @param all How many shards the agent has.
 */
export function mergeHolds(holds: readonly ActivityHold[], all: number): ActivityHold[] {
  return Array.from(Map.groupBy(holds, ({ name }) => name), ([name, parts]) => {
    const held = parts.reduce((sum, { shards }) => sum + (shards?.held ?? 1), 0);
    return {
      name,
      since: Math.min(...parts.map(({ since }) => since)),
      pending: parts.reduce((sum, { pending }) => sum + pending, 0),
      ...held < all && { shards: { held, all } },
    };
  });
}
