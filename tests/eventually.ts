// How tests wait for real processes and sockets.

/** The longest time between two looks. Most conditions hold much sooner. */
const restMsMax = 10;

/** Waits until `condition` gives something else than undefined or false, and returns that. */
export async function eventually<T>(
  what: string,
  condition: () => T | undefined | false | Promise<T | undefined | false>,
  withinMs = 60_000,
): Promise<T> {
  const deadline = performance.now() + withinMs;
  for (let restMs = 1;; restMs = Math.min(restMs + 1, restMsMax)) {
    const result = await condition();
    if (result !== undefined && result !== false) return result;
    if (performance.now() > deadline) throw new Error(`Not within ${withinMs} ms: ${what}`);
    await new Promise((resolve) => setTimeout(resolve, restMs));
  }
}
