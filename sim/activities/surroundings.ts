// What real activities need of the runtime. Async context tells their calls to `fetch` from those of other tests.
// deno-lint-ignore-file ovid/virtual -- this code runs real async functions

import { AsyncLocalStorage } from "node:async_hooks";

type Fetch = (...args: ConstructorParameters<typeof Request>) => Promise<Response>;

let context: AsyncLocalStorage<Fetch> | undefined;
/** For each replacement of `fetch`, what it has replaced. */
const replaced = new WeakMap<typeof fetch, typeof fetch>();
let holders = 0;

/** How long an attempt may take between two calls, in real time. */
export const silenceMsMax = 30_000;

/** Replaces `fetch` until the last result is disposed. */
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

/** Runs `code`, whose calls go to `own`. */
export function withFetch<T>(own: Fetch, code: () => T): T {
  return (context ??= new AsyncLocalStorage()).run(own, code);
}

/** Resolves when all promises have settled that can. Not by a timer, which never fires in a test that has faked them. */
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
