// A bare TCP connection of a client with one request under way at a time, so that its own share of the time is small.

import { LineDecoder } from "../../transport/lines.ts";

const encoder = new TextEncoder();

/** A connection is given up after one to two of these times without an answer. */
const silenceMs = 700;

/** Bytes out and bytes in. */
export class Socket implements Disposable {
  readonly #connection: Deno.TcpConn;
  readonly #buffer = new Uint8Array(1 << 14);
  /** One for all reads: a timer for each would take a tenth of the client's processor time. */
  readonly #watch: ReturnType<typeof setInterval>;
  /** Whether a read waits, and has done so since the watch last looked. */
  #waits: "no" | "yes" | "for long" = "no";

  constructor(connection: Deno.TcpConn) {
    this.#connection = connection;
    this.#watch = setInterval(() => {
      if (this.#waits === "for long") this[Symbol.dispose]();
      else if (this.#waits === "yes") this.#waits = "for long";
    }, silenceMs);
  }

  static async open(address: string): Promise<Socket> {
    const [hostname = "", port] = address.split(":");
    const connection = await Deno.connect({ hostname, port: Number(port) });
    connection.setNoDelay(true);
    return new Socket(connection);
  }

  async write(bytes: Uint8Array): Promise<void> {
    for (let done = 0; done < bytes.length;) {
      done += await this.#connection.write(bytes.subarray(done));
    }
  }

  /** Returns the bytes that have arrived; the next read overwrites them. */
  async read(): Promise<Uint8Array> {
    this.#waits = "yes";
    const count = await this.#connection.read(this.#buffer);
    this.#waits = "no";
    if (count === null) throw new Error("The server closed the connection");
    return this.#buffer.subarray(0, count);
  }

  [Symbol.dispose](): void {
    clearInterval(this.#watch);
    try {
      this.#connection.close();
    } catch {
      // It was already closed because the server did not answer.
    }
  }
}

/** Lines out and lines in. */
export class LineSocket implements Disposable {
  readonly #socket: Socket;
  readonly #decoder = new LineDecoder();
  #lines: readonly string[] = [];
  #next = 0;

  constructor(socket: Socket) {
    this.#socket = socket;
  }

  async write(text: string): Promise<void> {
    await this.#socket.write(encoder.encode(text));
  }

  async line(): Promise<string> {
    for (;;) {
      const line = this.#lines[this.#next++];
      if (line !== undefined) return line;
      this.#lines = this.#decoder.push(await this.#socket.read()).lines;
      this.#next = 0;
    }
  }

  [Symbol.dispose](): void {
    this.#socket[Symbol.dispose]();
  }
}
