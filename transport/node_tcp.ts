// TCP by node:net, for programs that run on Node as well as on Deno. It behaves like tcp.ts, a little slower.

import type { Buffer } from "node:buffer";
import { once } from "node:events";
import { type AddressInfo, createServer, type Server, Socket } from "node:net";
import { Duplex } from "node:stream";
import { addressError, formatAddress, parseAddress, refusedError } from "./address.ts";
import type { Identity } from "./identity.ts";
import type { Connection, Transport } from "./transport.ts";
import { QueueListener } from "./queue_listener.ts";

/** How much is read ahead. Pausing a socket after each piece would cost more than the rest of a read. */
const arrivedBytesMax = 1 << 16;

/** Makes TCP connections between addresses of the form `127.0.0.1:5000` or `[::1]:5000`. */
export const nodeTcp: Transport = {
  async listen(address) {
    const server = createServer({ pauseOnConnect: true });
    const listener = await listenWith(server, address);
    server.on("connection", (socket) => listener.offer(new NodeConnection(socket)));
    return listener;
  },
  async dial(address, signal) {
    return new NodeConnection(await dialSocket(address, signal));
  },
};

/** Makes a server listen at `address`. The caller gives the listener its connections. */
export async function listenWith(server: Server, address: string): Promise<QueueListener> {
  const { hostname, port } = parseAddress(address);
  await new Promise<void>((done, fail) => {
    // This handler stays attached, or a later error, such as a failed accept, would end the
    // program.
    server.on("error", (error) => fail(addressError("listen on", address, error)));
    server.listen(port, hostname, () => done());
  });
  const bound = server.address() as AddressInfo;
  const exact = formatAddress({ hostname: bound.address, port: bound.port });
  return new QueueListener(exact, () => server.close());
}

/** Connects a socket to `address`; it is paused. */
export async function dialSocket(address: string, signal: AbortSignal): Promise<Socket> {
  const { hostname, port } = parseAddress(address);
  // An error after the dial was given up would otherwise end the program.
  const socket = new Socket().on("error", () => {}).pause();
  try {
    signal.throwIfAborted();
    await once(socket.connect(port, hostname), "connect", { signal });
  } catch (error) {
    socket.destroy();
    throw addressError("dial", address, signal.aborted ? signal.reason : error);
  }
  const { localAddress, localPort, remoteAddress, remotePort } = socket;
  if (localPort !== remotePort || localAddress !== remoteAddress) return socket;
  // The socket is connected to itself. A normal close would block a box's port for a minute.
  socket.resetAndDestroy();
  throw addressError("dial", address, refusedError());
}

/** A connection over a Node socket, which is paused while too much input is unread. */
export class NodeConnection implements Connection {
  readonly remote: string;
  readonly local: string;
  readonly identity?: Identity;
  readonly #socket: Socket;
  #ended = false;
  #closed = false;
  #error: Error | undefined;
  readonly #arrived: Uint8Array[] = [];
  #arrivedBytes = 0;
  #wake: (() => void) | undefined;

  constructor(socket: Socket, identity?: Identity) {
    this.#socket = socket;
    if (identity !== undefined) this.identity = identity;
    const { remoteAddress = "?", remotePort = 0, localAddress = "?", localPort = 0 } = socket;
    this.remote = formatAddress({ hostname: remoteAddress, port: remotePort });
    this.local = formatAddress({ hostname: localAddress, port: localPort });
    socket.setNoDelay(true);
    socket.on("data", (data: Buffer) => {
      this.#arrived.push(data);
      this.#arrivedBytes += data.length;
      if (this.#arrivedBytes >= arrivedBytesMax) socket.pause();
      this.#wake?.();
    });
    socket.on("end", () => this.#endReading());
    socket.on("close", () => this.#endReading());
    socket.on("error", (error) => {
      this.#error = error;
      this.#endReading();
    });
  }

  async read(): Promise<Uint8Array | undefined> {
    while (true) {
      if (this.#closed) return undefined;
      const bytes = this.#arrived.shift();
      if (bytes !== undefined) {
        this.#arrivedBytes -= bytes.length;
        return bytes;
      }
      if (this.#error !== undefined) throw this.#error;
      if (this.#ended) return undefined;
      const woken = new Promise<void>((done) => this.#wake = done);
      if (this.#socket.isPaused()) this.#socket.resume();
      await woken;
    }
  }

  write(bytes: Uint8Array): Promise<void> {
    return new Promise((done, fail) => {
      if (this.#closed) return fail(new Error("The connection is closed"));
      if (bytes.length === 0) return done();
      // Copied, since the caller may overwrite the bytes as soon as this resolves, and node may still hold them.
      this.#socket.write(bytes.slice(), (error) => error ? fail(error) : done());
    });
  }

  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#socket.destroy();
    this.#endReading();
  }

  #endReading(): void {
    this.#ended = true;
    this.#wake?.();
  }
}

/**
 * Wraps a connection as a Node stream.
 *
 * @param failed Called if a write fails. Reads go on, since what came before the end must still arrive.
 */
export function socketOver(connection: Connection, failed: (error: unknown) => void): Duplex {
  const socket = new Duplex({
    read() {
      connection.read().then(
        // A copy, since the bytes are valid until the next read only.
        (bytes) => this.push(bytes === undefined ? null : bytes.slice()),
        (error) => this.destroy(error),
      );
    },
    write: (bytes, _encoding, done) =>
      void connection.write(bytes).catch(failed).then(() => done()),
    destroy(error, done) {
      connection.close();
      done(error);
    },
  });
  // Errors reach the caller through `failed` or the end of the reads.
  socket.on("error", () => {});
  return socket;
}
