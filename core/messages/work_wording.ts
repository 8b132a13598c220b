// The words about pending work that the host, the terminal and the page of `ovid watch` share.

import { plural, quote } from "../text/wording.ts";
import type { ActivityHold, BlockedWork } from "./inspection.ts";

/**
 * The prefix of the error of an activity that has succeeded with an unusable result. It is part of
 * the stored format: nothing else marks a success whose result could not be stored.
 */
export const successPrefix = "it has succeeded, but ";

/**
 * Describes blocked work, as in `17 activities waiting behind failing work in queue "acme" of
 * post`.
 */
export function describeBlocked(blocked: BlockedWork): string {
  const { name, behind, waiting, queues, isLowerBound } = blocked;
  const amount = `${isLowerBound ? "at least " : ""}${plural(waiting, "activity", "activities")}`;
  const hasOthers = queues.reduce((sum, each) => sum + each.waiting, 0) < waiting;
  const isOne = queues.length === 1 && !hasOthers;
  const names = queues.map((each) => quote(each.queue) + (isOne ? "" : ` (${each.waiting})`));
  const list = names.join(", ") + (hasOthers ? " and others" : "");
  const which = `${isOne ? "queue" : "queues"} ${list}`;
  return `${amount} waiting behind ${behind} work in ${which} of ${name}`;
}

/** Says which shards have a hold, as in ` in only 1 of 3 shards`; empty if all have it. */
export const describeReach = ({ shards }: Pick<ActivityHold, "shards">): string =>
  shards === undefined ? "" : ` in only ${shards.held} of ${shards.all} shards`;
