// An in-memory transport for grids inside one process. It behaves like TCP, with bounded pipes for sockets. Networks
// are isolated from each other.

import { addressError, refusedError } from "./address.ts";
import type { Connection, Listener, Transport } from "./transport.ts";
import { QueueListener } from "./queue_listener.ts";

/** Limits of a memory network. */
export interface MemoryNetworkOptions {
  /** How much one end may write before the other reads: 64 KiB by default. */
  readonly pipeBytesMax?: number;
  /** The most that one read returns: 16 KiB by default. */
  readonly readBytesMax?: number;
  /** How many connections may wait to be accepted: 128 by default. */
  readonly backlogMax?: number;
}

/**
 * A network in memory. An address may be any text; one that ends in `:0` gets a free port.
 *
 * @example
 * ```ts
 * const network = new MemoryNetwork();
 * const listener = await network.listen("127.0.0.1:5000");
 * const near = await network.dial("127.0.0.1:5000", new AbortController().signal);
 * const far = await listener.accept();
 * ```
 */
export class MemoryNetwork implements Transport {
  readonly #limits: Required<MemoryNetworkOptions>;
  readonly #listeners = new Map<string, QueueListener>();
  #nextPort = 49152;
  #dials = 0;

  /** Makes a network on which no program listens yet. */
  constructor(options: MemoryNetworkOptions = {}) {
    this.#limits = { pipeBytesMax: 1 << 16, readBytesMax: 1 << 14, backlogMax: 128, ...options };
  }

  /** Accepts connections at an address, until the listener is closed. */
  // deno-lint-ignore require-await
  async listen(address: string): Promise<Listener> {
    const exact = address.endsWith(":0") ? `${address.slice(0, -1)}${this.#nextPort++}` : address;
    if (this.#listeners.has(exact)) {
      throw new Error(`Cannot listen on ${exact}: the address is in use`);
    }
    const listener = new QueueListener(exact, () => this.#listeners.delete(exact));
    this.#listeners.set(exact, listener);
    return listener;
  }

  /** Connects to the listener at an address. */
  // deno-lint-ignore require-await
  async dial(address: string, signal: AbortSignal): Promise<Connection> {
    if (signal.aborted) {
      throw new Error(`Cannot dial ${address}: given up`, { cause: signal.reason });
    }
    const listener = this.#listeners.get(address);
    if (listener === undefined) throw addressError("dial", address, refusedError());
    if (listener.waiting.length >= this.#limits.backlogMax) {
      throw new Error(`Cannot dial ${address}: ${this.#limits.backlogMax} connections wait there`);
    }
    const there = new Pipe(this.#limits);
    const back = new Pipe(this.#limits);
    listener.offer(connectionOver(`memory:${++this.#dials}`, there, back));
    return connectionOver(address, back, there);
  }
}

function connectionOver(remote: string, incoming: Pipe, outgoing: Pipe): Connection {
  return {
    remote,
    read: () => incoming.read(),
    write: (bytes) => outgoing.write(bytes),
    close() {
      incoming.abandon();
      outgoing.end();
    },
  };
}

// One direction of a connection. As with TCP, the reader still gets what was written before a
// close.
class Pipe {
  readonly #limits: Required<MemoryNetworkOptions>;
  readonly #chunks: Uint8Array[] = [];
  #bytes = 0;
  #ended = false;
  #wakeReader: (() => void) | undefined;
  #wakeWriter: (() => void) | undefined;

  constructor(limits: Required<MemoryNetworkOptions>) {
    this.#limits = limits;
  }

  async read(): Promise<Uint8Array | undefined> {
    while (this.#chunks.length === 0 && !this.#ended) {
      await new Promise<void>((resolve) => this.#wakeReader = resolve);
    }
    // Takes a turn of the event loop, as a real socket does. Otherwise two agents in one process that answer each other
    // would keep every timer from firing.
    await new Promise((resolve) => setImmediate(resolve));
    const chunk = this.#chunks.shift();
    if (chunk === undefined) return undefined;
    const piece = chunk.subarray(0, this.#limits.readBytesMax);
    if (piece.length < chunk.length) this.#chunks.unshift(chunk.subarray(piece.length));
    this.#bytes -= piece.length;
    this.#wake();
    return piece;
  }

  async write(bytes: Uint8Array): Promise<void> {
    for (let done = 0; done < bytes.length;) {
      if (this.#ended) throw new Error("Cannot write: the connection is closed");
      const room = this.#limits.pipeBytesMax - this.#bytes;
      if (room <= 0) {
        await new Promise<void>((resolve) => this.#wakeWriter = resolve);
        continue;
      }
      const piece = bytes.slice(done, done + room);
      this.#chunks.push(piece);
      this.#bytes += piece.length;
      done += piece.length;
      this.#wake();
    }
  }

  /** The writer has closed. */
  end(): void {
    this.#ended = true;
    this.#wake();
  }

  /** The reader has closed, so remaining data is dropped. */
  abandon(): void {
    this.#chunks.length = 0;
    this.end();
  }

  #wake(): void {
    this.#wakeReader?.();
    this.#wakeWriter?.();
  }
}
