// Diverts the `fetch` calls of real activities, and waits for their async code. Async context tells
// their calls apart from those of other tests.
// deno-lint-ignore-file ovid/virtual -- this code runs real async functions

import { AsyncLocalStorage } from "node:async_hooks";

type Fetch = (...args: ConstructorParameters<typeof Request>) => Promise<Response>;

let context: AsyncLocalStorage<Fetch> | undefined;
/** For each replacement of `fetch`, what it has replaced. */
const replaced = new WeakMap<typeof fetch, typeof fetch>();
let holders = 0;

/** How long an attempt may take between two calls, in real time. */
export const silenceMsMax = 30_000;

/**
 * Replaces the global `fetch`, until every `Disposable` that this function has returned is
 * disposed.
 */
export function divertFetch(): Disposable {
  holders++;
  const before = globalThis.fetch;
  if (!replaced.has(before)) {
    globalThis.fetch = new Proxy(before, {
      apply(target, self, args) {
        const isLocal = /^(data|blob|file):/.test(String(args[0]));
        return Reflect.apply(isLocal ? target : context?.getStore() ?? target, self, args);
      },
    });
    replaced.set(globalThis.fetch, before);
  }
  return { [Symbol.dispose]: restoreFetch };
}

function restoreFetch(): void {
  if (--holders === 0) globalThis.fetch = replaced.get(globalThis.fetch) ?? globalThis.fetch;
}

/** Runs `code`, and sends its calls of `fetch` to `own`. */
export function withFetch<T>(own: Fetch, code: () => T): T {
  return (context ??= new AsyncLocalStorage()).run(own, code);
}

/**
 * Resolves after all pending microtasks have run. It uses no timer, since that would never fire in
 * a test that fakes timers.
 */
export function turnOfEventLoop(): Promise<void> {
  const { port1, port2 } = new MessageChannel();
  return new Promise((resolve) => {
    port1.onmessage = () => {
      // The other port would close only later, and Deno's test runner may report it as a leak.
      port1.close();
      port2.close();
      resolve();
    };
    port2.postMessage(undefined);
  });
}

/** Whether `event` comes within {@linkcode silenceMsMax}. */
export function comesInTime(event: Promise<void>): Promise<boolean> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => resolve(false), silenceMsMax);
    void event.then(() => (clearTimeout(timer), resolve(true)));
  });
}
