// Finds the work that waits for an operator: by its own hold, that of its activity, or that of a
// restore. Such work has no index of its own, so this reads the queues in which it can be.

import { parseCursor } from "../../messages/cursor.ts";
import {
  type Inspections,
  isOnHold,
  pageLimits,
  type WorkView,
} from "../../messages/inspection.ts";
import { isMarker } from "../records/ledger.ts";
import {
  heldAlarmQueue,
  heldCounter,
  heldQueue,
  parseQueue,
  parseQueueKey,
  postponedQueue,
  prefixOf,
  queueKeysIn,
} from "../rows/queues.ts";
import { dataOf, type Step } from "../step.ts";
import { holdsIn, isActivityStopped } from "../work/activity_holds.ts";
import { isHeldByRestore } from "../work/restore_hold.ts";
import { findWork, workOfEntity } from "../work/work.ts";
import { findItems, type Found } from "./pages.ts";
import { seekIn, unionOf } from "./seeks.ts";
import { viewOfWork } from "./views.ts";

/** How many pieces of an entity's work are searched for one that is held. */
const searchedMax = 200;

export function listHeld(
  step: Step,
  { name, after, limit = pageLimits.usual }: Inspections["ovid.failing"],
): Found<WorkView> {
  const seeks = queuesWithHolds(step).map(prefixOf).map((prefix) =>
    seekIn(
      (from, size) => queueKeysIn(dataOf(step).rows, prefix, size, from > prefix ? from : prefix),
      limit + 1,
    )
  );
  const itemAt = (key: string) => {
    const { id } = parseQueueKey(key);
    const work = findWork(step, id);
    const view = work && !isMarker(work) ? viewOfWork(step, id, work) : undefined;
    return view && isOnHold(view) && view.name === (name ?? view.name) ? view : undefined;
  };
  return findItems({ seeks: [unionOf(seeks)], itemAt }, { from: parseCursor(after) ?? "", limit });
}

/** Returns a function that names the first held work of an entity. */
export function heldNameOf(step: Step): (key: string) => string | undefined {
  if (queuesWithHolds(step).length === 0) return () => undefined;
  return (key) =>
    workOfEntity(step, key).take(searchedMax).map((each) => viewOfWork(step, ...each))
      .find(isOnHold)?.name;
}

function queuesWithHolds(step: Step): string[] {
  const sizes = step.instance.data?.ledger.queues ?? new Map<string, number>();
  const sizeOf = (queue: string) => sizes.get(queue) ?? 0;
  // A held question stays in the queue of its receiver.
  const holdsQuestions = sizeOf(heldCounter) > sizeOf(heldQueue) + sizeOf(heldAlarmQueue);
  return [...sizes.keys()].filter((queue) => {
    if (queue === heldQueue || queue === heldAlarmQueue) return true;
    if (queue === postponedQueue) return isHeldByRestore(step) || holdsIn(step).length > 0;
    const { kind, name } = parseQueue(queue);
    return kind === "question"
      ? holdsQuestions
      : kind === "activity" && isActivityStopped(step, name);
  });
}
