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

/** Replaces `fetch` until the last one is closed. */
export class Surroundings {
  /** A test may have faked the timers. */
  readonly #channel = new MessageChannel();

  constructor() {
    holders++;
    const before = globalThis.fetch;
    if (replaced.has(before)) return;
    globalThis.fetch = new Proxy(before, {
      apply(target, self, args) {
        const isLocal = /^(data|blob|file):/.test(String(args[0]));
        return Reflect.apply(isLocal ? target : context?.getStore() ?? target, self, args);
      },
    });
    replaced.set(globalThis.fetch, before);
  }

  /** Runs `code`, whose calls go to `own`. */
  run<T>(own: Fetch, code: () => T): T {
    return (context ??= new AsyncLocalStorage()).run(own, code);
  }

  /** Resolves when all promises have settled that can. One caller at a time. */
  turn(): Promise<void> {
    return new Promise((resolve) => {
      this.#channel.port1.onmessage = () => resolve();
      this.#channel.port2.postMessage(0);
    });
  }

  /** Whether `event` comes within {@linkcode silenceMsMax}. */
  inTime(event: Promise<void>): Promise<boolean> {
    return new Promise((resolve) => {
      const timer = setTimeout(() => resolve(false), silenceMsMax);
      void event.then(() => (clearTimeout(timer), resolve(true)));
    });
  }

  close(): void {
    this.#channel.port1.close();
    this.#channel.port2.close();
    if (--holders === 0) globalThis.fetch = replaced.get(globalThis.fetch) ?? globalThis.fetch;
  }
}
