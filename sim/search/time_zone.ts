// Changes the time zone of the process for a repeated run, and finds the code that reads it. The
// simulator replaces the functions that read the clock, but too many depend on the zone to replace
// them all.

import { fieldsOf } from "../../core/data/record.ts";
import { isInHandlers } from "../../core/in_handlers.ts";
import { packageCalling } from "../../core/call_site.ts";
import type { PackageRead } from "../world/simulated_machine.ts";

// deno-lint-ignore ovid/virtual -- The real time zone is what must change.
const surroundings = globalThis;

/**
 * Calls `act` with the process set to a time zone. That has no effect in a worker thread of Node.
 */
export function inTimeZone<T>(zone: string, act: () => T): T {
  const variables: Record<string, unknown> = fieldsOf(fieldsOf(surroundings.process).env);
  const before = variables.TZ;
  variables.TZ = zone;
  try {
    return act();
  } finally {
    if (before === undefined) delete variables.TZ;
    else variables.TZ = before;
  }
}

const localMethods =
  /^(?:[gs]et(?:FullYear|Month|Date|Day|Hours|Minutes|TimezoneOffset)|to(?:Date|Time)?String)$/;

/**
 * Calls `act`, and calls `onRead` whenever a handler reads the local time of a date. For the user's
 * own code, `package` is "".
 */
export function watchingLocalTime<T>(onRead: (read: PackageRead) => void, act: () => T): T {
  const dates = surroundings.Date.prototype;
  const methods = Object.getOwnPropertyNames(dates).filter((name) => localMethods.test(name))
    .map((name) => [name, Reflect.get(dates, name)] as const);
  for (const [name, method] of methods) {
    Reflect.set(dates, name, function watched(this: unknown, ...args: unknown[]) {
      if (isInHandlers()) {
        const caller = packageCalling(watched) ?? { package: "", frame: "" };
        onRead({ ...caller, of: "time zone", call: `${name}()` });
      }
      return Reflect.apply(method, this, args);
    });
  }
  try {
    return act();
  } finally {
    for (const [name, method] of methods) Reflect.set(dates, name, method);
  }
}
