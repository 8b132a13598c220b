// The transport of real grids: TCP without Nagle's delay, which would hold small lines back for 40 ms.

import { addressError, formatAddress, parseAddress, refusedError } from "./address.ts";
import { pause } from "./pause.ts";
import { countSocketEvent } from "./socket_events.ts";
import type { Connection, Listener, Transport } from "./transport.ts";
import { unlessThrown } from "../core/error.ts";

// A connection's read buffer starts small, since thousands of peers may connect and send nothing.
const readBytesMin = 1 << 10;
const readBytesMax = 1 << 16;
/** How long the system may take to fill the buffers of one connection. */
const fillMs = 5;
/**
 * How many connections are accepted before others are read. Deno accepts all that wait in one turn of the event loop, so
 * that a flood of connections would otherwise silence all others for seconds.
 */
const acceptedAtOnce = 48;
/** How many connections may wait to be accepted. Beyond that a client tries again only after a second or more. */
const waitingMax = 4096;

/** Makes TCP connections between addresses of the form `127.0.0.1:5000` or `[::1]:5000`. */
export const tcp: Transport = { listen, dial };

// Async without an await, so that every failure is a rejection.
// deno-lint-ignore require-await
async function listen(address: string): Promise<Listener> {
  const { hostname, port } = parseAddress(address);
  let listener: Deno.TcpListener;
  try {
    listener = Deno.listen({ hostname, port, tcpBacklog: waitingMax });
  } catch (error) {
    throw addressError("listen on", address, error);
  }
  let closed = false;
  let accepted = 0;
  return {
    address: formatAddress(listener.addr as Deno.NetAddr),
    async accept() {
      if (++accepted % acceptedAtOnce === 0) await pause(0);
      try {
        return closed ? undefined : new TcpConnection(await listener.accept());
      } catch (error) {
        if (closed) return undefined;
        throw error;
      }
    },
    close() {
      if (closed) return;
      closed = true;
      listener.close();
    },
  };
}

async function dial(address: string, signal: AbortSignal): Promise<Connection> {
  const { hostname, port } = parseAddress(address);
  try {
    const connection = new TcpConnection(await connect(hostname, port, signal));
    if (connection.local !== connection.remote) return connection;
    await reset(connection);
  } catch (error) {
    throw addressError("dial", address, error);
  }
  throw addressError("dial", address, refusedError());
}

/**
 * Connects with a wrapped signal. `Deno.connect` rechecks its signal after connecting, and would
 * leak the socket if that check threw.
 */
async function connect(hostname: string, port: number, signal: AbortSignal): Promise<Deno.TcpConn> {
  signal.throwIfAborted();
  const own = new AbortController();
  own.signal.throwIfAborted = () => {};
  const abort = () => own.abort();
  signal.addEventListener("abort", abort);
  try {
    // Deno tries all addresses of a name such as localhost, unless told not to. A box has only one of them.
    const connection = await Deno.connect({ hostname, port, signal: own.signal });
    if (signal.aborted) connection.close();
    return connection;
  } finally {
    signal.removeEventListener("abort", abort);
    signal.throwIfAborted();
  }
}

// Closes a socket that is connected to itself. A normal close would block its port for a minute, although a box is
// meant to listen there. With more to send than the system takes, and nothing read, the close becomes a reset.
async function reset(connection: Connection): Promise<void> {
  const writing = connection.write(new Uint8Array(32 << 20)).catch(() => {});
  await pause(fillMs);
  connection.close();
  await writing;
}

class TcpConnection implements Connection {
  readonly remote: string;
  readonly local: string;
  readonly #connection: Deno.TcpConn;
  #buffer = new Uint8Array(readBytesMin);
  #filled = false;
  #closed = false;

  constructor(connection: Deno.TcpConn) {
    countSocketEvent();
    this.#connection = connection;
    this.remote = formatAddress(connection.remoteAddr as Deno.NetAddr);
    this.local = formatAddress(connection.localAddr as Deno.NetAddr);
    // If the connection is broken already, the first read will report it.
    unlessThrown(() => connection.setNoDelay(true));
  }

  async read(): Promise<Uint8Array | undefined> {
    if (this.#filled && this.#buffer.length < readBytesMax) {
      this.#buffer = new Uint8Array(Math.min(8 * this.#buffer.length, readBytesMax));
    }
    try {
      const count = this.#closed ? null : await this.#connection.read(this.#buffer);
      countSocketEvent();
      this.#filled = count === this.#buffer.length;
      return count === null ? undefined : this.#buffer.subarray(0, count);
    } catch (error) {
      if (this.#closed) return undefined;
      throw error;
    }
  }

  async write(bytes: Uint8Array): Promise<void> {
    for (let done = 0; done < bytes.length;) {
      done += await this.#connection.write(done === 0 ? bytes : bytes.subarray(done));
    }
  }

  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#connection.close();
  }
}
