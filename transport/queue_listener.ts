// The listener of a transport that is told of its connections, and cannot ask for the next one.

import type { Connection, Listener } from "./transport.ts";

export class QueueListener implements Listener {
  readonly waiting: Connection[] = [];
  #accepting: ((connection: Connection | undefined) => void) | undefined;
  #closed = false;

  constructor(readonly address: string, readonly onClose: () => void) {}

  offer(connection: Connection): void {
    if (this.#closed) return connection.close();
    const accepting = this.#accepting;
    this.#accepting = undefined;
    if (accepting === undefined) this.waiting.push(connection);
    else accepting(connection);
  }

  accept(): Promise<Connection | undefined> {
    const first = this.waiting.shift();
    if (first !== undefined || this.#closed) return Promise.resolve(first);
    return new Promise((resolve) => this.#accepting = resolve);
  }

  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.onClose();
    for (const connection of this.waiting.splice(0)) connection.close();
    this.#accepting?.(undefined);
  }
}
