// A load of puts from clients that each have one request under way, and send the next when it is answered.

import { pause } from "../../transport/pause.ts";

/** What the clients of a run request. */
export interface Work {
  /** The value of a put. */
  readonly value: string;
  /** The key for the next operation. */
  nextKey(): string;
}

/** Work on this many keys, used in turn. */
export function workOn(keys: number, valueLength: number): Work {
  let next = 0;
  return { value: "x".repeat(valueLength), nextKey: () => `k${next++ % keys}` };
}

/** A client with one operation under way at a time. */
export interface Client extends Disposable {
  /** @throws {Error} if the operation failed. */
  ask(): Promise<void>;
}

/** A store under test. */
export interface Store extends AsyncDisposable {
  /** Connects a new client to whichever server answers soonest, such as the leader. */
  connect(work: Work): Promise<Client>;
}

/** A client fails after this long without success. */
const patienceMs = 30_000;

/** Clients that work until they are disposed of. */
export class Load implements AsyncDisposable {
  answered = 0;
  /** The longest that an operation took, in milliseconds; may be set back to 0. */
  longestMs = 0;
  readonly #store: Store;
  readonly #work: Work;
  readonly #loops: Promise<unknown>;
  #stopped = false;

  constructor(store: Store, work: Work, clients: number) {
    this.#store = store;
    this.#work = work;
    this.#loops = Promise.all(Array.from({ length: clients }, () => this.#loop()));
    // The error is thrown when the load is disposed of.
    this.#loops.catch(() => this.#stopped = true);
  }

  /** Waits until this many operations have been answered, or the load fails. */
  async reach(answers: number): Promise<void> {
    while (this.answered < answers && !this.#stopped) await pause(10);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stopped = true;
    await this.#loops;
  }

  async #loop(): Promise<void> {
    let client: Client | undefined;
    let began = performance.now();
    while (!this.#stopped) {
      try {
        client ??= await this.#store.connect(this.#work);
        await client.ask();
      } catch (error) {
        // The leader may have changed: the clock keeps running while the client looks for the next one.
        client?.[Symbol.dispose]();
        client = undefined;
        if (performance.now() - began > patienceMs) throw error;
        await pause(10);
        continue;
      }
      const now = performance.now();
      this.longestMs = Math.max(this.longestMs, now - began);
      this.answered++;
      began = now;
    }
    client?.[Symbol.dispose]();
  }
}

/** Operations a second during the next `ms`. */
export async function rateOf(load: Load, ms: number): Promise<number> {
  const [before, began] = [load.answered, performance.now()];
  await pause(ms);
  return (load.answered - before) / (performance.now() - began) * 1000;
}
