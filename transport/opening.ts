// Lets a listener or a dialler read the start of a connection (its opening) before its user does.

import type { Identity, Proof } from "./identity.ts";
import type { Connection, Listener } from "./transport.ts";

/** What the opening of a connection has found. */
interface Opened extends Pick<Proof, "trusted"> {
  /** The bytes that the opening has read, and that the connection's user must still get. */
  readonly rest: Uint8Array | undefined;
}

/** A connection that carries data once its opening is over. */
export class OpeningConnection implements Connection {
  readonly remote: string;
  readonly local?: string;
  /** Undefined until the opening is over. */
  trusted: boolean | undefined;
  readonly #connection: Connection;
  #opening: Promise<void> | undefined;
  #rest: Uint8Array | undefined;

  constructor(connection: Connection, opening: Promise<Opened>) {
    this.remote = connection.remote;
    if (connection.local !== undefined) this.local = connection.local;
    this.#connection = connection;
    this.#opening = opening.then(({ trusted, rest }) => {
      this.trusted = trusted;
      if (rest?.length) this.#rest = rest;
      this.#opening = undefined;
    });
    // Reads and writes report the failure.
    this.#opening.catch(() => {});
  }

  /** The peer's identity. Undefined while the wrapped transport's handshake is still running. */
  get identity(): Identity | undefined {
    return this.#connection.identity;
  }

  get aliveAt(): number | undefined {
    return this.#connection.aliveAt;
  }

  read(): Promise<Uint8Array | undefined> {
    if (this.#opening !== undefined) return this.#opening.then(() => this.read());
    const rest = this.#rest;
    if (rest === undefined) return this.#connection.read();
    this.#rest = undefined;
    return Promise.resolve(rest);
  }

  write(bytes: Uint8Array): Promise<void> {
    return this.#opening === undefined
      ? this.#connection.write(bytes)
      : this.#opening.then(() => this.#connection.write(bytes));
  }

  close(): void {
    this.#connection.close();
  }
}

/** A listener that passes each of its connections through `wrap`. */
export function wrapAccepted(listener: Listener, wrap: (each: Connection) => Connection): Listener {
  return {
    address: listener.address,
    accept: () => listener.accept().then((connection) => connection && wrap(connection)),
    close: () => listener.close(),
  };
}
