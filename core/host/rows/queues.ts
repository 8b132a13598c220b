// The index of pending work in a store. Each piece of work is in one queue, under the key
// `QUEUE ORDER ID`. The queues are:
//
//   alarm set           alarms, by due time
//   alarm failed        alarms whose handlers have thrown, kept apart to delay no other alarm
//   new NAME            activities that have not failed, by start time or by `turn`
//   behind NAME         activities with the option `queue` that are not admitted yet
//   failed NAME         activities that have failed, by the time of their next attempt
//   activity postponed  activities that wait for their handlers, for a deploy, or after crashes,
//                       by due time
//   KIND held           alarms and activities that wait for an operator
//   given up            activities that have failed permanently, by the time of their eviction
//   question TO         durable questions to one agent, by number
//   key generations     the markers of ../work/generations.ts, which are no work
//
// So no queue blocks another, and a scan stops at the first work that is not due. Work is also
// indexed by entity under `of ENTITY ID`, and under `failing ENTITY ID` if it has an error.
//
// An activity with the option `queue` also has a place key, which indexes it by its queue value:
// `waiting NAME VALUE ORDER ID`, earliest first, until it is admitted, and then
// `window NAME VALUE ORDER ID`, latest first. See ../work/value_queues.ts.

import { boundOf, rowKeyOf, sortable, type StoreReader, textOfRowKey } from "../../store.ts";
import { isGeneration, isPostponed, isQueued, numberOf, type Work } from "../records/ledger.ts";

export const freshAlarmQueue = "alarm set";

export const failedAlarmQueue = "alarm failed";

export const alarmQueues = [freshAlarmQueue, failedAlarmQueue] as const;

export const postponedQueue = "activity postponed";

export const heldQueue = "activity held";

export const heldAlarmQueue = "alarm held";

export const behindQueue = (name: string): string => `behind ${name}`;

export const givenUpQueue = "given up";

export const generationQueue = "key generations";

/**
 * The name of the counter of failing work. Counters are stored with the queue sizes, and have no
 * rows.
 */
export const failingCounter = "count failing";
export const heldCounter = "count held";

/**
 * The name of the counter for the activities in `queue` whose queue values were computed by `rule`.
 */
export const ruleCounter = (name: string, rule: number, queue: string): string =>
  `count rule ${name} ${rule} ${queue}`;

/** The activity name in a {@linkcode ruleCounter}; undefined for any other counter. */
export const nameInRuleCounter = (counter: string): string | undefined =>
  counter.startsWith("count rule ") ? counter.split(" ")[2] : undefined;

export function countersOf(work: Work): string[] {
  const { error, isHeld, isGivenUp, queue } = work;
  const counters: string[] = [];
  if (error !== undefined && !isGivenUp) counters.push(failingCounter);
  if (isHeld && !isGeneration(work)) counters.push(heldCounter);
  if (queue !== undefined && work.kind === "activity") {
    counters.push(ruleCounter(work.name, queue.rule, queueOf(work)));
  }
  return counters;
}

/** How many pieces of work a ledger has, given the sizes of its queues and counters. */
export function countWork(sizes: ReadonlyMap<string, number>): number {
  const queues = sizes.entries().filter(([name]) =>
    !name.startsWith("count ") && name !== generationQueue
  );
  return queues.reduce((sum, [, size]) => sum + size, 0);
}

export const activityQueues = (name: string): readonly [fresh: string, failed: string] => [
  `new ${name}`,
  `failed ${name}`,
];

export const questionQueue = (to: string): string => `question ${to}`;

export function queueOf(work: Work): string {
  if (work.kind === "question") return questionQueue(work.to);
  if (work.isGivenUp) return givenUpQueue;
  if (work.isHeld) return isGeneration(work) ? generationQueue : `${work.kind} held`;
  if (isQueued(work)) return behindQueue(work.name);
  if (work.kind === "activity" && isPostponed(work)) return postponedQueue;
  const queues = work.kind === "alarm" ? alarmQueues : activityQueues(work.name);
  return queues[work.error === undefined ? 0 : 1];
}

/**
 * Splits a queue's name into the kind of its work and, for activities, their name. A counter,
 * the given-up queue and the generations hold no pending work, and have no kind.
 */
export function parseQueue(queue: string): { readonly kind?: Work["kind"]; readonly name: string } {
  const [first, name = ""] = queue.split(" ");
  if (first === "count" || queue === givenUpQueue || queue === generationQueue) return { name };
  return { kind: first === "alarm" || first === "question" ? first : "activity", name };
}

/** The key prefix of a queue's rows. */
export const prefixOf = (queue: string): string => rowKeyOf(`${queue} `);

/** Up to `limit` keys of the table `queue` that have this prefix, starting at the key `from`. */
export function queueKeysIn(
  rows: StoreReader,
  prefix: string,
  limit: number,
  from = prefix,
): string[] {
  return rows.keys("queue", from, limit, boundOf(prefix)).filter((key) => key.startsWith(prefix));
}

function orderOf(work: Work): number {
  if (work.kind === "question") return work.number;
  const at = work.kind === "activity" && work.error === undefined && !isPostponed(work)
    ? work.turn ?? work.since
    : work.at;
  return Math.min(Math.max(0, Math.floor(at)), Number.MAX_SAFE_INTEGER);
}

export function queueKeyOf(id: string, work: Work, queue: string = queueOf(work)): string {
  // New activities of one millisecond sort by the numbers in their ids, or else by this fraction.
  const number = work.kind === "activity" && queue.startsWith("new ") ? work.number : undefined;
  const fraction = number === undefined ? "" : `.${sortable(number)}`;
  return `${prefixOf(queue)}${sortable(orderOf(work))}${fraction} ${rowKeyOf(id)}`;
}

export function parseQueueKey(key: string): { readonly order: number; readonly id: string } {
  const from = key.indexOf(" ", key.indexOf(" ") + 1) + 1;
  const to = key.indexOf(" ", from);
  return { order: Number(key.slice(from, to)), id: textOfRowKey(key.slice(to + 1)) };
}

export const entityWorkPrefix = "of ";
export const failingPrefix = "failing ";

/**
 * The part of a key that follows `entityWorkPrefix` or `failingPrefix`. It sorts by entity first, since
 * the separator is below every character of a row key.
 */
export const entityOrderOf = (entity: string | undefined, id: string): string =>
  `${rowKeyOf(entity ?? "")}\x02${rowKeyOf(id)}`;

/** A key that sorts after every {@linkcode entityOrderOf} of an entity. */
export const afterEntity = (rowKey: string): string => `${rowKey}\x03`;

export function parseEntityOrder(order: string): { readonly rowKey: string; readonly id: string } {
  const [rowKey = "", id = ""] = order.split("\x02");
  return { rowKey, id: textOfRowKey(id) };
}

/** The prefix of the place keys of all activities with this name, or only with this queue value. */
export function placePrefixOf(part: "waiting" | "window", name: string, value?: string): string {
  return `${part} ${rowKeyOf(name)}\x02${value === undefined ? "" : `${rowKeyOf(value)}\x02`}`;
}

/**
 * The place key, which indexes an activity by its queue value; undefined for work without `queue`.
 */
export function placeKeyOf(id: string, work: Work | undefined): string | undefined {
  if (work?.queue === undefined || work.kind !== "activity") return undefined;
  const isWaiting = work.turn === undefined;
  const prefix = placePrefixOf(isWaiting ? "waiting" : "window", work.name, work.queue.value);
  const order = isWaiting ? numberOf(id, work) : Number.MAX_SAFE_INTEGER - numberOf(id, work);
  return `${prefix}${sortable(order)}\x02${rowKeyOf(id)}`;
}

export function parsePlaceKey(key: string): { readonly value: string; readonly id: string } {
  const [, value = "", , id = ""] = key.split("\x02");
  return { value: textOfRowKey(value), id: textOfRowKey(id) };
}

/** A key that sorts just after all place keys with the same queue value as `placeKey`. */
export const afterValue = (placeKey: string): string =>
  `${placeKey.split("\x02", 2).join("\x02")}\x03`;
