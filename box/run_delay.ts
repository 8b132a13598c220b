// Measures how long this thread was ready to run but had no processor. Processor time would not do in its place: a handler
// that blocks uses none, and yet holds up its box.

/** Over a longer time, even a quiet machine adds up delays that say nothing about the present. */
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

/** Returns a function that gives the run delay since its last call, in milliseconds, or 0 if that is unknown. */
export function measureRunDelay(): (now: number) => number {
  let last = { at: -Infinity, ms: NaN };
  return (now) => {
    const before = last;
    last = { at: now, ms: totalMs() };
    return now - before.at <= intervalMsMax && last.ms > before.ms ? last.ms - before.ms : 0;
  };
}
