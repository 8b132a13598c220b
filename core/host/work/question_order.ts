// Keeps the durable questions of one entity to one entity in order. The questions of such a pair
// that have no receipt yet form a queue, and only the first of it is sent. An answer counts as a
// receipt. An agent without `keyedBy` counts as one entity.
//
// A question may also end without a receipt, as by a timeout, while a copy is on its way. The
// receiver then refuses that copy: see ../requests/late_copies.ts.
//
// The queues are volatile. After a start, those of an entity are rebuilt from its stored questions
// when one of them is to be sent, and each question gets its receipt again.

import { ownValue } from "../../data/record.ts";
import { isListing } from "../../messages/inspection.ts";
import type { DurableQuestion } from "../records/ledger.ts";
import { agendaOf, dataOf, type QuestionTurns, type Step, type Turn } from "../step.ts";
import { isTaken } from "./probes.ts";
import { findWork, questionId, questionPrefix, workTimer } from "./work.ts";
import { entityKeyOf } from "../../contract/entity_key.ts";

/** How many stored questions of an entity one handler reads. */
const readAtOnce = 1000;

/** How many entities are remembered to have no question from before the start. */
const checkedMax = 10_000;

/** The queue of one pair, as a doubly linked list. */
interface PairQueue {
  readonly pair: string;
  first: Place | undefined;
  last: Place | undefined;
}

interface Place {
  readonly number: number;
  readonly queue: PairQueue;
  before: Place | undefined;
  after: Place | undefined;
  /** Whether the question was kept back, and so needs a timer when it becomes the first. */
  isWaiting: boolean;
}

/** The unfinished read of an entity's stored questions. */
interface Scan {
  readonly ids: Iterator<string, void>;
  /** The pairs of the questions that have been read or asked so far, by their numbers. */
  readonly pairs: Map<number, string>;
  hasOld: boolean;
}

/**
 * Whether the receiver's host confirms a question, so that later ones can wait for it. That holds
 * for a type that only a deploy will bring, too. A plain message gets no receipt, nor does a list.
 */
export function getsReceipt(step: Step, { to, message: { type } }: DurableQuestion): boolean {
  const receiver = step.declaredBy(to);
  if (receiver === undefined || isListing(type)) return false;
  const answer = ownValue(receiver.requests, type) ?? ownValue(receiver.queries, type);
  return answer !== undefined || !Object.hasOwn(receiver.on, type);
}

function pairOf(step: Step, { origin, to, message }: DurableQuestion): string {
  const keyedBy = step.declaredBy(to)?.keyedBy;
  return JSON.stringify([origin.entity, to, keyedBy && entityKeyOf(message[keyedBy])]);
}

export class QuestionOrder implements QuestionTurns {
  abandonedUpTo: number;
  /** The highest number of a question from before the start. */
  readonly #lastOld: number;
  readonly #queues = new Map<string, PairQueue>();
  readonly #places = new Map<number, Place>();
  /** The scans by entity. The key of an agent without `keyedBy` is the empty string. */
  readonly #scans = new Map<string, Scan>();
  /** The entities whose questions from before the start have been queued. */
  readonly #restored = new Set<string>();
  /** Some of the entities that have no such question. */
  readonly #checked = new Set<string>();
  /** The numbers of the waiting questions that have become the first of their queues. */
  #due: number[] = [];

  /** @param last The highest number of the agent's work so far. */
  constructor(last: number) {
    this.#lastOld = this.abandonedUpTo = last;
  }

  add(step: Step, question: DurableQuestion): void {
    const scan = this.#restore(step, question);
    const { number } = question;
    if (scan !== undefined) scan.pairs.set(number, pairOf(step, question));
    else if (!this.#places.has(number)) this.#append(number, pairOf(step, question));
  }

  takeTurn(step: Step, question: DurableQuestion): Turn {
    if (this.#restore(step, question) !== undefined) return "unknown";
    const place = this.#places.get(question.number);
    if (place === undefined) return "now";
    place.isWaiting = place.before !== undefined;
    if (place.isWaiting) return "later";
    if (!getsReceipt(step, question)) this.remove(question, "received");
    return "now";
  }

  endsOfQueue(number: number): readonly [first: number, last: number] | undefined {
    const { first, last } = this.#places.get(number)?.queue ?? {};
    return first && last && first !== last ? [first.number, last.number] : undefined;
  }

  remove({ number, origin }: DurableQuestion, why: "received" | "abandoned"): void {
    this.#scans.get(origin.entity ?? "")?.pairs.delete(number);
    const place = this.#places.get(number);
    if (place === undefined) return;
    this.#places.delete(number);
    if (why === "abandoned") this.abandonedUpTo = Math.max(this.abandonedUpTo, number);
    const { queue, before, after } = place;
    if (before === undefined) queue.first = after;
    else before.after = after;
    if (after === undefined) queue.last = before;
    else after.before = before;
    if (queue.first === undefined) this.#queues.delete(queue.pair);
    if (before === undefined && after?.isWaiting) this.#due.push(after.number);
  }

  /**
   * Fires the timers of the questions whose turn has come. Call it between handlers, since a
   * handler that throws loses its timers.
   */
  wake(step: Step): void {
    if (this.#due.length === 0) return;
    for (const number of this.#due) {
      if (this.#places.get(number)?.isWaiting) step.armTimer(workTimer, 0, questionId(number));
    }
    this.#due = [];
  }

  #append(number: number, pair: string): void {
    const queue = this.#queues.getOrInsert(pair, { pair, first: undefined, last: undefined });
    const place: Place = { number, queue, before: queue.last, after: undefined, isWaiting: false };
    if (queue.last === undefined) queue.first = place;
    else queue.last.after = place;
    queue.last = place;
    this.#places.set(number, place);
  }

  /**
   * Queues the questions from before the start, if the entity of this question may have any.
   * Returns the scan if it needs further calls.
   */
  #restore(step: Step, { origin: { entity = "" }, to }: DurableQuestion): Scan | undefined {
    if ((agendaOf(step).lowestTo(to) ?? Infinity) > this.#lastOld && !this.#scans.has(entity)) {
      return undefined;
    }
    if (this.#restored.has(entity) || this.#checked.has(entity)) return undefined;
    const scan = this.#scans.getOrInsertComputed(entity, () => ({
      ids: dataOf(step).ledger.workIdsOf(entity, questionPrefix),
      pairs: new Map(),
      hasOld: false,
    }));
    if (!this.#read(step, scan)) return scan;
    this.#scans.delete(entity);
    if (this.#checked.size >= checkedMax) this.#checked.clear();
    (scan.hasOld ? this.#restored : this.#checked).add(entity);
    for (const [number, pair] of [...scan.pairs].sort(([a], [b]) => a - b)) {
      if (!this.#places.has(number)) this.#append(number, pair);
    }
  }

  /** Reads the next questions of a scan. Returns whether it has reached the end. */
  #read(step: Step, scan: Scan): boolean {
    for (let count = 0; count < readAtOnce; count++) {
      const { value: id } = scan.ids.next();
      if (id === undefined) return true;
      const work = Number(id.slice(questionPrefix.length)) > this.#lastOld
        ? undefined
        : findWork(step, id);
      if (work?.kind !== "question") continue;
      scan.hasOld = true;
      if (work.result === undefined && !isTaken(step, work.number)) {
        scan.pairs.set(work.number, pairOf(step, work));
      }
    }
    return false;
  }
}
