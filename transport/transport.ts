// The byte streams that links use. tcp.ts and memory.ts implement them, and one contract suite tests both.

import type { Proof } from "./identity.ts";

/** A stream of bytes between two ends, in order, until one end closes it. One read and one write at a time. */
export interface Connection extends Proof {
  /** Where the other end is, for logs only: an address is not an identity. */
  readonly remote: string;
  /** Where this end is, if the transport has such addresses. */
  readonly local?: string;
  /** When the other end's last beat (`Transport.beat`) arrived, in monotonic time. */
  readonly aliveAt?: number | undefined;
  /**
   * The next bytes, valid until the next call; `undefined` at the end, and once this end has closed. Rejects if the
   * connection broke.
   */
  read(): Promise<Uint8Array | undefined>;
  /**
   * Resolves when the system has taken all of `bytes`, which may be overwritten from then on. Waits while the other end
   * does not read. Rejects if the connection broke or this end closed.
   */
  write(bytes: Uint8Array): Promise<void>;
  /** Ends both directions at once; pending reads and writes settle. May be called twice. */
  close(): void;
}

/** A place where connections arrive. */
export interface Listener {
  /** The listening address, with the assigned port if port 0 was requested. */
  readonly address: string;
  /** The next connection; `undefined` once closed. Rejects if the system lacks a resource; the caller may try again. */
  accept(): Promise<Connection | undefined>;
  /** Ends a pending accept, and closes connections that were not accepted. May be called twice. */
  close(): void;
}

/** A way to make connections between addresses such as `127.0.0.1:5000`. */
export interface Transport {
  /**
   * Accepts connections at an address.
   *
   * @throws {Error} if the address is taken or does not belong to this machine.
   */
  listen(address: string): Promise<Listener>;
  /**
   * Connects to an address. Rejects if no program listens there, even if the system connects the
   * socket to itself, as it may on an ephemeral port. Also rejects if `signal` aborts first;
   * aborting later changes nothing.
   */
  dial(address: string, signal: AbortSignal): Promise<Connection>;
  /**
   * Sends one heartbeat to the other ends of all connections. Without this method, each connection
   * needs a heartbeat of its own.
   */
  beat?(): void;
  /** Closes any resource that the connections share, once all their data has been sent. */
  close?(): Promise<void>;
}
