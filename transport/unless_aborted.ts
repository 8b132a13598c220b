// Stops waiting for a promise when a signal aborts. The work behind the promise goes on.

import { abortable } from "@std/async/abortable";

/** The result of `promise`, unless there is a signal and it aborts first. */
export function unlessAborted<T>(promise: Promise<T>, signal?: AbortSignal): Promise<T> {
  return signal === undefined ? promise : abortable(promise, signal);
}
