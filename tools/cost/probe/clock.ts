// Takes real time away from a measured process, so that the machine's load causes no elections, retries or spent budgets.

interface WakeUp {
  readonly at: number;
  readonly act: () => void;
}

/** A timer of no length stays Deno's own, and needs no tick. */
type Timer = WakeUp | { readonly native: object };

/** Stops the clocks, and returns the function that sets them. Call it before Ovid is loaded. */
export function stopClocks(): (now: number, wallNow: number) => void {
  let time = { now: 0, wallNow: 0 };
  performance.now = () => time.now;
  Date.now = () => time.wallNow;

  // Ovid's timers run on these two functions: see transport/timer.ts.
  const wakeUps = new Set<WakeUp>();
  const internal = Reflect.get(Deno, Reflect.get(Deno, "internal"));
  const { core } = internal;
  internal.core = {
    ...core,
    createSystemTimer(act: () => void, ms: number): Timer {
      if (ms === 0) return { native: core.createSystemTimer(act, 0, true) };
      const wakeUp = { at: time.now + ms, act };
      wakeUps.add(wakeUp);
      return wakeUp;
    },
    cancelTimer(timer: Timer): void {
      if ("native" in timer) core.cancelTimer(timer.native);
      else wakeUps.delete(timer);
    },
  };
  stopIntervals();
  stopIntervalsOfThreads();

  return (now, wallNow) => {
    time = { now, wallNow };
    for (const wakeUp of [...wakeUps]) {
      if (wakeUp.at <= now && wakeUps.delete(wakeUp)) wakeUp.act();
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
