// A listener for transports that deliver connections by callback. It queues them for `accept`.

import type { Connection, Listener } from "./transport.ts";

export class QueueListener implements Listener {
  readonly waiting: Connection[] = [];
  #accepting: PromiseWithResolvers<Connection | undefined> | undefined;
  #closed = false;

  constructor(readonly address: string, readonly onClose: () => void) {}

  offer(connection: Connection): void {
    if (this.#closed) return connection.close();
    const accepting = this.#accepting;
    this.#accepting = undefined;
    if (accepting === undefined) this.waiting.push(connection);
    else accepting.resolve(connection);
  }

  accept(): Promise<Connection | undefined> {
    const first = this.waiting.shift();
    if (first !== undefined || this.#closed) return Promise.resolve(first);
    this.#accepting = Promise.withResolvers();
    return this.#accepting.promise;
  }

  /** Rejects the pending accept, if any. */
  interrupt(error: Error): void {
    this.#accepting?.reject(error);
    this.#accepting = undefined;
  }

  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.onClose();
    for (const connection of this.waiting.splice(0)) connection.close();
    this.#accepting?.resolve(undefined);
  }
}
