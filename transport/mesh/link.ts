// One connection between two boxes: lines go out through a bounded queue, and come in through a bounded decoder. It
// knows neither frames nor boxes.
//
// Lines leave in order until the link is congested. Ordinary lines then wait, and urgent ones
// overtake them. Nothing can overtake in the system's buffers, which hold megabytes, so boxes also
// acknowledge what they have read (flow control).
//
// A link begins with a short line limit in both directions. The peer's hello may raise it.

import { shortLineBytesMax } from "../../core/data/lengths.ts";
import { bulkGrace, largeValueLength } from "../../core/messages/bulk.ts";
import { assert, messageOf } from "../../core/error.ts";
import { SendQueueLimit, type Share } from "./backlog.ts";
import type { Clock, ClockTimer } from "../clock.ts";
import { blockCharacters, LineQueue } from "./line_queue.ts";
import { LineDecoder } from "../lines.ts";
import { fragmentsOf, Reassembly } from "./fragments.ts";
import type { LongReads } from "./long_reads.ts";
import type { ReadThrottle } from "./read_pacer.ts";
import type { Connection } from "../transport.ts";

export interface LinkLimits {
  /** The longest line, in bytes, sent or received, once the peer has said hello. */
  readonly lineBytesMax: number;
  /**
   * How many characters may wait to be written. When the queue is full, the newest line is refused, so accepted lines
   * stay in order, and a protocol that resends loses nothing. Ordinary lines that wait take no room from urgent ones.
   */
  readonly queueCharactersMax: number;
  /** A limit shared with other queues. Default: a limit for this link alone. */
  readonly backlog?: SendQueueLimit;
}

/** The events of a link. None follow `closed`. */
export interface LinkEvents {
  /** This many of the newest lines in the queue were dropped: other readers needed the room. */
  dropped?(lines: number): void;
  /** Lines that arrived together; empty if only the middle of a line arrived. */
  lines(lines: readonly string[]): void;
  /** A further part of a long line has arrived. */
  bulk?(): void;
  closed(reason: string): void;
}

/** Why a line was refused. */
export type LinkRefusal = "the queue is full" | "the line is too long" | "the link is closed";

/** With flow control: how many bytes may be unacknowledged before ordinary lines wait. */
export const windowBytes = 512 << 10;
const acknowledgedEveryBytes = windowBytes / 4;

/** Only a few links may read a long line at once. The others check this often whether they may. */
const turnMs = 10;

// The size of a write: three TLS records. In Deno's TLS, each write is costly, and a larger one
// takes several slow steps. For plain TCP, the size does not matter.
const writeBytes = 3 << 14;
// The longest text that `encodeShortAscii` handles. TextEncoder is faster for longer ones.
const shortMax = 64;
const encoder = new TextEncoder();
const nothing = new Uint8Array(0);

/**
 * A connection in use. Lines sent in one turn of the event loop, or during a write, share one write, which is many
 * times faster than a write for each.
 */
export class Link {
  /** Where the other end is, for logs only. */
  readonly remote: string;
  /** Set if this link's reads are paced together with those of other links. */
  pace: ReadThrottle | undefined;
  /** Set if this link shares a limit on incomplete long lines with other links. */
  longReads: LongReads | undefined;
  readonly #connection: Connection;
  readonly #limits: LinkLimits;
  readonly #events: LinkEvents;
  readonly #clock: Clock;
  #isRunning = false;
  #closed = false;
  #heardAt: number;
  #bytesIn = 0;
  #bytesOut = 0;
  readonly #decoder: LineDecoder;
  /** The longest line that the peer reads, in bytes. */
  #peerBytesMax: number;
  /** Set if long lines travel in fragments. */
  #reassembly: Reassembly | undefined;
  /** When a long line was last under way, in either direction. */
  #bulkAt = -Infinity;
  /**
   * The lines that `sendOnce` has queued. Each has left the queue once `end` characters in total
   * have been written.
   */
  #repeatable: { readonly line: string; readonly end: number }[] = [];
  /** How many characters have left the queue. */
  #written = 0;

  /** The lines that are next to be written. No urgent line can overtake them. */
  readonly #ready = new LineQueue();
  /** The non-urgent lines queued while the link was congested. Urgent lines overtake them. */
  readonly #waiting = new LineQueue();
  /** Formats an acknowledgement; undefined without flow control. */
  #formatAcknowledgement: ((bytesIn: number) => string) | undefined;
  #acknowledgementTimer: ClockTimer | undefined;
  #owesAcknowledgement = false;
  /** How many bytes this end has acknowledged, and how many the peer has. */
  #acknowledgedIn = 0;
  #acknowledgedOut = Infinity;
  /**
   * Roughly how many bytes will have been written once the latest block that congestion held back
   * is out.
   */
  #admittedUntil = 0;
  #beat: string | undefined;
  #buffer = nothing;
  #writing = false;
  #writer: Promise<void> = Promise.resolve();
  readonly #backlog: SendQueueLimit;
  /** This link's share of the backlog: the characters that are queued or being written. */
  readonly #share: Share;

  constructor(connection: Connection, limits: LinkLimits, events: LinkEvents, clock: Clock) {
    this.remote = connection.remote;
    this.#connection = connection;
    this.#limits = limits;
    this.#events = events;
    this.#clock = clock;
    this.#heardAt = clock.now();
    this.#peerBytesMax = Math.min(limits.lineBytesMax, shortLineBytesMax);
    this.#decoder = new LineDecoder(this.#peerBytesMax);
    this.#backlog = limits.backlog ?? new SendQueueLimit();
    this.#share = this.#backlog.join(() => this.#dropNewest());
  }

  get closed(): boolean {
    return this.#closed;
  }

  /** Milliseconds since anything arrived, or since the link began. */
  get silentMs(): number {
    return this.#clock.now() - Math.max(this.#heardAt, this.#connection.aliveAt ?? 0);
  }

  /** Whether the peer's silence may be due to its work on a large value. */
  get isPeerBusy(): boolean {
    return this.#clock.now() - this.#bulkAt < bulkGrace.forMs &&
      this.silentMs < bulkGrace.silenceMs;
  }

  /** Whether a long line has begun to arrive, and is incomplete. */
  get isReadingBulk(): boolean {
    return this.#decoder.keptBytes >= blockCharacters;
  }

  /** Whether a large value is still being sent or received. */
  get isTransferring(): boolean {
    return this.isReadingBulk || (this.#share.size >= largeValueLength && this.isPeerBusy);
  }

  get queuedCharacters(): number {
    return this.#ready.characters + this.#waiting.characters;
  }

  get bytesIn(): number {
    return this.#bytesIn;
  }

  get bytesOut(): number {
    return this.#bytesOut;
  }

  /** Reads until the link is closed; call it once. Resolves when reading and writing have ended. */
  async run(): Promise<void> {
    assert(!this.#isRunning, "a link has one reader");
    this.#isRunning = true;
    await this.#read();
    await this.#writer;
  }

  /** Raises the line limits once the peer has identified itself. `lineBytes` is from its hello. */
  identified(lineBytes: unknown): void {
    const { lineBytesMax } = this.#limits;
    this.#decoder.lineBytesMax = lineBytesMax;
    if (typeof lineBytes !== "number") return;
    this.#peerBytesMax = Math.min(lineBytesMax, Math.max(lineBytes, shortLineBytesMax));
  }

  /** Allows the peer a longer silence, since large values on other links may keep it busy. */
  expectBulk(): void {
    this.#bulkAt = this.#clock.now();
  }

  /** Sends long ordinary lines in fragments from now on. The peer must do the same. */
  useFragments(): void {
    this.#reassembly = new Reassembly();
  }

  /** Why `line` is too long for the peer, as a phrase that completes "the answer is ...". */
  describeExcess(line: string, peer: string): string {
    const remedy = this.#peerBytesMax < this.#limits.lineBytesMax
      ? `the hello of ${peer} must raise that with "lineBytes"`
      : "send it in parts";
    const bytes = encoder.encode(line).length;
    return `too large for ${peer}: it has ${bytes} bytes, expected at most ${this.#peerBytesMax}; ${remedy}`;
  }

  /** Turns on flow control. The peer must too. Pass its acknowledgements to `acknowledged`. */
  controlFlow(formatAcknowledgement: (bytesIn: number) => string): void {
    this.#formatAcknowledgement = formatAcknowledgement;
    this.#acknowledgedOut = 0;
  }

  /** Records that the peer has read this many bytes in total. */
  acknowledged(bytes: number): void {
    this.#acknowledgedOut = Math.max(this.#acknowledgedOut, bytes);
    if (this.#waiting.characters > 0) this.#wake();
  }

  /** Queues a line. Returns the reason if it was refused. */
  send(line: string, isUrgent = false): LinkRefusal | undefined {
    if (this.#closed) return "the link is closed";
    // A character takes at most three bytes, so most lines need no exact count.
    if (3 * line.length > this.#peerBytesMax && encoder.encode(line).length > this.#peerBytesMax) {
      return "the line is too long";
    }
    const ahead = isUrgent ? this.#ready.characters : this.queuedCharacters;
    if (ahead + line.length >= this.#limits.queueCharactersMax) return "the queue is full";
    const isCut = line.length >= largeValueLength && !isUrgent && this.#reassembly !== undefined;
    const fragments = isCut ? fragmentsOf(line) : undefined;
    const length = fragments?.reduce((sum, each) => sum + each.length, 0) ?? line.length + 1;
    while (!this.#backlog.reserve(this.#share, length)) {
      if (!isUrgent || this.#waiting.characters === 0) return "the queue is full";
      this.#dropNewest();
    }
    const mustWait = !isUrgent && (this.#waiting.characters > 0 || !this.#hasRoom);
    if (fragments === undefined) (mustWait ? this.#waiting : this.#ready).push(line);
    else for (const fragment of fragments) this.#waiting.pushBlock(fragment);
    if (length >= largeValueLength) this.#bulkAt = this.#clock.now();
    this.#wake();
    return undefined;
  }

  /** Like `send` for an ordinary line, but does nothing while an equal line is in the queue. */
  sendOnce(line: string): LinkRefusal | undefined {
    if (this.#repeatable.some((queued) => queued.line === line)) return undefined;
    const refusal = this.send(line);
    if (refusal === undefined) {
      this.#repeatable.push({ line, end: this.#written + this.#share.size });
    }
    return refusal;
  }

  /** Sends a heartbeat ahead of the queue. Replaces one that has not left yet. */
  beat(line: string): void {
    if (this.#closed) return;
    this.#beat = line;
    this.#wake();
  }

  /** Closes the link at once. Queued lines are lost, and no more lines are delivered. */
  close(reason: string): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#connection.close();
    this.#acknowledgementTimer?.stop();
    this.#ready.clear();
    this.#waiting.clear();
    this.#repeatable = [];
    this.longReads?.leave(this);
    this.#backlog.leave(this.#share);
    this.#events.closed(reason);
  }

  /** Closes the link once all queued lines have been written, or after `ms`. */
  async closeGently(reason: string, ms: number): Promise<void> {
    const timer = this.#clock.startTimer(ms, () => this.close(reason));
    this.acknowledged(Infinity);
    while (!this.#closed && this.#writing) await this.#writer;
    timer.stop();
    this.close(reason);
  }

  async #read(): Promise<void> {
    const decoder = this.#decoder;
    while (!this.#closed) {
      let bytes: Uint8Array | undefined;
      try {
        bytes = await this.#connection.read();
      } catch (error) {
        return this.close(`reading failed: ${messageOf(error)}`);
      }
      if (this.#closed) return;
      if (bytes === undefined) {
        return this.close(`the peer closed${decoder.unfinished ? " inside a line" : ""}`);
      }
      this.#bytesIn += bytes.length;
      this.#heardAt = this.#clock.now();
      const turn = this.pace?.(bytes.length);
      if (turn !== undefined) await turn;
      if (this.#closed) return;
      const arrivedBytes = decoder.keptBytes + bytes.length;
      const { lines, problem } = decoder.push(bytes);
      this.#deliver(lines);
      if (problem !== undefined) return this.close(problem);
      if (arrivedBytes >= bulkGrace.length) await this.#admitBulk(lines.length > 0);
      if (this.#bytesIn - this.#acknowledgedIn >= acknowledgedEveryBytes) this.#acknowledgeSoon();
      // Let the replies to these lines be written, two microtasks from now, before the next read
      // delays them.
      await undefined;
      await undefined;
    }
  }

  #deliver(lines: readonly string[]): void {
    this.#events.lines(this.#reassembly?.push(lines) ?? lines);
    const length = this.#reassembly?.length ?? 0;
    const { lineBytesMax } = this.#limits;
    if (length > lineBytesMax) this.close(`a line is longer than ${lineBytesMax} bytes`);
  }

  // Resolves when the link may continue to read a long line. `isComplete` says that the line has
  // ended.
  async #admitBulk(isComplete: boolean): Promise<void> {
    if (isComplete) this.longReads?.leave(this);
    else this.#events.bulk?.();
    this.#bulkAt = this.#heardAt;
    if (this.#decoder.keptBytes <= shortLineBytesMax) return;
    while (!this.#closed && this.longReads?.enter(this) === false) {
      await new Promise<void>((resume) => this.#clock.startTimer(turnMs, resume));
      // This end has paused its reads, so the wait must not count as the peer's silence.
      this.#heardAt = this.#bulkAt = this.#clock.now();
    }
  }

  get #hasRoom(): boolean {
    return this.#ready.characters < blockCharacters &&
      this.#bytesOut - this.#acknowledgedOut < windowBytes;
  }

  // Acknowledges after a timer, so that a fast sender cannot starve other timers and sockets.
  #acknowledgeSoon(): void {
    if (this.#formatAcknowledgement === undefined || this.#closed) return;
    this.#acknowledgementTimer ??= this.#clock.startTimer(0, () => {
      this.#acknowledgementTimer = undefined;
      this.#owesAcknowledgement = true;
      this.#wake();
    });
  }

  #wake(): void {
    if (this.#writing) return;
    this.#writing = true;
    this.#writer = this.#write();
  }

  async #write(): Promise<void> {
    // Waits a moment, so that lines sent together share a write.
    await undefined;
    try {
      while (!this.#closed) {
        const beat = this.#takeBeat();
        if (beat !== undefined) {
          await this.#writeText(`${beat}\n`);
          continue;
        }
        const block = this.#takeBlock();
        if (block === undefined) {
          assert(
            this.#share.size === this.#waiting.characters,
            "a link holds room only for lines that wait",
          );
          break;
        }
        await this.#writeText(block);
        this.#backlog.release(this.#share, block.length);
        this.#written += block.length;
        while ((this.#repeatable[0]?.end ?? Infinity) <= this.#written) this.#repeatable.shift();
      }
    } catch (error) {
      this.close(`writing failed: ${messageOf(error)}`);
    }
    this.#writing = false;
  }

  async #writeText(text: string): Promise<void> {
    // A character takes at most three bytes. Most links only carry heartbeats, and need no large buffer.
    const bytes = Math.min(writeBytes, 3 * text.length);
    if (this.#buffer.length < bytes) this.#buffer = new Uint8Array(Math.min(writeBytes, 2 * bytes));
    const buffer = this.#buffer;
    for (let rest = text; rest !== "" && !this.#closed;) {
      const { read, written } = encodeShortAscii(rest, buffer) ?? encoder.encodeInto(rest, buffer);
      await this.#connection.write(buffer.subarray(0, written));
      this.#bytesOut += written;
      rest = rest.slice(read);
    }
  }

  // Takes the acknowledgement or the heartbeat that goes ahead of the queue.
  #takeBeat(): string | undefined {
    if (this.#owesAcknowledgement) {
      this.#owesAcknowledgement = false;
      return this.#formatAcknowledgement?.(this.#acknowledgedIn = this.#bytesIn);
    }
    const beat = this.#beat;
    this.#beat = undefined;
    return beat;
  }

  // Takes the next block to write. One ordinary block may always be in flight, so urgent lines
  // cannot starve the rest.
  #takeBlock(): string | undefined {
    const isOwed = this.#admittedUntil <= Math.min(this.#acknowledgedOut, this.#bytesOut);
    const admitted = isOwed || this.#hasRoom ? this.#waiting.shift() : undefined;
    if (admitted !== undefined) {
      this.#ready.pushBlock(admitted);
      this.#admittedUntil = this.#bytesOut + this.#ready.characters;
    }
    return this.#ready.shift();
  }

  #dropNewest(): void {
    const block = this.#waiting.pop() ?? this.#ready.pop();
    if (block === undefined) return this.close("it does not read, and other readers need the room");
    this.#backlog.release(this.#share, block.length);
    this.#repeatable = [];
    this.#events.dropped?.(block.split("\n").length - 1);
  }
}

/** As `encodeInto`, and faster, for a short text in ASCII; undefined for any other. */
function encodeShortAscii(
  text: string,
  buffer: Uint8Array,
): TextEncoderEncodeIntoResult | undefined {
  const { length } = text;
  if (length > shortMax) return undefined;
  for (let index = 0; index < length; index++) {
    const code = text.charCodeAt(index);
    if (code > 127) return undefined;
    buffer[index] = code;
  }
  return { read: length, written: length };
}
