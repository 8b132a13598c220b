// Handles uncaught errors in the process of a box. Unlike a program that embeds a box, this process
// has only Ovid's code and the grid's. So it can survive an error without tracing it to an
// activity.

import type { BoxLog, BoxOptions } from "../../box/box_options.ts";
import { catcherOf, thrownIn, uncaughtEvents } from "../../box/devices/strays.ts";
import { strayLogger } from "../../box/telemetry/logger.ts";
import { decodeUrls, isBrokenBelief, messageOf } from "../../core/error.ts";

/** The folder of Ovid's sources, or of the bundled program. */
const ovidFolder = decodeUrls(import.meta.url).replace(/(cli\/box\/)?[^/]*$/, "");

let isSurviving = false;

/**
 * Whether an assertion has failed, or the stack has Ovid's code and none of a user or a package.
 */
export function isOvidsFailure(error: unknown): boolean {
  if (isBrokenBelief(error)) return true;
  const stack = error instanceof Error ? String(error.stack) : "";
  const frames = stack.match(/^\s+at .*\b(?:file|blob):.*/gm) ?? [];
  return frames.length > 0 && frames.every((frame) => decodeUrls(frame).includes(ovidFolder));
}

/** From now on, only Ovid's own code can end this process, by an error or by `exit`. */
export function surviveActivities(log: BoxLog): void {
  const warn = strayLogger(log, "code outside Ovid");
  for (const kind of uncaughtEvents) {
    addEventListener(kind, (event) => {
      if (event.defaultPrevented || isOvidsFailure(thrownIn(event))) return;
      event.preventDefault();
      warn(thrownIn(event));
    });
  }
  const exit = (code: unknown = "") => {
    // The named export `exit` of node:process has already set `_exiting`, which disables
    // `nextTick`.
    Reflect.set(globalThis.process, "_exiting", false);
    throw new Error(
      `Cannot call exit(${code}) in a box, which has other work; throw an error instead`,
    );
  };
  for (const owner of [Deno, globalThis.process]) Reflect.set(owner, "exit", exit);
  isSurviving = true;
}

/**
 * Logs errors thrown outside all handlers. If one comes from a promise or a native timer that an
 * agent started, the box keeps running, since the agent's context accepts no effects by then. A
 * failure of the box itself ends the process.
 */
export function logStrayFailures(
  { log, sources }: BoxOptions & { readonly log: BoxLog },
): Disposable {
  const see = (event: Event) => {
    // The box logs the errors of activities elsewhere.
    if (catcherOf(event) !== undefined) return;
    const error = thrownIn(event);
    const plugins = [...sources?.values() ?? []];
    // The folder of a plugin may have activity code too.
    const isOfAgent = plugins.some((each) => each.placeOf(error)?.startsWith(`${each.file}:`));
    if (isSurviving && !isOfAgent && !isOvidsFailure(error)) return;
    const text = plugins.find((each) => each.placeOf(error) !== undefined)?.messageOf(error);
    if (text === undefined || isBrokenBelief(error)) {
      return log.error(`ends, because no code handles this failure: ${messageOf(error)}`);
    }
    event.preventDefault();
    log.error(`failed after a handler had returned: ${text}; agents cannot use promises`);
  };
  const over = new AbortController();
  for (const kind of uncaughtEvents) addEventListener(kind, see, { signal: over.signal });
  return { [Symbol.dispose]: () => over.abort() };
}
