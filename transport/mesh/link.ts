// One connection between two boxes: lines go out through a bounded queue, and come in through a bounded decoder. It
// knows neither frames nor boxes.
//
// Lines leave in order until the link is congested. Ordinary lines then wait, and urgent ones overtake them. The system's
// buffers hold megabytes, where nothing can overtake, so two boxes also tell each other how much they have read.

import { assert, messageOf } from "../../core/error.ts";
import { Backlog, type Share } from "./backlog.ts";
import type { Clock, ClockTimer } from "../clock.ts";
import { blockCharacters, LineQueue } from "./line_queue.ts";
import { LineDecoder } from "../lines.ts";
import type { Pace } from "./read_pacer.ts";
import type { Connection } from "../transport.ts";

export interface LinkLimits {
  /** The longest line, in bytes, sent or received. */
  readonly lineBytesMax: number;
  /**
   * How many characters may wait to be written. When the queue is full, the newest line is refused, so accepted lines
   * stay in order, and a protocol that resends loses nothing. Ordinary lines that wait take no room from urgent ones.
   */
  readonly queueCharactersMax: number;
  /** A limit shared with other queues. Default: only the limit above. */
  readonly backlog?: Backlog;
}

/** The events of a link. None follow `closed`. */
export interface LinkEvents {
  /** This many of the newest lines in the queue were dropped: other readers needed the room. */
  dropped?(lines: number): void;
  /** Lines that arrived together; empty if only the middle of a line arrived. */
  lines(lines: readonly string[]): void;
  closed(reason: string): void;
}

/** Why a line was refused. */
export type LinkRefusal = "the queue is full" | "the line is too long" | "the link is closed";

/** With flow control: how many bytes may be unacknowledged before ordinary lines wait. */
export const windowBytes = 512 << 10;
const acknowledgedEveryBytes = windowBytes / 4;

// Three records of TLS. Each write costs Deno's TLS much, and a larger one takes several slow steps; TCP does not care.
const writeBytes = 3 << 14;
// Up to this length, a text is encoded here; the encoder is faster for longer ones.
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
  /** Set if the reader takes turns with others. */
  pace: Pace | undefined;
  readonly #connection: Connection;
  readonly #limits: LinkLimits;
  readonly #events: LinkEvents;
  readonly #clock: Clock;
  #isRunning = false;
  #closed = false;
  #heardAt: number;
  #bytesIn = 0;
  #bytesOut = 0;

  /** The lines whose order is settled. */
  readonly #ready = new LineQueue();
  /** The ordinary lines that came while the link was congested. They are newer than all ordinary ones in `#ready`. */
  readonly #waiting = new LineQueue();
  /** Formats an acknowledgement; undefined without flow control. */
  #formatAcknowledgement: ((bytesIn: number) => string) | undefined;
  #acknowledgementTimer: ClockTimer | undefined;
  #owesAcknowledgement = false;
  /** How many bytes this end has acknowledged, and how many the peer has. */
  #acknowledgedIn = 0;
  #acknowledgedOut = Infinity;
  /** About where in the output the last block ends that had to wait. */
  #admittedUntil = 0;
  #beat: string | undefined;
  #buffer = nothing;
  #writing = false;
  #writer: Promise<void> = Promise.resolve();
  readonly #backlog: Backlog;
  /** What is queued, and what is being written. */
  readonly #share: Share;

  constructor(connection: Connection, limits: LinkLimits, events: LinkEvents, clock: Clock) {
    this.remote = connection.remote;
    this.#connection = connection;
    this.#limits = limits;
    this.#events = events;
    this.#clock = clock;
    this.#heardAt = clock.now();
    this.#backlog = limits.backlog ?? new Backlog();
    this.#share = this.#backlog.join(() => this.#dropNewest());
  }

  get closed(): boolean {
    return this.#closed;
  }

  /** Milliseconds since anything arrived, or since the link began. */
  get silentMs(): number {
    return this.#clock.now() - Math.max(this.#heardAt, this.#connection.aliveAt ?? 0);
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

  /** Turns on flow control. The peer must do the same, and pass the number in each such line to `acknowledged`. */
  controlFlow(formatAcknowledgement: (bytesIn: number) => string): void {
    this.#formatAcknowledgement = formatAcknowledgement;
    this.#acknowledgedOut = 0;
  }

  /** The peer has read this many bytes. */
  acknowledged(bytes: number): void {
    this.#acknowledgedOut = Math.max(this.#acknowledgedOut, bytes);
    if (this.#waiting.characters > 0) this.#wake();
  }

  /** Queues a line. Returns the reason if it was refused. */
  send(line: string, isUrgent = false): LinkRefusal | undefined {
    if (this.#closed) return "the link is closed";
    // A character takes at most three bytes, so most lines need no exact count.
    const { lineBytesMax, queueCharactersMax } = this.#limits;
    if (3 * line.length > lineBytesMax && encoder.encode(line).length > lineBytesMax) {
      return "the line is too long";
    }
    const ahead = isUrgent ? this.#ready.characters : this.queuedCharacters;
    if (ahead + line.length >= queueCharactersMax) return "the queue is full";
    while (!this.#backlog.reserve(this.#share, line.length + 1)) {
      if (!isUrgent || this.#waiting.characters === 0) return "the queue is full";
      this.#dropNewest();
    }
    const mustWait = !isUrgent && (this.#waiting.characters > 0 || !this.#hasRoom);
    (mustWait ? this.#waiting : this.#ready).push(line);
    this.#wake();
    return undefined;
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
    const decoder = new LineDecoder(this.#limits.lineBytesMax);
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
      const { lines, problem } = decoder.push(bytes);
      this.#events.lines(lines);
      if (problem !== undefined) return this.close(problem);
      if (this.#bytesIn - this.#acknowledgedIn >= acknowledgedEveryBytes) this.#acknowledgeSoon();
      // What these lines have caused is written in the second microtask from now. The next read would hold it up.
      await undefined;
      await undefined;
    }
  }

  get #hasRoom(): boolean {
    return this.#ready.characters < blockCharacters &&
      this.#bytesOut - this.#acknowledgedOut < windowBytes;
  }

  // After a timer, so that a quick sender cannot keep this process from its other timers and sockets.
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
      const { read, written } = putShort(rest, buffer) ?? encoder.encodeInto(rest, buffer);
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

  // Takes the next block to write. One block of ordinary lines may always be under way, so urgent ones cannot starve them.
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
    this.#events.dropped?.(block.split("\n").length - 1);
  }
}

/** As `encodeInto`, and faster, for a short text in ASCII; undefined for any other. */
function putShort(text: string, buffer: Uint8Array): TextEncoderEncodeIntoResult | undefined {
  const { length } = text;
  if (length > shortMax) return undefined;
  for (let index = 0; index < length; index++) {
    const code = text.charCodeAt(index);
    if (code > 127) return undefined;
    buffer[index] = code;
  }
  return { read: length, written: length };
}
