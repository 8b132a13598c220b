// Catches what activity code throws where nothing awaits it: in a forgotten promise, a timer or a listener. The runtime
// would end the process for that. Failures of any other code are left alone, since the box may be part of a program.
//
// Async context tells whose code runs, but Deno 2.9.5 has gaps. It calls the listeners of sockets, and reports the
// errors of timers, in the context of the latest import of a new module. So timers and emitters remember who has made
// them.

import type { AsyncLocalStorage } from "node:async_hooks";
import { importBlob } from "../plugins/import_blob.ts";
import { isBrokenBelief } from "../../core/error.ts";
import { keepFetchAbortable } from "./abortable_fetch.ts";

export type Catcher = (error: unknown) => void;

type Catchers = AsyncLocalStorage<Catcher | undefined>;

type Method = (this: object, ...args: unknown[]) => unknown;

/** The catcher of the code that runs now. It follows that code through promises and callbacks. */
let catchers: Catchers | undefined;

/** The last error that a timer or an emitter threw. The runtime reports it next, unless a caller catches it. */
let thrown: { readonly error: unknown; readonly catcher: Catcher | undefined } | undefined;

const awaitingCode: (() => void)[] = [];

/** Runs `code`, and passes later errors of its promises, timers and listeners to `catcher`. */
export function catchingStrays<T>(catcher: Catcher, code: () => T): T {
  return (catchers ??= install()).run(catcher, code);
}

/** Like {@linkcode catchingStrays}, for code that imports a module. */
export async function importCatchingStrays<T>(
  catcher: Catcher,
  load: () => Promise<T>,
): Promise<T> {
  try {
    return await catchingStrays(catcher, load);
  } finally {
    // Importing an empty module takes the event loop out of the loaded module's async context.
    const empty = URL.createObjectURL(new Blob(["export {};"], { type: "text/javascript" }));
    await importBlob(empty);
    URL.revokeObjectURL(empty);
  }
}

/** Runs the box's own code on behalf of an activity, so that its errors are not blamed on that activity. */
export function outsideActivities(code: () => void): void {
  (catchers ??= install()).run(undefined, code);
}

/** The catcher of the code that runs now. */
export function currentCatcher(): Catcher | undefined {
  return catchers?.getStore();
}

/** Calls `act` before the first activity code of this process runs, or now if some has run. */
export function onActivityCode(act: () => void): void {
  if (catchers === undefined) awaitingCode.push(act);
  else act();
}

/** The names of the runtime's events for failures that no code handles. */
export const uncaughtEvents: readonly string[] = ["unhandledrejection", "error"];

/** The thrown value of one of the {@linkcode uncaughtEvents}. */
export function thrownIn(event: Event): unknown {
  return event instanceof ErrorEvent ? event.error ?? event.message : Reflect.get(event, "reason");
}

/** The catcher for an uncaught error's event, if activity code caused it. Call it in the event's listener. */
export function catcherOf(event: Event): Catcher | undefined {
  if (isBrokenBelief(thrownIn(event))) return undefined;
  return event instanceof ErrorEvent && thrown !== undefined && thrown.error === event.error
    ? thrown.catcher
    : catchers?.getStore();
}

// Runs with the first activity code, since Node's library is slow to load. Never undone: strays may outlive their box.
function install(): Catchers {
  const { AsyncLocalStorage } = globalThis.process.getBuiltinModule("node:async_hooks");
  const storage: Catchers = new AsyncLocalStorage();
  for (const name of uncaughtEvents) {
    addEventListener(name, (event) => {
      const catcher = catcherOf(event);
      if (catcher === undefined) return;
      event.preventDefault();
      catcher(thrownIn(event));
    });
  }
  followTimers(storage);
  followEmitters(storage);
  keepFetchAbortable();
  for (const act of awaitingCode.splice(0)) act();
  return storage;
}

function intercept(
  owner: object,
  name: string,
  apply: (method: Method, self: object, args: unknown[]) => unknown,
): void {
  Reflect.set(owner, name, new Proxy(Reflect.get(owner, name), { apply }));
}

function followTimers(storage: Catchers): void {
  for (const owner of [globalThis, globalThis.process.getBuiltinModule("node:timers")]) {
    for (const name of ["setTimeout", "setInterval", "setImmediate"]) {
      intercept(
        owner,
        name,
        (set, self, [callback, ...rest]) =>
          set.call(self, guarded(callback, storage.getStore()), ...rest),
      );
    }
  }
}

function guarded(callback: unknown, catcher: Catcher | undefined): unknown {
  if (typeof callback !== "function") return callback;
  return function (this: unknown, ...args: unknown[]): void {
    try {
      callback.apply(this, args);
    } catch (error) {
      if (catcher !== undefined && !isBrokenBelief(error)) return catcher(error);
      thrown = { error, catcher };
      throw error;
    }
  };
}

/** Makes the emitters of activity code, and all sockets, emit in the async context in which they were created. */
function followEmitters(storage: Catchers): void {
  const { EventEmitter } = globalThis.process.getBuiltinModule("node:events");
  const makers = new WeakMap<object, Catcher>();
  intercept(EventEmitter, "init", (init, emitter, args) => {
    const catcher = storage.getStore();
    if (catcher !== undefined) makers.set(emitter, catcher);
    return init.apply(emitter, args);
  });
  intercept(EventEmitter.prototype, "emit", (emit, emitter, args) => {
    const catcher = makers.get(emitter);
    const isSocket = "_handle" in emitter;
    if (catcher === undefined && !isSocket) return emit.apply(emitter, args);
    try {
      return storage.run(catcher, () => emit.apply(emitter, args));
    } catch (error) {
      // The runtime has no event for an error in a socket's "close" listener. Other emitters' callers may expect the
      // error.
      if (isSocket && catcher !== undefined && !isBrokenBelief(error)) {
        catcher(error);
        return true;
      }
      thrown = { error, catcher };
      throw error;
    }
  });
}
