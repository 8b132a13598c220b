// An operator's hold on all work of one activity, including work that begins later. It sets the
// activity's concurrency to zero, so its cost does not depend on how much work waits.
//
// Each shard stores the hold as a held alarm, which never fires. Snapshots, replicas and backups
// thus need no special case, and releases before 0.5.0 keep the entry without acting on it.

import type { ActivityHold } from "../../messages/inspection.ts";
import { holdName } from "../records/ledger.ts";
import { activityQueues, behindQueue, heldAlarmQueue } from "../rows/queues.ts";
import type { Step } from "../step.ts";
import { findWork } from "./work.ts";

const idPrefix = `alarm ${holdName} `;

export function isActivityHeld(step: Pick<Step, "instance">, name: string): boolean {
  return step.instance.data?.ledger.queues.has(heldAlarmQueue) === true &&
    findWork(step, idPrefix + name) !== undefined;
}

export function holdActivity(step: Step, name: string): void {
  step.appendToLedger(["begun", idPrefix + name, {
    kind: "alarm",
    name: holdName,
    key: name,
    // Earlier releases can reshard only work that has an entity.
    origin: { entity: holdName },
    since: Math.floor(step.wallNow),
    at: 0,
    isHeld: true,
  }]);
}

export function releaseActivity(step: Step, name: string): void {
  step.appendToLedger(["ended", idPrefix + name]);
}

/** The holds of this agent or shard, in the order of their names. */
export function holdsIn(step: Pick<Step, "instance">): ActivityHold[] {
  const ledger = step.instance.data?.ledger;
  if (!ledger?.queues.has(heldAlarmQueue)) return [];
  return Array.from(ledger.workIds(idPrefix), (id) => {
    const name = id.slice(idPrefix.length);
    const pending = [...activityQueues(name), behindQueue(name)]
      .reduce((sum, queue) => sum + (ledger.queues.get(queue) ?? 0), 0);
    return { name, since: findWork(step, id)?.since ?? 0, pending };
  });
}

/** Combines the holds of several shards into one for each activity. */
export function mergeHolds(holds: readonly ActivityHold[]): ActivityHold[] {
  return Array.from(Map.groupBy(holds, ({ name }) => name), ([name, parts]) => ({
    name,
    since: Math.min(...parts.map(({ since }) => since)),
    pending: parts.reduce((sum, { pending }) => sum + pending, 0),
  }));
}
