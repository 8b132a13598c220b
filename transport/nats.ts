// The links of a grid whose boxes are too many for a connection between any two: each box has a single connection, to a
// NATS server. A link is a stream of bytes, as with TCP, and each of its ends has a subject of its own.
//
// NATS delivers a message at most once, in its sender's order, and has no backpressure. So messages
// are numbered, a gap breaks the link, and a reader grants its peer credit in bytes. The server
// answers a message that has no subscriber, which tells an end that its peer has died. While a
// wildcard subscriber exists, only silence shows a death.

import { connect, createInbox, type Msg, type NatsConnection } from "@nats-io/transport-node";
import { natsServers } from "../core/grid/nats_servers.ts";
import { messageOf } from "../core/error.ts";
import { addressError, refusedError } from "./address.ts";
import { pause } from "./pause.ts";
import type { Connection, Listener, Transport } from "./transport.ts";
import { QueueListener } from "./queue_listener.ts";
import { unlessAborted } from "./unless_aborted.ts";

/** The options of {@linkcode NatsTransport}. */
export interface NatsOptions {
  /**
   * The address of the server: `nats://127.0.0.1:4222`, or `tls://user:password@nats.example:4222`. The servers of a
   * cluster have commas between them, and are tried in turn.
   */
  readonly url: string;
  /** A word that keeps its addresses apart from those of transports with another word, or with none. */
  readonly namespace?: string | undefined;
}

/** How much one end may send before the other reads. */
const roomBytes = 1 << 18;
/** The most data in one NATS message, unless the server's `max_payload` is smaller. */
const pieceBytesMax = 1 << 16;
/** How many connections may wait to be accepted. */
const backlogMax = 128;
/** How long the server may take to greet a busy machine. */
const connectMs = 10_000;
/** How long to wait for a box to answer, if the server cannot tell whether one listens. */
const claimMs = 1000;
/** How long a subscription may take to reach the other servers of a cluster. */
const spreadMs = 200;
/** How often a box tries to lock an address, and the longest pause between two tries. */
const lockTries = { count: 20, pauseMsMax: 500 };
/** How long closing waits for the remaining data to be sent. */
const closeMs = 1000;
/** The interval of pings to the server. Two unanswered pings mean that the server is lost. */
const pingMs = 2000;

const beatSubject = "ovid-beat";
/** The most programs whose last beat is remembered. */
const beatsMax = 10_000;

const data = 0;
const room = 1;
const end = 2;
const headerBytes = 5;
/** The smallest usable `max_payload`: the size of a flow control message, which cannot be split. */
const payloadBytesMin = headerBytes + 4;

/** Makes connections through a NATS server, and reconnects on demand after losing the server. */
export class NatsTransport implements Transport {
  /** The servers' URLs, in the order in which they are tried. */
  #servers: readonly string[];
  #hub: Promise<Hub> | undefined;
  /** The subject of a listener is this and its address. */
  readonly #prefix: string;

  constructor({ url, namespace }: NatsOptions) {
    this.#servers = natsServers(url);
    this.#prefix = namespace === undefined ? "ovid." : `ovid.${namespace}.`;
  }

  async listen(address: string): Promise<Listener> {
    const exact = address.replace(/:0$/, () => `:${49152 + Math.floor(Math.random() * 16384)}`);
    try {
      return await listenAt(exact, this.#prefix + exact, () => this.#connected());
    } catch (error) {
      throw addressError("listen on", exact, error);
    }
  }

  async dial(address: string, signal: AbortSignal): Promise<Connection> {
    let stream: Stream | undefined;
    try {
      signal.throwIfAborted();
      const hub = await unlessAborted(this.#connected(), signal);
      stream = hub.open(address, this.#prefix + address);
      await unlessAborted(stream.opened, signal);
      return stream;
    } catch (error) {
      stream?.close();
      throw addressError("dial", address, error);
    }
  }

  beat(): void {
    this.#hub?.then((hub) => hub.beat(), () => {});
  }

  /** Closes the connection to the server, once everything written has been sent. */
  async close(): Promise<void> {
    if (this.#hub === undefined) return;
    const closed = new AbortController();
    this.#hub.then(({ client }) => client.close()).catch(() => {}).then(() => closed.abort());
    await pause(closeMs, closed.signal);
  }

  #connected(): Promise<Hub> {
    if (this.#hub !== undefined) return this.#hub;
    const hub = this.#connect();
    const forget = () => {
      if (this.#hub === hub) this.#hub = undefined;
    };
    hub.then(({ client }) => client.closed()).then(forget, forget);
    return this.#hub = hub;
  }

  async #connect(): Promise<Hub> {
    const errors: unknown[] = [];
    for (const url of this.#servers) {
      try {
        const hub = await Hub.connect(url);
        // Try this server last next time: it will just have been lost, and may be slow to fail.
        this.#servers = [...this.#servers.filter((other) => other !== url), url];
        return hub;
      } catch (error) {
        errors.push(error);
      }
    }
    throw errors.length === 1
      ? errors[0]
      : new AggregateError(errors, errors.map(messageOf).join("; "));
  }
}

/** The connection to the server, with the streams that use it. */
class Hub {
  readonly client: NatsConnection;
  readonly url: string;
  // The subject prefix of this connection. It is unique, so nothing meant for an earlier one
  // arrives.
  readonly #inbox = createInbox("ovid");
  readonly streams = new Map<string, Stream>();
  /** When each other connection to the server last had a beat. */
  readonly beats = new Map<string, number>();
  #opened = 0;

  private constructor(client: NatsConnection, url: string) {
    this.client = client;
    this.url = url;
    client.closed().then((error) => {
      const lost = new Error(`lost the NATS server: ${error ? error.message : "closed"}`);
      for (const stream of this.streams.values()) stream.finish(lost);
    });
  }

  /** @param noEcho Whether its own subscriptions get none of its messages. */
  static async connect(url: string, noEcho = false): Promise<Hub> {
    const { protocol, host, username, password } = new URL(url);
    const client = await connect({
      servers: host,
      ...username === ""
        ? {}
        : password === ""
        ? { token: decodeURIComponent(username) }
        : { user: decodeURIComponent(username), pass: decodeURIComponent(password) },
      ...protocol === "tls:" ? { tls: {} } : {},
      timeout: connectMs,
      pingInterval: pingMs,
      reconnect: false,
      noEcho,
    }).catch((error) => {
      throw new Error(`cannot reach the NATS server ${host}: ${error.message}`, { cause: error });
    });
    const hub = new Hub(client, url);
    const { payloadBytes } = hub;
    if (payloadBytes < payloadBytesMin) {
      await client.close();
      throw new Error(
        `the NATS server ${host} has a max_payload of ${payloadBytes}, expected at least ${payloadBytesMin}`,
      );
    }
    await Promise.all([
      hub.hear(`${hub.#inbox}.*`, (message) => hub.#takeMessage(message)).ready,
      hub.hear(beatSubject, ({ reply = "" }) => {
        // Reinsert the entry, so that the map stays ordered by time.
        hub.beats.delete(reply);
        hub.beats.set(reply, performance.now());
        const [oldest = ""] = hub.beats.keys();
        if (hub.beats.size > beatsMax) hub.beats.delete(oldest);
      }).ready,
    ]).catch(async (error) => {
      await client.close();
      throw error;
    });
    return hub;
  }

  /** The size of the largest message. The server may change it, such as to the limit of an account. */
  get payloadBytes(): number {
    return this.client.info?.max_payload ?? Infinity;
  }

  /** Subscribes to a subject. `ready` rejects if the server refuses the subscription. */
  hear(subject: string, take: (message: Msg) => void): { stop(): void; ready: Promise<void> } {
    const refused = Promise.withResolvers<void>();
    const subscription = this.client.subscribe(subject, {
      callback: (error, message) => error === null ? take(message) : refused.reject(error),
    });
    // A refusal comes before the end of the flush.
    const ready = Promise.race([refused.promise, this.flush()]);
    return { stop: () => subscription.unsubscribe(), ready };
  }

  /** Opens a stream to the end with the subject `to`. */
  open(remote: string, to: string): Stream {
    const subject = `${this.#inbox}.${++this.#opened}`;
    const stream = new Stream(this, subject, remote, to);
    this.streams.set(subject, stream);
    stream.grant(roomBytes);
    return stream;
  }

  /** Resolves when the server has read everything sent so far, or is lost. */
  async flush(): Promise<void> {
    // The client's own flush does not end if the server is lost meanwhile.
    await Promise.race([this.client.flush(), this.client.closed()]);
  }

  /**
   * Whether a box listens at `subject`. If some client subscribes to a wildcard, the server cannot
   * tell, so this waits for the box to answer.
   *
   * @param mustAnswer Whether a silent subscriber does not count, since it may be this box's lost connection.
   */
  async hasListener(subject: string, mustAnswer = false): Promise<boolean> {
    const stream = this.open(subject, subject);
    // No box has this subject, so only a wildcard can match it.
    const control = this.open(subject, `${subject}-control`);
    const settled = new AbortController();
    try {
      // Without a receiver, the server says so before it answers the flush.
      await this.flush();
      if (this.client.isClosed()) throw new Error("lost the NATS server");
      if (stream.isOver || (control.isOver && !mustAnswer)) return !stream.isOver;
      const answered = stream.opened.then(() => true, () => false);
      return await Promise.race([answered, pause(claimMs, settled.signal).then(() => false)]);
    } finally {
      settled.abort();
      stream.close();
      control.close();
    }
  }

  beat(): void {
    this.send(this.#inbox, beatSubject);
  }

  send(from: string, to: string, message?: Uint8Array): void {
    if (!this.client.isClosed()) this.client.publish(to, message, { reply: from });
  }

  #takeMessage(message: Msg): void {
    const stream = this.streams.get(message.subject);
    if (stream !== undefined) stream.take(message);
    // The other end may not know yet that this one is closed.
    else if (message.reply && message.data[0] !== end) {
      this.client.publish(message.reply, frameOf(end, 0));
    }
  }
}

/**
 * Calls `act` while no other box does so for this subject. A server cannot reserve a subject, so each box subscribes to
 * that of a lock, and only then looks for another subscriber. Of two that try at once, at least one finds the other.
 */
async function withLock(url: string, subject: string, act: () => Promise<void>): Promise<void> {
  const lock = `ovid.lock.${subject.replaceAll(".", "_")}`;
  // On a connection with an echo, the box would find itself.
  const hub = await Hub.connect(url, true);
  try {
    for (let tries = 0; tries < lockTries.count; tries++) {
      const { stop, ready } = hub.hear(lock, (message) => answerDial(hub, message)?.close());
      await ready;
      if (hub.client.info?.cluster !== undefined) await pause(spreadMs);
      const isFree = !await hub.hasListener(lock);
      if (hub.client.isClosed()) throw new Error("lost the NATS server");
      if (isFree) return await act();
      stop();
      await pause(Math.random() * lockTries.pauseMsMax);
    }
    throw new Deno.errors.AddrInUse();
  } finally {
    await hub.client.close();
  }
}

/** Opens the stream that a message asks for. A dial that was given up may end after it has reached its subject. */
function answerDial(hub: Hub, message: Msg): Stream | undefined {
  const { reply = "", data: [kind] } = message;
  if (reply === "" || kind !== room) return undefined;
  const stream = hub.open(reply, reply);
  stream.take(message);
  return stream;
}

/**
 * Resolves when the server knows of the listener, which resubscribes after each reconnect.
 *
 * @throws {Deno.errors.AddrInUse} if another box listens there. So does `accept`, if one has begun to meanwhile.
 */
async function listenAt(
  address: string,
  subject: string,
  connected: () => Promise<Hub>,
): Promise<Listener> {
  const closed = Promise.withResolvers<void>();
  const queue = new QueueListener(address, closed.resolve);
  let unsubscribe = () => {};
  let isSubscribed = false;
  let isClosed = false;

  function offer(hub: Hub, message: Msg): void {
    const stream = queue.waiting.length < backlogMax ? answerDial(hub, message) : undefined;
    if (stream !== undefined) queue.offer(stream);
  }

  async function subscribe(isAgain = false): Promise<void> {
    const hub = await connected();
    if (isClosed) return;
    await withLock(hub.url, subject, async () => {
      if (await hub.hasListener(subject, isAgain)) {
        const error = new Deno.errors.AddrInUse();
        throw isAgain ? addressError("listen on", address, error) : error;
      }
      if (isClosed) return;
      const { stop, ready } = hub.hear(subject, (message) => offer(hub, message));
      unsubscribe = stop;
      await ready;
    });
    isSubscribed = true;
    hub.client.closed().then(() => {
      isSubscribed = false;
      queue.interrupt(new Error("lost the NATS server"));
    });
  }

  await subscribe();
  return {
    address,
    async accept() {
      // Resubscribe in a loop, since the server may be lost again during the attempt.
      while (!isClosed && !isSubscribed) await Promise.race([subscribe(true), closed.promise]);
      return await queue.accept();
    },
    close() {
      isClosed = true;
      unsubscribe();
      queue.close();
    },
  };
}

class Stream implements Connection {
  readonly remote: string;
  readonly #hub: Hub;
  readonly #subject: string;
  readonly #opened = Promise.withResolvers<void>();
  /** The other end's subject, learned from its first message. */
  #to: string;
  /** The subject prefix of the other program, by which its heartbeats are recognized. */
  #inbox = "";
  readonly #chunks: Uint8Array[] = [];
  /** How many messages were sent and received, as unsigned 32-bit numbers. */
  #sent = 0;
  #received = 0;
  /** How many bytes the other end can take now. */
  #room = 0;
  /** How many bytes the other end may still send, and how many were read since the last grant. */
  #granted = 0;
  #read = 0;
  #over = false;
  #error: Error | undefined;
  #closed = false;
  #wakeReader: (() => void) | undefined;
  #wakeWriter: (() => void) | undefined;

  constructor(hub: Hub, subject: string, remote: string, to: string) {
    this.remote = remote;
    this.#to = to;
    this.#hub = hub;
    this.#subject = subject;
    this.#opened.promise.catch(() => {});
  }

  /** Resolves when the other end has answered. */
  get opened(): Promise<void> {
    return this.#opened.promise;
  }

  /** Whether nothing more will come from the other end. */
  get isOver(): boolean {
    return this.#over;
  }

  get aliveAt(): number | undefined {
    return this.#hub.beats.get(this.#inbox);
  }

  async read(): Promise<Uint8Array | undefined> {
    while (this.#chunks.length === 0 && !this.#over && !this.#closed) {
      await new Promise<void>((resolve) => this.#wakeReader = resolve);
    }
    const chunk = this.#chunks.shift();
    if (chunk === undefined) {
      if (this.#error !== undefined && !this.#closed) throw this.#error;
      return undefined;
    }
    this.#read += chunk.length;
    if (this.#read >= roomBytes / 2) {
      this.grant(this.#read);
      this.#read = 0;
    }
    return chunk;
  }

  async write(bytes: Uint8Array): Promise<void> {
    for (let done = 0; done < bytes.length;) {
      if (this.#over || this.#closed) {
        throw this.#error ?? new Error("Cannot write: the connection is closed");
      }
      const length = Math.min(this.#room, pieceBytesMax, this.#hub.payloadBytes - headerBytes);
      const piece = bytes.subarray(done, done + length);
      if (piece.length === 0) {
        await new Promise<void>((resolve) => this.#wakeWriter = resolve);
        continue;
      }
      this.#room -= piece.length;
      done += piece.length;
      this.#send(data, piece);
    }
  }

  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    if (!this.#over || this.#error !== undefined) this.#send(end);
    this.#chunks.length = 0;
    this.#hub.streams.delete(this.#subject);
    this.#wake();
  }

  /** Lets the other end send `amount` more bytes. */
  grant(amount: number): void {
    const body = new Uint8Array(4);
    new DataView(body.buffer).setUint32(0, amount);
    this.#granted += amount;
    this.#send(room, body);
  }

  take({ data: bytes, reply }: Msg): void {
    if (this.#over) return;
    // The server says that the subject of the other end has no receiver: its process has ended.
    if (bytes.length < headerBytes) return this.finish();
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    const [kind] = bytes;
    if (kind === end) return this.finish();
    if (view.getUint32(1) !== this.#received) return this.finish(new Error("lost a message"));
    this.#received = this.#received + 1 >>> 0;
    if (reply && this.#inbox === "") {
      this.#to = reply;
      this.#inbox = reply.slice(0, reply.lastIndexOf("."));
    }
    if (kind === data) {
      this.#granted -= bytes.length - headerBytes;
      if (this.#granted < 0) return this.finish(new Error("it sent more than there was room for"));
      this.#chunks.push(bytes.subarray(headerBytes));
    } else if (bytes.length < headerBytes + 4) {
      return this.finish(new Error("it sent a grant without an amount"));
    } else this.#room += view.getUint32(headerBytes);
    this.#opened.resolve();
    this.#wake();
  }

  /** Marks the end of the input, with the error that reads will throw, if any. */
  finish(error?: Error): void {
    if (this.#over) return;
    this.#over = true;
    this.#error = error;
    this.#opened.reject(error ?? refusedError());
    this.#wake();
  }

  #send(kind: number, body?: Uint8Array): void {
    this.#hub.send(this.#subject, this.#to, frameOf(kind, this.#sent, body));
    this.#sent = this.#sent + 1 >>> 0;
  }

  #wake(): void {
    this.#wakeReader?.();
    this.#wakeWriter?.();
  }
}

/** Builds a message. The body is copied, since the writer may overwrite it afterwards. */
function frameOf(kind: number, number: number, body: Uint8Array = new Uint8Array()): Uint8Array {
  const message = new Uint8Array(headerBytes + body.length);
  message[0] = kind;
  new DataView(message.buffer).setUint32(1, number);
  message.set(body, headerBytes);
  return message;
}
