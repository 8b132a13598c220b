// Pending work: one mechanism for alarms, activities and durable questions. Its beginning is a record of the step that
// asks for it, and its end is a record of the step that handles its outcome. In between it is in the ledger, from which
// each start of the agent takes it up again. So its outcome is handled once, whatever crashes.

import { timerMsMax } from "../agent.ts";
import { messageOf } from "../error.ts";
import { popHeap, pushHeap } from "../heap.ts";
import type { Intent, LedgerRecord, Work } from "./ledger.ts";
import { originOf, type Step, volatilePart } from "./step.ts";

/** The timer for the earliest work that waits for a time of day. */
export const dueTimer = "ovid.due";

/** The timer, with the id as its key, on which the next thing is done for some work. */
export const workTimer = "ovid.work";

/** How much work an agent or a shard may have pending, unless it is in a store. */
export const pendingMax = 1_000_000;

/** The time of day can be set, and goes on while a machine is suspended. So it is looked at this often. */
export const lookMs = 60_000;

/** How much work becomes due in one step. Other mail has its turn in between. */
export const dueAtOnce = 32;

/** How long work waits after its handler has thrown, at first and at most. */
const throwMs = { first: 1000, most: 600_000 };

/** How much of an error is kept. */
export const errorLengthMax = 1000;

type Due = readonly [at: number, id: string];

const isBefore = (a: Due, b: Due) => a[0] < b[0] || (a[0] === b[0] && a[1] < b[1]);

/** A heap of the work that waits for a time of day. An entry counts only while its work has the same `at`. */
function heapOf(step: Step): Due[] {
  return volatilePart(step, "ovid.due", () => []);
}

export function findWork({ instance }: Pick<Step, "instance">, id: string): Work | undefined {
  const { data, ledger } = instance;
  return data === undefined ? ledger?.work.get(id) : data.ledger.findWork(id);
}

/**
 * The number of a new activity or durable question. It follows the time of day, so that an agent that was restored from a
 * backup does not use again what it had used since. Its last two digits are the shard, so that no two shards share one.
 */
export function nextWorkNumber({ instance, wallNow, shard = 0 }: Step): number {
  const last = instance.ledger?.last ?? 0;
  return Math.max(last - last % 100 + 100, Math.floor(wallNow) * 1000) + shard;
}

/** @throws {RangeError} if too much work is pending. */
export function beginWork<I extends Intent>(
  step: Step,
  id: string,
  intent: I,
  { at = 0, number }: { readonly at?: number; readonly number?: number },
): Work<I> {
  const pending = step.instance.ledger?.work;
  if (pending !== undefined && pending.size >= pendingMax && !pending.has(id)) {
    throw new RangeError(`Cannot begin another ${intent.kind}: ${pendingMax} are pending`);
  }
  const work = {
    ...intent,
    origin: originOf(step, intent.kind !== "alarm"),
    since: Math.floor(step.wallNow),
    at,
  };
  step.appendToLedger(number === undefined ? ["begun", id, work] : ["begun", id, work, number]);
  return work;
}

/** Ends some work, and lets the handler serve what its origin served. */
export function completeWork(step: Step, id: string, work: Work): void {
  const { origin } = work;
  step.scope = { key: origin.entity, caller: origin.caller, work: [id, work] };
  step.open(origin.from ?? step.self);
  step.asked = origin.asked;
  endWork(step, id);
}

export function endWork(step: Step, id: string): void {
  step.appendToLedger(["ended", id]);
  // An agenda does that once the handler has returned.
  if (step.instance.agenda === undefined) step.disarmTimer(workTimer, id);
}

/**
 * The record for work whose handler has thrown. It stays pending, and waits longer each time. Otherwise one entity could
 * keep its whole agent busy.
 */
export function postponement(
  id: string,
  { throws = 0 }: Work,
  now: number,
  error: unknown,
): LedgerRecord {
  const why = `its handler threw: ${messageOf(error)}`.slice(0, errorLengthMax);
  return ["delayed", id, "throws", Math.floor(now + waitAfterThrowMs(throws)), why];
}

/** How long work waits after a handler has thrown for it, if that has happened so often before. */
export function waitAfterThrowMs(before: number): number {
  return Math.min(throwMs.first * 2 ** before, throwMs.most);
}

/** Lets the timer of some work go off at its time of day. An agenda finds that in the ledger. */
export function scheduleWork(step: Step, id: string, at: number): void {
  if (step.instance.agenda !== undefined) return;
  const heap = heapOf(step);
  const entry: Due = [at, id];
  pushHeap(heap, entry, isBefore);
  // An alarm that is moved with each message leaves an entry behind each time.
  if (heap.length > 64 && heap.length > 4 * (step.instance.ledger?.work.size ?? 0)) {
    const live = new Map(
      heap.splice(0).filter((each) => isLive(step, each)).map((each) => [each[1], each]),
    );
    for (const each of live.values()) pushHeap(heap, each, isBefore);
  } else if (heap[0] !== entry) return;
  armDue(step, heap);
}

function isLive(step: Step, [at, id]: Due): boolean {
  return findWork(step, id)?.at === at;
}

/** Sets the timers of the work that is due. Each then has a handler of its own, and fails alone. */
export function releaseDue(step: Step): void {
  const heap = heapOf(step);
  const { wallNow } = step;
  let released = 0;
  for (let next = heap[0]; next !== undefined && released < dueAtOnce; next = heap[0]) {
    const counts = isLive(step, next);
    if (counts && next[0] > wallNow) break;
    popHeap(heap, isBefore);
    if (!counts) continue;
    step.armTimer(workTimer, 0, next[1]);
    released++;
  }
  armDue(step, heap);
}

function armDue(step: Step, [next]: readonly Due[]): void {
  if (next === undefined) return step.disarmTimer(dueTimer);
  const waitMs = Math.max(0, Math.ceil(next[0] - step.wallNow));
  step.armTimer(dueTimer, Math.min(waitMs, step.hasWallClock ? lookMs : timerMsMax));
}
