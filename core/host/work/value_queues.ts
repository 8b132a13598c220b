// The queues of one activity with `queue`, one for each value. They are in the store: see core/host/rows/queues.ts.
//
// An activity waits until it is admitted to the window of its value, and stays in the window until it has ended. Admission
// gives it a turn behind all admitted activities of its name, and from there the agenda runs it like any other. A value
// gets its next turn only when it has used the last one, so values take turns however large their windows are.
//
// Memory has only hints of where to look. A start visits each value that has waiting activities, a few in a step.

import { declarationOf } from "../../contract/activity.ts";
import { errorLengthMax, messageOf } from "../../error.ts";
import { keyAfter, keysIn, sortable } from "../../store.ts";
import type { Activity } from "../records/ledger.ts";
import { dataOf, type Step } from "../step.ts";
import type { AgentData } from "../store/overlay.ts";
import {
  activityQueues,
  afterValue,
  behindQueue,
  heldQueue,
  parsePlaceKey,
  parseQueueKey,
  placePrefixOf,
  postponedQueue,
  prefixOf,
  ruleCounter,
} from "../rows/queues.ts";
import { workRulesOf } from "../work_rules.ts";
import { endAttempt } from "./activities.ts";
import { queueFormat, queueRuleOf, queueValueOf } from "./queue_value.ts";

/** How many values each hint in memory may have. */
const valuesMax = 10_000;

/** How many activities are sorted between two notes of progress. */
const notedEvery = 100_000;

export class ValueQueues {
  readonly #name: string;
  readonly #data: AgentData;
  /** Undefined if the code has no `queue` for this activity any more. */
  readonly #rule: number | undefined;
  readonly #concurrency: number;
  /** The values that may be able to admit an activity. */
  readonly #dirty = new Set<string>();
  /** For some values, a key below which nothing waits. It spares a read the rows that were deleted since the last flush. */
  readonly #cursors = new Map<string, string>();
  /** The ids that are left in this pass over the activities that may be stale: stored under another rule, or none. */
  #unsorted: Iterator<string, void> | undefined;
  #needsSort = true;
  #sorted = 0;
  /** The key from which the visit to all values goes on; undefined between two. */
  #visitFrom: string | undefined;
  #needsVisit = true;
  #lastTurn: number | undefined;

  constructor(step: Step, name: string) {
    this.#name = name;
    this.#data = dataOf(step);
    this.#rule = queueRuleOf(step, name);
    this.#concurrency = declarationOf(step.instance.definition, name)?.queue?.concurrency ?? 1;
    if (step.format < queueFormat) step.note("queue.old_format", { name });
  }

  /** Whether no attempt may start, since an earlier activity of its value may not be in its queue yet. */
  get isPaused(): boolean {
    return this.#rule !== undefined && this.#isSorting;
  }

  /** Whether {@linkcode scan} or {@linkcode admit} has anything to do. */
  get hasMore(): boolean {
    return this.#isSorting || this.#isVisiting || this.#dirty.size > 0;
  }

  get #isSorting(): boolean {
    return this.#needsSort || this.#unsorted !== undefined;
  }

  get #isVisiting(): boolean {
    return this.#needsVisit || this.#visitFrom !== undefined;
  }

  /** An activity has begun, started an attempt, changed or ended. */
  follow({ queue, turn = 0, isGivenUp, isRetried }: Activity): void {
    if (isGivenUp) return;
    // A retry waits in its old place, which the cursor has passed.
    if (isRetried && queue !== undefined) this.#cursors.delete(queue.value);
    // A stale activity may have moved to a queue that the pass has left behind.
    if (queue?.rule !== this.#rule) this.#needsSort = true;
    if (this.#isSorting || this.#dirty.size >= valuesMax) this.#needsVisit = true;
    else if (queue !== undefined) this.#dirty.add(queue.value);
    if (turn > (this.#lastTurn ?? Infinity)) this.#lastTurn = turn;
  }

  /** Sorts stale activities into their queues, and then visits all values. Takes at most `limit` of them together. */
  scan(step: Step, limit: number): void {
    for (let count = 0; count < limit; count++) {
      if (this.#isSorting) this.#sortNext(step);
      else if (this.#isVisiting) this.#visitNext(step);
      else return;
    }
  }

  /** Gives a turn to each dirty value that can have one. Returns how many values it has looked at. */
  admit(step: Step, limit: number): number {
    if (this.#isSorting) return 0;
    const values = [...this.#dirty.values().take(limit)];
    for (const value of values) {
      this.#dirty.delete(value);
      this.#admitNext(step, value);
    }
    return values.length;
  }

  #admitNext(step: Step, value: string): void {
    if (!this.#hasRoom(step, value)) return;
    const prefix = placePrefixOf("waiting", this.#name, value);
    const key = this.#firstKey(prefix, this.#cursors.get(value));
    if (key === undefined) return;
    if (this.#cursors.size >= valuesMax) this.#cursors.clear();
    this.#cursors.set(value, keyAfter(key));
    const { id } = parsePlaceKey(key);
    // A damaged row counts as ended.
    if (this.#data.ledger.findWork(id) === undefined) return void this.#dirty.add(value);
    this.#lastTurn = (this.#lastTurn ?? this.#findLastTurn()) + 1;
    step.appendToLedger(["amended", id, { turn: this.#lastTurn }]);
  }

  #hasRoom(step: Step, value: string): boolean {
    const window = windowOf(this.#data, this.#name, value);
    for (const id of window) {
      const latest = this.#data.ledger.findWork(id);
      if (latest === undefined) continue;
      const hasUsedTurn = step.attempts.has(id) ||
        (latest.error ?? latest.isHeld ?? latest.result) !== undefined;
      if (!hasUsedTurn || this.#concurrency === Infinity) return hasUsedTurn;
      const size = 1 + [...window.take(this.#concurrency - 1)].length;
      return workRulesOf(step.instance.definition).hasRoom(size, this.#concurrency, latest);
    }
    return true;
  }

  /** A binary search, since a store lists keys only upwards. */
  #findLastTurn(): number {
    const [fresh] = activityQueues(this.#name);
    if (!this.#data.ledger.queues.has(fresh)) return 0;
    const prefix = prefixOf(fresh);
    let last = 0;
    for (let stride = 2 ** 52; stride >= 1; stride /= 2) {
      if (this.#firstKey(prefix, prefix + sortable(last + stride)) !== undefined) last += stride;
    }
    return last;
  }

  #visitNext(step: Step): void {
    if (this.#visitFrom === undefined) this.#needsVisit = false;
    const key = this.#firstKey(placePrefixOf("waiting", this.#name), this.#visitFrom);
    this.#visitFrom = key && afterValue(key);
    if (key !== undefined) this.#admitNext(step, parsePlaceKey(key).value);
  }

  #sortNext(step: Step): void {
    if (this.#unsorted === undefined) this.#needsSort = false;
    const { value: id } = (this.#unsorted ??= this.#staleIds()).next();
    if (id === undefined) return this.#unsorted = undefined;
    const name = this.#name;
    const rule = this.#rule;
    const work = this.#data.ledger.findWork(id);
    if (work?.kind !== "activity" || work.name !== name || work.queue?.rule === rule) return;
    if (this.#sorted % notedEvery === 0) step.note("queue.sorting", { name, done: this.#sorted });
    this.#sorted++;
    this.#cursors.clear();
    // An attempt from before may be out of turn now.
    if (rule !== undefined) endAttempt(step, id, name, true);
    const queue = rule === undefined ? null : { value: valueOfStale(step, id, work), rule };
    step.appendToLedger(["amended", id, { queue, turn: null }]);
  }

  /** The ids in each queue whose counter leaves room for a stale activity. */
  *#staleIds(): Generator<string, void> {
    const name = this.#name;
    const { rows, ledger: { queues } } = this.#data;
    for (const queue of [behindQueue(name), ...activityQueues(name), postponedQueue, heldQueue]) {
      const current = this.#rule === undefined
        ? undefined
        : queues.get(ruleCounter(name, this.#rule, queue));
      if (queues.get(queue) === current) continue;
      for (const key of keysIn(rows, "queue", prefixOf(queue))) yield parseQueueKey(key).id;
    }
  }

  #firstKey(prefix: string, from = prefix): string | undefined {
    return this.#data.rows.keys("queue", from, 1).find((key) => key.startsWith(prefix));
  }
}

/** The ids of the admitted activities of a value, latest first. */
export function windowOf(
  { rows }: AgentData,
  name: string,
  value: string,
): IteratorObject<string, void> {
  return keysIn(rows, "queue", placePrefixOf("window", name, value))
    .map((key) => parsePlaceKey(key).id);
}

/** No handler is there to fail if `by` does. So the activity keeps its value, or shares the empty one. */
function valueOfStale(step: Step, id: string, work: Activity): string {
  try {
    return queueValueOf(step.instance.definition, work, work.origin.entity);
  } catch (thrown) {
    const error = messageOf(thrown).slice(0, errorLengthMax);
    step.note("queue.no_value", { name: work.name, id, error });
    return work.queue?.value ?? "";
  }
}
