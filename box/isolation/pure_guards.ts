// Makes the clock and random numbers throw where core/pure_code.ts forbids them. The guards stay for
// the life of the process, so they are plain functions, which V8 inlines, and no proxies. As in the
// simulator, a package may read both, since many do so without any effect on their results.

import { packageCalling } from "../../core/call_site.ts";
import { fieldsOf } from "../../core/data/record.ts";
import { assert } from "../../core/error.ts";
import { isInHandlers } from "../../core/in_handlers.ts";
import { describeImpureCall, impureFunctions, runningPure } from "../../core/pure_code.ts";

let isInstalled = false;

/**
 * Installs the guards. Call it before plugins are loaded: a function that a module has saved earlier is not guarded.
 */
export function installPureGuards(): void {
  if (isInstalled) return;
  isInstalled = true;
  for (const [path, names] of impureFunctions) {
    // Reading `process` would load Node's library. In Deno its clocks call `performance.now`, which is guarded.
    if (path.startsWith("process")) continue;
    const owner = path.split(".").reduce((at, part) => fieldsOf(at[part]), fieldsOf(globalThis));
    for (const name of names) guardFunction(owner, name, `${path}.${name}()`);
  }
  guardDate();
}

function guardFunction(owner: object, name: string, call: string): void {
  const real: unknown = Reflect.get(owner, name);
  assert(typeof real === "function", "the runtime has each impure function");
  const guard = function (this: unknown, ...args: unknown[]): unknown {
    if (runningPure !== undefined) refuse(call, guard);
    return real.apply(this, args);
  };
  Reflect.set(owner, name, guard);
}

function guardDate(): void {
  const Real = globalThis.Date;
  // `Date.length` stays 0, since changing it makes `instanceof` eight times slower.
  function Date(...args: [time: number] | []): unknown {
    if (new.target === undefined) {
      if (runningPure !== undefined) refuse("Date()", Date);
      return Real();
    }
    // A date that is made from a given time is the same each time.
    if (args.length === 0 && runningPure !== undefined) refuse("new Date()", Date);
    if (new.target !== Date || args.length > 1) return Reflect.construct(Real, args, new.target);
    return args.length === 0 ? new Real() : new Real(args[0]);
  }
  const { prototype, now, parse, UTC } = Real;
  prototype.constructor = Object.assign(Date, { prototype, now, parse, UTC });
  Reflect.set(globalThis, "Date", Date);
}

function refuse(call: string, guard: () => unknown): void {
  // In a simulation, the simulator's own guard has already let this call pass.
  if (isInHandlers() || packageCalling(guard) !== undefined) return;
  const error = new TypeError(describeImpureCall(call));
  Error.captureStackTrace(error, guard);
  throw error;
}
