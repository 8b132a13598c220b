// A marker stores one time of day for an activity as a whole, such as when its hold began. The
// marker of a release (restore_hold.ts) has the id of a restore in place of an activity, and
// that of a generation (generations.ts) stores a count for some keys.
//
// Each shard stores a marker as a held alarm, which never fires. Snapshots, replicas and backups
// thus need no special case.

import type { MarkerName } from "../records/ledger.ts";
import { heldAlarmQueue } from "../rows/queues.ts";
import type { Step } from "../step.ts";
import { findWork } from "./work.ts";

const idOf = (marker: MarkerName, activity: string): string => `alarm ${marker} ${activity}`;

export function hasMarker(
  step: Pick<Step, "instance">,
  marker: MarkerName,
  activity: string,
): boolean {
  return step.instance.data?.ledger.queues.has(heldAlarmQueue) === true &&
    findWork(step, idOf(marker, activity)) !== undefined;
}

export const findMarker = (step: Step, marker: MarkerName, activity: string): number | undefined =>
  findWork(step, idOf(marker, activity))?.since;

export function setMarker(step: Step, marker: MarkerName, activity: string, time: number): void {
  step.appendToLedger(["begun", idOf(marker, activity), {
    kind: "alarm",
    name: marker,
    key: activity,
    // Work without an entity is dropped with the lost state of an agent that has no keys.
    origin: { entity: marker },
    since: Math.floor(time),
    at: 0,
    isHeld: true,
  }]);
}

export function removeMarker(step: Step, marker: MarkerName, activity: string): void {
  step.appendToLedger(["ended", idOf(marker, activity)]);
}

/** The times of all markers with this name, by activity, in the order of the activities' names. */
export function markersIn(step: Pick<Step, "instance">, marker: MarkerName): Map<string, number> {
  const ledger = step.instance.data?.ledger;
  if (!ledger?.queues.has(heldAlarmQueue)) return new Map();
  const prefix = idOf(marker, "");
  return new Map(
    Array.from(ledger.workIds(prefix), (id) => [
      id.slice(prefix.length),
      findWork(step, id)?.since ?? 0,
    ]),
  );
}
