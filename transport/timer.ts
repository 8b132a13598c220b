// Timers for code that runs in every box. Deno's `setTimeout` is Node's, and its first call loads a
// part of Node's library: 5 to 8 ms of processor time and 2 MB, a tenth of a box's start. So all
// timers of a process share one wake-up, an internal timer of Deno. The public way to such a timer,
// `AbortSignal.timeout`, builds an exception each time and cannot be cancelled. Other runtimes get
// `setTimeout`.

import { fieldsOf } from "../core/data/record.ts";
import { assert } from "../core/error.ts";
import { popHeap, pushHeap } from "../core/heap.ts";

/** A running timer, for {@linkcode stopTimer} only. */
export type Timer = Wait | { readonly native: ReturnType<typeof setTimeout> };

interface Wait {
  /** When the timer is due, by `performance.now()`. */
  readonly at: number;
  /** Breaks ties: of two timers that are due together, the one started first fires first. */
  readonly order: number;
  /** The callback; undefined once the timer has fired or was stopped. */
  act: (() => void) | undefined;
}

/**
 * All timers share one system timer. It is reset if it would fire more than this long before the
 * next timer is due.
 */
export const earlyMsMax = 30;

// No runtime supports a delay of more than a 32-bit number of milliseconds.
const wakeUpMsMax = 2 ** 31 - 1;

/** The part of Deno's core that `AbortSignal.timeout` uses. */
interface SystemTimers {
  createSystemTimer(act: () => void, ms: number, keepsAlive: boolean): object;
  cancelTimer(timer: object): void;
}

function findSystemTimers(): SystemTimers | undefined {
  const deno = fieldsOf(Reflect.get(globalThis, "Deno"));
  if (typeof deno.internal !== "symbol") return undefined;
  const { core } = fieldsOf(Reflect.get(deno, deno.internal));
  return hasSystemTimers(core) ? core : undefined;
}

function hasSystemTimers(core: unknown): core is SystemTimers {
  const { createSystemTimer, cancelTimer } = fieldsOf(core);
  return typeof createSystemTimer === "function" && typeof cancelTimer === "function";
}

const system = findSystemTimers();

/** The running timers, as a heap. Those that were stopped stay for a while, since many are stopped early. */
let waits: Wait[] = [];
let running = 0;
let started = 0;
let wakeUp: object | undefined;
let wakeUpAt = Infinity;

const isBefore = (a: Wait, b: Wait) => a.at < b.at || (a.at === b.at && a.order < b.order);

/** Calls `act` once, after `ms` milliseconds or a little later. Keeps the process alive until then, unless stopped. */
export function startTimer(ms: number, act: () => void): Timer {
  if (system === undefined) return { native: setTimeout(act, Math.min(ms, wakeUpMsMax)) };
  // NaN counts as 0, as in `setTimeout`. In the heap, it would hold up all other timers.
  const wait: Wait = { at: performance.now() + (ms > 0 ? ms : 0), order: started++, act };
  pushHeap(waits, wait, isBefore);
  running++;
  setWakeUp();
  return wait;
}

/** Stops a timer. Does nothing if it has gone off or is undefined. */
export function stopTimer(timer: Timer | undefined): void {
  if (timer === undefined) return;
  if ("native" in timer) return clearTimeout(timer.native);
  if (timer.act === undefined) return;
  timer.act = undefined;
  running--;
  assert(running >= 0 && running < waits.length, "every running timer is in the heap");
  if (waits.length <= 2 * running) return;
  // Rebuild the heap without the stopped timers. That is cheap, since the rest are nearly in heap
  // order.
  const left = waits.filter(({ act }) => act !== undefined);
  waits = [];
  for (const wait of left) pushHeap(waits, wait, isBefore);
  if (running === 0) cancelWakeUp();
}

// Sets the shared system timer for the earliest timer. If it is already set for slightly before
// that, it is kept, which is cheaper than resetting it.
function setWakeUp(): void {
  while (waits[0] !== undefined && waits[0].act === undefined) popHeap(waits, isBefore);
  const [next] = waits;
  if (next === undefined || wakeUpAt === -Infinity) return;
  if (next.at >= wakeUpAt && next.at <= wakeUpAt + earlyMsMax) return;
  cancelWakeUp();
  wakeUpAt = next.at;
  const ms = Math.min(wakeUpMsMax, Math.ceil(Math.max(0, next.at - performance.now())));
  wakeUp = system?.createSystemTimer(fireDueTimers, ms, true);
}

function cancelWakeUp(): void {
  if (wakeUp !== undefined) system?.cancelTimer(wakeUp);
  wakeUp = undefined;
  wakeUpAt = Infinity;
}

// Runs the due timers one by one, since each may stop the next.
function fireDueTimers(): void {
  cancelWakeUp();
  // Timers that the callbacks start do not set the wake-up: it is set once, at the end.
  wakeUpAt = -Infinity;
  const now = performance.now();
  try {
    while (waits[0] !== undefined && waits[0].at <= now) {
      const next = popHeap(waits, isBefore);
      const act = next?.act;
      if (next === undefined || act === undefined) continue;
      next.act = undefined;
      running--;
      act();
    }
  } finally {
    cancelWakeUp();
    setWakeUp();
  }
}
