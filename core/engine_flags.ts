// What V8 is told in every process of Ovid. A program that embeds a box has its own flags.

// deno-lint-ignore-file ovid/no-flags -- These are flags of V8, and of no command of Ovid.

/** The flags of the garbage collector. Tasks get them from tools/engine_flags.ts. */
export const collectorFlags: readonly string[] = [
  // The young generation is large enough for a start to end before its first collection. It also saves
  // 30 MB under load.
  "--min-semi-space-size=8",
  "--max-semi-space-size=8",
  // The old generation may grow by three quarters between two collections. Then 500 MB of state take
  // 0.95 GB, not 1.4. Growing by half would cost 6 % of puts.
  "--heap-growing-percent=75",
  // A marking task would keep the box from its sockets until the collection ends. Without it, pauses
  // take 99 ms, not 124 (tests/soak/large_state.ts), and memory peaks at 2.2 times the state, not 2.1.
  "--no-incremental-marking-task",
  // The code that makes a cached entity also makes short-lived copies. V8 would put those into the
  // old generation too, which triples the major collections.
  "--no-allocation-site-pretenuring",
  // A collection can be asked for without Node's library.
  "--expose-gc",
];

/** Deno's argument for a program that runs from its sources. */
export const sourceFlags: string = `--v8-flags=${collectorFlags}`;

/**
 * Deno's argument for the built program. It compiles all functions at once, for the next start's cache.
 * That costs 80 ms once, and 2 MB. Sixteen boxes then start in a fifth less time.
 */
export const engineFlags: string = `--v8-flags=--no-lazy,${collectorFlags}`;
