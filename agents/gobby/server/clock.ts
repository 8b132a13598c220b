// The master's deadlines: a map by name, and a heap that gives the next one. Every keep-alive prolongs a
// deadline, which leaves the heap alone: the heap is corrected when the old time comes.

import { BinaryHeap } from "@std/data-structures/binary-heap";
import { assert } from "../../../core/error.ts";
import type { DeepReadonly } from "../../../core/data/data.ts";
import { deadlineOf, type TimedOperation } from "../machine/deadlines.ts";
import type { GobbyEvent } from "../machine/event.ts";
import type { GobbyOperation } from "../machine/operation.ts";

/** An operation to send to the group when its time has come. */
export interface Timed {
  readonly operation: DeepReadonly<GobbyOperation>;
  /** How long it takes. */
  readonly ms: number;
  /** When it is due, by the master's clock. */
  at: number;
  /** The time under which the operation is in the heap; Infinity if it is not there. */
  queuedAt: number;
  /** Whether it was sent to the group, which may carry it out at any time. */
  askedFor: boolean;
}

interface Moment {
  readonly at: number;
  readonly name: string;
}

export interface DeadlineClock {
  readonly timed: Map<string, Timed>;
  /** The earliest first. A moment that is not the `queuedAt` of its deadline is void. */
  heap: BinaryHeap<Moment>;
  /** How many of the deadlines are those of keys. */
  keys: number;
}

export function newClock(): DeadlineClock {
  return { timed: new Map(), heap: new BinaryHeap(byTime), keys: 0 };
}

/** The name of an operation's deadline. Operations on the same thing share one deadline. */
export function nameOf(operation: DeepReadonly<GobbyOperation>): string | undefined {
  switch (operation.kind) {
    case "expireSession":
      return sessionName(operation.session);
    case "expireKey":
      return `key ${operation.key}`;
    case "cancelWait":
      return `wait ${operation.ticket}`;
    case "endLockDelay":
      return `delay ${operation.key}`;
    default:
      return undefined;
  }
}

export function sessionName(session: number): string {
  return `session ${session}`;
}

/** Starts a deadline, replacing one of the same name. */
export function beginDeadline(
  clock: DeadlineClock,
  { operation, ms }: DeepReadonly<TimedOperation>,
  now: number,
): void {
  const name = nameOf(operation);
  if (name === undefined) return;
  const before = clock.timed.get(name);
  const at = now + ms;
  const timed = { operation, ms, at, queuedAt: before?.queuedAt ?? Infinity, askedFor: false };
  clock.timed.set(name, timed);
  if (before === undefined && operation.kind === "expireKey") clock.keys++;
  if (at < timed.queuedAt) enqueue(clock, name, timed);
}

/** Gives a deadline its full time again. */
export function prolong(timed: Timed, now: number): void {
  timed.at = Math.max(timed.at, now + timed.ms);
}

/** Takes at most `most` due deadlines off the heap; they stay in `timed`. */
export function takeDue(clock: DeadlineClock, now: number, most: number): string[] {
  const due: string[] = [];
  while (due.length < most) {
    const first = clock.heap.peek();
    if (first === undefined || first.at > now) break;
    clock.heap.pop();
    const timed = clock.timed.get(first.name);
    if (timed === undefined || timed.queuedAt !== first.at) continue;
    if (timed.at > now) {
      enqueue(clock, first.name, timed);
      continue;
    }
    timed.queuedAt = Infinity;
    due.push(first.name);
  }
  return due;
}

/** Puts a deadline that was taken off the heap back into it. */
export function putBack(clock: DeadlineClock, name: string): void {
  const timed = clock.timed.get(name);
  if (timed?.queuedAt === Infinity) enqueue(clock, name, timed);
}

export function nextDue({ heap }: DeadlineClock): number | undefined {
  return heap.peek()?.at;
}

/** Begins and ends deadlines as events say. */
export function followEvent(
  clock: DeadlineClock,
  event: GobbyEvent,
  { term, now }: { readonly term: number; readonly now: number },
): void {
  const deadline = deadlineOf(event, term);
  if (deadline !== undefined) return beginDeadline(clock, deadline, now);
  switch (event.kind) {
    case "keyStored":
      return endDeadline(clock, `key ${event.entry.key}`);
    case "keyDeleted":
      return endDeadline(clock, `key ${event.key}`);
    case "sessionEnded":
      return endDeadline(clock, sessionName(event.session));
    case "lockGranted":
      if (event.ticket !== null) endDeadline(clock, `wait ${event.ticket}`);
      return;
    case "waitEnded":
      return endDeadline(clock, `wait ${event.ticket}`);
    case "lockDelayEnded":
      return endDeadline(clock, `delay ${event.key}`);
  }
}

export function endDeadline(clock: DeadlineClock, name: string): void {
  if (clock.timed.get(name)?.operation.kind === "expireKey") clock.keys--;
  clock.timed.delete(name);
  assert(clock.keys >= 0 && clock.keys <= clock.timed.size, "each deadline of a key counts once");
}

function enqueue(clock: DeadlineClock, name: string, timed: Timed): void {
  timed.queuedAt = timed.at;
  // Deadlines that ended early are still in the heap, so it is made anew when it gets large.
  if (clock.heap.length > 2 * clock.timed.size + 64) clock.heap = heapOf(clock);
  else clock.heap.push({ at: timed.at, name });
}

/** The heap without void moments. */
function heapOf({ timed }: DeadlineClock): BinaryHeap<Moment> {
  const queued = Array.from(timed, ([name, { queuedAt: at }]) => ({ at, name }));
  const heap = new BinaryHeap(byTime);
  // `BinaryHeap.from` passes all items as arguments, and so many would overflow the stack.
  for (const moment of queued.filter(({ at }) => at < Infinity).sort(byTime)) heap.push(moment);
  return heap;
}

function byTime(a: Moment, b: Moment): number {
  return a.at - b.at;
}
