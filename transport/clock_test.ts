import { assertEquals } from "@std/assert";
import { systemClock } from "./clock.ts";

/** Replaces the runtime's timers by a list of the pending ones, in the order of their starts. */
function recordTimers(): Disposable & { readonly pending: Set<{ act(): void; ms: number }> } {
  const originals = { setTimeout, clearTimeout };
  const pending = new Set<{ act(): void; ms: number }>();
  Object.assign(globalThis, {
    setTimeout(callback: () => void, ms: number) {
      const timer = { ms, act: () => void (pending.delete(timer) && callback()) };
      pending.add(timer);
      return timer;
    },
    clearTimeout: pending.delete.bind(pending),
  });
  return { pending, [Symbol.dispose]: () => void Object.assign(globalThis, originals) };
}

Deno.test("systemClock.startTimer() calls back later, unless the timer is stopped", async () => {
  const heard: string[] = [];
  const last = Promise.withResolvers<void>();
  const stopped = systemClock.startTimer(0, () => heard.push("stopped"));
  systemClock.startTimer(0, () => heard.push("first"));
  systemClock.startTimer(0, last.resolve);
  stopped.stop();
  stopped.stop();
  assertEquals(heard, []);
  await last.promise;
  assertEquals(heard, ["first"]);
});

Deno.test("systemClock.startTimer() rounds up, and takes NaN and a past time for 0", () => {
  using timers = recordTimers();
  for (const ms of [1.2, 5, NaN, -3]) systemClock.startTimer(ms, () => {});
  assertEquals(Array.from(timers.pending, ({ ms }) => ms), [2, 5, 0, 0]);
});

Deno.test("systemClock.startTimer() waits longer than setTimeout can, and can be stopped meanwhile", () => {
  using timers = recordTimers();
  const longestMs = 2 ** 31 - 1;
  let calls = 0;
  systemClock.startTimer(2 * longestMs + 7, () => calls++);
  const delays: number[] = [];
  for (const { ms, act } of timers.pending) {
    assertEquals(calls, 0);
    delays.push(ms);
    act();
  }
  assertEquals([delays, calls], [[longestMs, longestMs, 7], 1]);
  const endless = systemClock.startTimer(Infinity, () => calls++);
  for (const { act } of [...timers.pending]) act();
  endless.stop();
  assertEquals([timers.pending.size, calls], [0, 1]);
});
