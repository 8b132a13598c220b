// Tracks whether simulated handlers are running. While they are, sim/world/ambient.ts forbids the
// real clock, files and network. Ovid's own code that needs these on a handler's stack, such as the
// module loader, steps outside.

// deno-lint-ignore ovid/pure -- The guards act on a whole thread, so this flag belongs to the thread.
let isHandling = false;

/** Whether a simulated box is running, and not the test around it. */
export const isInHandlers = (): boolean => isHandling;

/** Calls `act` as a part of a handler, so that the guards apply if they are up. */
export const asHandler = <T>(act: () => T): T => handling(true, act);

/** Calls `act` without the guards of handlers. */
export const outsideHandlers = <T>(act: () => T): T => handling(false, act);

function handling<T>(value: boolean, act: () => T): T {
  const before = isHandling;
  isHandling = value;
  try {
    return act();
  } finally {
    isHandling = before;
  }
}
