// A clock that stands still until a test advances it, so that no verdict depends on the speed of the machine.
//
// Over the memory network, use `advance` and `advanceUntil`: all that is in flight arrives before time moves on. Real
// sockets, files and workers take real time, which those two would race. There, use `until`, which leaves time alone.

import process from "node:process";
import { assertEquals } from "@std/assert";
import { type Clock, type ClockTimer, systemClock } from "../../transport/clock.ts";
import { pause } from "../../transport/pause.ts";

/** Real time after which a wait counts as hung. */
const hungMs = 60_000;

/** Traffic that never ends must not keep time from moving. */
const settleTurnsMax = 1000;

interface Wait {
  readonly at: number;
  readonly ms: number;
  readonly act: () => void;
}

type Condition = () => boolean | Promise<boolean>;

/** The options of {@linkcode TestClock.until}. */
export interface UntilOptions {
  /** Timers of at most this length go off at once, such as the pauses between dials. Default: none does. */
  readonly skipMsMax?: number;
}

/** See the top of this file. */
export class TestClock implements Clock {
  #now = 0;
  #wallAtZero = Date.UTC(2030, 0, 1);
  /** In the order in which they go off. */
  readonly #waits: Wait[] = [];

  now(): number {
    return this.#now;
  }

  wallNow(): number {
    return this.#wallAtZero + Math.floor(this.#now);
  }

  /** As a real timer, it takes whole milliseconds, and at least one. */
  startTimer(ms: number, act: () => void): ClockTimer {
    const wait: Wait = { at: this.#now + (Math.max(1, Math.ceil(ms)) || 1), ms, act };
    this.#waits.splice(this.#waits.findLastIndex(({ at }) => at <= wait.at) + 1, 0, wait);
    return { stop: () => void this.#remove(wait) };
  }

  /** How many timers are running. Deno's sanitizer does not see them. */
  get timers(): number {
    return this.#waits.length;
  }

  /** Moves the wall time alone, as when the machine was suspended. */
  jumpWall(ms: number): void {
    this.#wallAtZero += ms;
  }

  /** Moves time on while nothing runs, as when the process is held up. The next advance fires the overdue timers. */
  stall(ms: number): void {
    this.#now += ms;
  }

  /** Fires the overdue timers at once, before anything that has arrived is read, as an event loop may after a stall. */
  fireOverdue(): void {
    while (this.#fireNext(this.#now));
  }

  /** Moves time on by `ms`. Fires the timers in order, and settles before and after each. */
  async advance(ms: number): Promise<void> {
    const end = this.#now + ms;
    do await settle(); while (this.#fireNext(end));
    this.#now = Math.max(this.#now, end);
  }

  /**
   * Moves time on from timer to timer, until `condition` holds.
   *
   * @throws {Error} if it does not within `msMax` of this clock's time.
   */
  async advanceUntil(what: string, condition: Condition, msMax = 120_000): Promise<void> {
    const end = this.#now + msMax;
    await poll(what, condition, () => {
      if (this.#waits.length === 0) return false;
      if (this.#fireNext(end)) return true;
      throw new Error(`Not within ${msMax} ms of the test's clock: ${what}`);
    });
  }

  /** Moves time on until `promise` is settled, and returns its result. */
  async run<T>(promise: Promise<T>, msMax?: number): Promise<T> {
    let isSettled = false;
    const end = () => isSettled = true;
    promise.then(end, end);
    await this.advanceUntil("a promise is settled", () => isSettled, msMax);
    return await promise;
  }

  /** Resolves when time has moved on by `ms`. It does not move time itself: use it within `run`. */
  sleep(ms: number): Promise<void> {
    return pause(ms, undefined, this);
  }

  /** Checks `condition` every few milliseconds of this clock, for a minute. Use it within `run`, like `sleep`. */
  async eventually(what: string, condition: Condition): Promise<void> {
    for (const end = this.#now + 60_000; !await condition(); await this.sleep(5)) {
      if (this.#now > end) throw new Error(`Not within a minute of the test's clock: ${what}`);
    }
  }

  /** Waits until `condition` holds, while time stands still. */
  async until(what: string, condition: Condition, options: UntilOptions = {}): Promise<void> {
    const { skipMsMax = -Infinity } = options;
    await poll(what, condition, () => {
      for (const wait of this.#waits.filter(({ ms }) => ms <= skipMsMax)) {
        if (this.#remove(wait)) wait.act();
      }
      return false;
    });
  }

  #fireNext(end: number): boolean {
    const [next] = this.#waits;
    if (next === undefined || next.at > end) return false;
    this.#waits.shift();
    this.#now = Math.max(this.#now, next.at);
    next.act();
    return true;
  }

  #remove(wait: Wait): boolean {
    const index = this.#waits.indexOf(wait);
    if (index >= 0) this.#waits.splice(index, 1);
    return index >= 0;
  }
}

/** Registers a test whose clock jumps to the next timer whenever everything waits. It must do no real I/O. */
export function virtualTimeTest(name: string, body: (clock: TestClock) => Promise<void>): void {
  Deno.test(name, async () => {
    const clock = new TestClock();
    using _ = takeOverShortPauses(clock);
    await clock.run(body(clock));
    assertEquals(clock.timers, 0, "no timer is left running");
  });
}

/**
 * Moves real timers of at most a millisecond to `clock`. A box takes such pauses in real time
 * whatever its clock, as between the pieces of a large value, so that sockets are read. The test's
 * clock would meanwhile jump from timer to timer, the further the faster the machine.
 */
function takeOverShortPauses(clock: TestClock): Disposable {
  const { startTimer } = systemClock;
  systemClock.startTimer = (ms, act) => ms <= 1 ? clock.startTimer(ms, act) : startTimer(ms, act);
  return { [Symbol.dispose]: () => void (systemClock.startTimer = startTimer) };
}

/** Callers share one loop, since each would take the turns of another for work. */
let settling: Promise<void> | undefined;

/** Waits until promises and the memory network have nothing left to do. It counts turns of the event loop, not time. */
export function settle(): Promise<void> {
  return settling ??= (async () => {
    for (let turn = 0; turn < settleTurnsMax; turn++) {
      await new Promise((resolve) => setImmediate(resolve));
      if (!process.getActiveResourcesInfo().includes("Immediate")) break;
    }
    settling = undefined;
  })();
}

/** @param step Returns whether it did something. If not, only real I/O can make the condition hold. */
async function poll(what: string, condition: Condition, step: () => boolean): Promise<void> {
  let hungAt = performance.now() + hungMs;
  for (await settle(); !await condition(); await settle()) {
    if (step()) hungAt = performance.now() + hungMs;
    else if (performance.now() > hungAt) throw new Error(`Not within ${hungMs} ms: ${what}`);
    else await pause(1);
  }
}
