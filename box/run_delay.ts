// Measures how long this thread was ready to run but had no processor. Processor time would not do in its place: a handler
// that blocks uses none, and yet holds up its box.

import type { BudgetClock } from "../core/host/budget.ts";

/** The longest useful interval between samples. In a longer one, even a quiet machine adds up irrelevant delays. */
const intervalMsMax = 1000;

/** The run delay since the thread began. Only Linux reports it; elsewhere all time counts as used. */
function totalMs(): number {
  try {
    // A prompt for the permission would hold up the box.
    if (Deno.permissions.querySync({ name: "read" }).state !== "granted") return NaN;
    const [, delayNs] = Deno.readTextFileSync("/proc/thread-self/schedstat").split(" ");
    return Number(delayNs) / 1e6;
  } catch {
    return NaN;
  }
}

/** Returns a function that gives the run delay since its last call, which is 0 if unknown, and the time since then. */
function sampler(): (now: number) => { delayMs: number; elapsedMs: number } {
  let last = { at: -Infinity, ms: NaN };
  return (now) => {
    const before = last;
    last = { at: now, ms: totalMs() };
    const elapsedMs = now - before.at;
    const isKnown = elapsedMs <= intervalMsMax && last.ms > before.ms;
    return { delayMs: isKnown ? last.ms - before.ms : 0, elapsedMs };
  };
}

export function measureRunDelay(): Pick<BudgetClock, "runDelayMs" | "runDelayShare"> {
  const forRefunds = sampler();
  const forShares = sampler();
  return {
    runDelayMs: (now) => forRefunds(now).delayMs,
    runDelayShare(now): number {
      const { delayMs, elapsedMs } = forShares(now);
      return delayMs / elapsedMs;
    },
  };
}
