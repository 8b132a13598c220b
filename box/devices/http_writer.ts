// Writes to one client of the device `http`, and never waits for it: a client that is too slow is cut off.

import { Buffer } from "node:buffer";
import type { HttpLimits } from "../../core/contract/devices.ts";
import type { SendQueueLimit, Share } from "../../transport/mesh/backlog.ts";
import type { Clock } from "../../transport/clock.ts";
import { DeadlineTimer } from "../../transport/deadline.ts";
import type { Connection } from "../../transport/transport.ts";

/**
 * A client is behind once a write has taken this long, and its queue then counts towards the box's backlog. If it
 * counted at once, one long event for thousands of streams would fill the backlog, although they all keep up.
 */
const behindMs = 250;

export interface HttpWriterOptions {
  readonly clock: Clock;
  readonly backlog: SendQueueLimit;
  readonly limits: Pick<HttpLimits, "readMs">;
  /** Called when the socket has taken all queued bytes. */
  readonly drained: () => void;
  /** Called when the client is too slow, or has gone. Must close the writer. */
  readonly failed: () => void;
}

export class HttpWriter {
  readonly #connection: Connection;
  readonly #options: HttpWriterOptions;
  readonly #deadline: DeadlineTimer;
  /** The bytes queued behind the write that is under way. */
  #queue: Uint8Array[] = [];
  #waitingBytes = 0;
  /** This client's share of the box's backlog, while the client is behind. */
  #share: Share | undefined;
  #isClosed = false;

  constructor(connection: Connection, options: HttpWriterOptions) {
    this.#connection = connection;
    this.#options = options;
    this.#deadline = new DeadlineTimer(() => this.#late(), options.clock);
  }

  /** The bytes that the socket has not taken yet. */
  get waitingBytes(): number {
    return this.#waitingBytes;
  }

  /** Sends `bytes`, which must not be empty, or change afterwards. */
  write(bytes: Uint8Array): void {
    if (this.#isClosed) return;
    const isIdle = this.#waitingBytes === 0;
    this.#waitingBytes += bytes.length;
    if (isIdle) return this.#send(bytes);
    this.#queue.push(bytes);
    this.#reserve(bytes.length);
  }

  close(): void {
    this.#isClosed = true;
    this.#queue = [];
    this.#deadline.close();
    this.#leaveBacklog();
  }

  #send(bytes: Uint8Array): void {
    this.#deadline.set(this.#share === undefined ? behindMs : this.#options.limits.readMs);
    this.#connection.write(bytes).then(() => this.#sent(bytes.length), this.#options.failed);
  }

  #sent(length: number): void {
    if (this.#isClosed) return;
    this.#waitingBytes -= length;
    if (this.#share !== undefined) this.#options.backlog.release(this.#share, length);
    const [first, second] = this.#queue;
    if (first !== undefined) {
      this.#send(second === undefined ? first : Buffer.concat(this.#queue));
      this.#queue = [];
      return;
    }
    this.#deadline.clear();
    this.#leaveBacklog();
    this.#options.drained();
  }

  #late(): void {
    const { backlog, failed, limits } = this.#options;
    if (this.#share !== undefined) return failed();
    this.#share = backlog.join(failed);
    this.#deadline.set(limits.readMs - behindMs);
    this.#reserve(this.#waitingBytes);
  }

  #reserve(length: number): void {
    const { backlog, failed } = this.#options;
    if (this.#share !== undefined && !backlog.reserve(this.#share, length)) failed();
  }

  #leaveBacklog(): void {
    if (this.#share !== undefined) this.#options.backlog.leave(this.#share);
    this.#share = undefined;
  }
}
