// A TCP proxy on this machine, by which tests block, cut or change a link between real processes.

/** Takes the bytes that one end has sent; they are valid until it has returned. */
export type Pass = (bytes: Uint8Array) => Promise<void>;

/** `run` takes work that the proxy must wait for when it closes. */
type Intercept = (pass: Pass, run: (task: Promise<void>) => void) => Pass;

export interface ProxyOptions {
  /** The port to listen at; default: a free one. */
  readonly port?: number;
  /** Called for each direction of each connection. What it returns gets the bytes in place of the other end. */
  readonly intercept?: Intercept;
}

/** Delays all bytes by `ms`, without limiting the rate. */
export function delayedBy(ms: number): Intercept {
  return (pass, run) => {
    let last: Promise<void> = Promise.resolve();
    return (bytes) => {
      const copy = bytes.slice();
      const due = new Promise((resolve) => setTimeout(resolve, ms));
      // Bytes for a connection that has been closed are lost.
      last = Promise.all([last, due]).then(() => pass(copy)).catch(() => {});
      run(last);
      return Promise.resolve();
    };
  };
}

const hostname = "127.0.0.1";

/** Forwards connections from its own port to that of a target. */
export class Proxy implements AsyncDisposable {
  readonly port: number;
  /** How many connections were cut. */
  cuts = 0;
  readonly #target: number;
  readonly #intercept: Intercept;
  readonly #listener: Deno.TcpListener;
  readonly #ends = new Set<Deno.TcpConn>();
  readonly #tasks = new Set<Promise<void>>();
  #opened: PromiseWithResolvers<void> | undefined;

  constructor(target: number, { port = 0, intercept = (pass) => pass }: ProxyOptions = {}) {
    this.#target = target;
    this.#intercept = intercept;
    this.#listener = Deno.listen({ hostname, port });
    this.port = this.#listener.addr.port;
    this.#run(this.#accept());
  }

  /** Holds back new connections and all bytes until `open`. */
  block(): void {
    this.#opened ??= Promise.withResolvers();
  }

  open(): void {
    this.#opened?.resolve();
    this.#opened = undefined;
  }

  /** Cuts the present connections, even in the middle of a message. */
  cut(): void {
    this.cuts += Math.floor(this.#ends.size / 2);
    this.#close(...this.#ends);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#listener.close();
    this.open();
    while (this.#tasks.size > 0) {
      this.#close(...this.#ends);
      await Promise.race(this.#tasks);
    }
  }

  #run(task: Promise<void>): void {
    const done = task.finally(() => this.#tasks.delete(done));
    this.#tasks.add(done);
  }

  #close(...ends: Deno.TcpConn[]): void {
    for (const end of ends) if (this.#ends.delete(end)) end.close();
  }

  async #accept(): Promise<void> {
    for await (const near of this.#listener) this.#run(this.#join(near));
  }

  async #join(near: Deno.TcpConn): Promise<void> {
    this.#ends.add(near);
    await this.#opened?.promise;
    const far = await Deno.connect({ hostname, port: this.#target }).catch(() => undefined);
    if (far === undefined) return this.#close(near);
    this.#ends.add(far);
    await Promise.all([this.#carry(near, far), this.#carry(far, near)]);
  }

  /** Forwards bytes until either end closes, and then closes both. */
  async #carry(from: Deno.TcpConn, to: Deno.TcpConn): Promise<void> {
    const buffer = new Uint8Array(1 << 16);
    const pass = this.#intercept(async (bytes) => {
      for (let done = 0; done < bytes.length;) done += await to.write(bytes.subarray(done));
    }, (task) => this.#run(task));
    try {
      to.setNoDelay(true);
      while (true) {
        const count = await from.read(buffer);
        await this.#opened?.promise;
        if (count === null) break;
        await pass(buffer.subarray(0, count));
      }
    } catch {
      // One end has gone; the other end must notice.
    }
    this.#close(from, to);
  }
}
