// Takes real time away from a measured process, so that the machine's load causes no elections, retries or spent budgets.

interface WakeUp {
  readonly at: number;
  readonly act: () => void;
}

type Timer = ReturnType<typeof setTimeout>;

const neverMs = 2 ** 31 - 1;

/** Stops the clocks, and returns the function that sets them. Call it before Ovid is loaded. */
export function stopClocks(): (now: number, wallNow: number) => void {
  let time = { now: 0, wallNow: 0 };
  performance.now = () => time.now;
  Date.now = () => time.wallNow;

  const wakeUps = new Map<Timer, WakeUp>();
  const start = setTimeout;
  const stop = clearTimeout;
  Reflect.set(globalThis, "setTimeout", (act: () => void, ms = 0) => {
    // A timer of no length stays the runtime's own, and needs no tick.
    if (ms === 0) return start(act, 0);
    const timer = start(act, neverMs);
    wakeUps.set(timer, { at: time.now + ms, act });
    return timer;
  });
  Reflect.set(globalThis, "clearTimeout", (timer: Timer) => {
    wakeUps.delete(timer);
    stop(timer);
  });
  stopIntervals();
  stopIntervalsOfThreads();

  return (now, wallNow) => {
    time = { now, wallNow };
    const due = [...wakeUps].filter(([, { at }]) => at <= now).sort(([, a], [, b]) => a.at - b.at);
    for (const [timer, { act }] of due) {
      // An earlier one may have stopped it.
      if (!wakeUps.has(timer)) continue;
      clearTimeout(timer);
      act();
    }
  };
}

/** Intervals drive the watchdogs, whose cost grows with real time. Threads get this function as text. */
function stopIntervals(): void {
  const start = setInterval;
  Reflect.set(globalThis, "setInterval", (act: () => void) => start(act, 2 ** 31 - 1));
}

/** A watchdog's thread would otherwise take the missing beats of the main thread for a stall. */
function stopIntervalsOfThreads(): void {
  const prelude = encodeURIComponent(`(${stopIntervals})();`);
  globalThis.Worker = new Proxy(Worker, {
    construct: (Thread, [url, options]) =>
      new Thread(String(url).replace(/^data:text\/javascript,/, `$&${prelude}`), options),
  });
}
