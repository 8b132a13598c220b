// A program's link to one box of a grid. It dials, identifies itself, carries mail, and reconnects until it is closed.
// Mail sent while there is no link is lost, as on any network, so a caller that needs an answer must ask again.
//
// A connection can fall silent without being closed, as when a router forgets it. So the link sends pings, which a box
// answers. If no answer comes, the link is closed and dialled again. An idle link gets heartbeats without asking:
// see transport/mesh/idle_clients.ts.

import type { Json } from "../core/data/data.ts";
import type { Envelope } from "../core/messages/envelope.ts";
import type { AgentId } from "../core/id.ts";
import { lineBytesMax } from "../core/data/lengths.ts";
import { requestTagOf } from "../core/contract/tags.ts";
import { failureOf, failureSender } from "../core/messages/failure.ts";
import type { Random } from "../core/random.ts";
import { type Clock, type ClockTimer, systemClock } from "../transport/clock.ts";
import { dialFromFreePort, keepDialling } from "../transport/dial.ts";
import { idleLine, idleRepeatMs } from "../transport/mesh/idle_clients.ts";
import { Link } from "../transport/mesh/link.ts";
import { pause } from "../transport/pause.ts";
import type { Connection, Transport } from "../transport/transport.ts";
import { bulkLine, formatFrame, FrameReader, identifyMs, parseFrame } from "../transport/wire.ts";
import {
  describeGap,
  gapOfVersion,
  upgradeAdvice,
  wireVersion,
} from "../transport/wire_version.ts";
import { messageOf } from "../core/error.ts";
import { isRefused } from "../transport/address.ts";

const limits = { lineBytesMax, queueCharactersMax: 16 << 20 };

/** How often a ping is sent. */
const pingMs = 350;

/** By default, a link that is up is closed after this many pings in a row without an answer. */
const pingsMax = 4;

/** A link is idle after this many pings without mail in either direction. */
const pingsUntilIdle = 6;

/**
 * The timeout for a greeting doubles each time it expires, at most this many times. With a fixed timeout, a client would
 * never reach a box that always takes longer.
 */
const doublingsMax = 2;

/**
 * The longest redial delay after a box has refused the client. Otherwise hundreds of refused
 * clients could keep a full box so busy that its admitted clients lose their links.
 */
const refusedMs = 5000;

/** How long an unused connection stays open, so that the box closes its end first. */
const unusedMs = 2000;

/**
 * Why a link is down.
 *
 * - `absent`: no program listens at the address.
 * - `unreachable`: the dial has failed otherwise.
 * - `refused`: the box does not admit this client, or its release is too old or too new for it.
 * - `lost`: the connection has ended, or the box is silent.
 */
export type DownKind = "absent" | "unreachable" | "refused" | "lost";

/** The options of a link. */
export interface ClientLinkOptions {
  readonly transport: Transport;
  readonly address: string;
  /** All known box addresses. The link avoids their ports locally, so those boxes can start. */
  readonly boxes?: Iterable<string>;
  /** The name of the program, unique among the clients of a box. */
  readonly client: AgentId;
  /** Extra fields for the client's hello. */
  readonly hello?: { readonly [key: string]: Json };
  /** How long the box may be silent before the link is closed. Default: 1400 ms. */
  readonly silenceMs?: number;
  /** Whether an idle link stops its pings. The box then takes longer to detect a dead client. */
  readonly mayIdle?: boolean;
  readonly random: Random;
  /** Default: real time. */
  readonly clock?: Clock | undefined;
  readonly receive: (envelope: Envelope) => void;
  /** Called when the link is up, with the box's name and its hello. */
  readonly up: (box: Json | undefined, hello: { readonly [key: string]: Json | undefined }) => void;
  /**
   * Called when the link goes down, or a dial fails. With `mayBeLate`, the box may have closed the connection only because
   * this process was too slow with its hello.
   */
  readonly down: (reason: string, kind: DownKind, mayBeLate?: boolean) => void;
}

/** The reason why a link is down, with its address in it once. */
export function withAddress(address: string, reason: string): string {
  return reason.includes(address) ? reason : `${address}: ${reason}`;
}

/** Why a box's hello ends the link; undefined if it does not. */
function refusalIn(hello: { readonly [key: string]: Json | undefined }): string | undefined {
  if (typeof hello.refused === "string") return hello.refused;
  const gap = gapOfVersion(hello);
  const advice = gap === "older" ? upgradeAdvice : "Upgrade this program";
  return gap && `it runs ${describeGap(gap)}. ${advice}`;
}

/** A link that reconnects until it is closed. */
export class ClientLink {
  readonly #options: ClientLinkOptions;
  readonly #end = new AbortController();
  readonly #ping: string;
  readonly #running: Promise<void>;
  #link: Link | undefined;
  /** Whether the box answers pings. If it does not, its silence does not close the link. */
  #answersPings = false;
  #wasGreeted = false;
  #missedGreetings = 0;
  /** When the latest dial began. */
  #dialledAt = 0;
  /** How many times `pingMs` has passed since the last mail. */
  #quietTicks = 0;

  constructor(options: ClientLinkOptions) {
    this.#options = options;
    this.#ping = formatFrame({ kind: "ping", box: options.client }, "grid");
    const { transport, address, boxes = [], random, down, clock = systemClock } = options;
    // A box may be known by another name of this machine.
    const ports = Array.from(boxes, (box) => box.slice(box.lastIndexOf(":")));
    this.#running = keepDialling({
      dial: (signal) => {
        this.#dialledAt = clock.now();
        return dialFromFreePort(transport, address, signal, {
          isTaken: (local) => ports.some((port) => local.endsWith(port)),
          release: (connection) =>
            void pause(unusedMs, this.#end.signal, clock).then(() => connection.close()),
        });
      },
      use: (connection) => this.#use(connection),
      failed: (error) => down(messageOf(error), isRefused(error) ? "absent" : "unreachable"),
      random,
      clock,
      dialMs: 1000,
      redialMsMax: 250,
    }, this.#end.signal);
  }

  /** Sends mail, if there is a link. */
  send(envelope: Envelope): void {
    if (this.#link !== undefined) this.sendLine(formatFrame({ kind: "mail", envelope }, "grid"));
  }

  /** Whether the box may be silent because it is busy with large values. */
  get isBoxBusy(): boolean {
    return this.#link?.isPeerBusy === true;
  }

  /** Whether a large value is still being sent or received. */
  get isTransferring(): boolean {
    return this.#link?.isTransferring === true;
  }

  /**
   * Sends a line of mail. Returns whether there is a link, and room in its queue. A line that is
   * too long for the box is answered with a failure, as if the box had refused it.
   */
  sendLine(line: string): boolean {
    if (this.#link === undefined) return false;
    // The box stops sending heartbeats when an idle client sends mail. Its last one may be old, so
    // ping at once, or the link might time out.
    if (this.#quietTicks > pingsUntilIdle) this.#link.beat(this.#ping);
    this.#quietTicks = 0;
    const refusal = this.#link.send(line);
    if (refusal !== "the line is too long") return refusal === undefined;
    // The box's limit on a line's length is unknown until its hello arrives.
    if (!this.#wasGreeted) return false;
    this.#refuse(line, this.#link.describeExcess(line, `box ${this.#options.address}`));
    return true;
  }

  #refuse(line: string, why: string): void {
    const frame = parseFrame(line.slice(line.indexOf("\n") + 1), "grid");
    if (frame.kind !== "mail") return;
    const { from, to, message: question } = frame.envelope;
    const failure = failureOf(requestTagOf(question)?.[0] ?? question.id, `the request is ${why}`);
    const message = { ...failure, code: "invalid" };
    // Report the failure later, so that the sender has first counted this attempt as sent.
    queueMicrotask(() => this.#options.receive({ from: failureSender(to), to: from, message }));
  }

  async close(): Promise<void> {
    this.#end.abort();
    this.#link?.close("the client closes");
    await this.#running;
  }

  async #use(connection: Connection): Promise<void> {
    const { client, hello, random, receive, up, down, clock = systemClock } = this.#options;
    if (this.#end.signal.aborted) return connection.close();
    const frames = new FrameReader("grid");
    this.#wasGreeted = false;
    this.#quietTicks = 0;
    let mayIdle = false;
    let wasRefused = false;
    let wasSilent = false;
    let unanswered = 0;
    let timer: ClockTimer | undefined;
    const pings = Math.ceil((this.#options.silenceMs ?? pingsMax * pingMs) / pingMs);
    const watch = () => {
      const most = pings * 2 ** Math.min(this.#missedGreetings, doublingsMax);
      // Count pings, not time, so that a paused program reads its input before the next check.
      if (link.isPeerBusy) unanswered = 0;
      if (unanswered++ >= most && (this.#answersPings || !this.#wasGreeted)) {
        if (!this.#wasGreeted) this.#missedGreetings++;
        wasSilent = true;
        return link.close(`it has been silent for ${most * pingMs} ms`);
      }
      if (!mayIdle || link.isTransferring) this.#quietTicks = 0;
      const idleTicks = this.#quietTicks++ - pingsUntilIdle;
      if (idleTicks < 0) link.beat(this.#ping);
      else if (idleTicks % Math.floor(idleRepeatMs / pingMs) === 0) link.send(idleLine);
      timer = clock.startTimer(pingMs, watch);
    };
    const link: Link = new Link(connection, limits, {
      lines: (lines) => {
        unanswered = 0;
        for (const line of lines) {
          if (!this.#wasGreeted && line.startsWith("HTTP/")) {
            return link.close(
              "it speaks HTTP; use the address of a box, not the port of a gateway",
            );
          }
          const frame = frames.read(line);
          if (frame.kind === "hello") {
            const refusal = refusalIn(frame.hello);
            wasRefused = refusal !== undefined;
            if (refusal !== undefined) return link.close(refusal);
            this.#wasGreeted = true;
            mayIdle = this.#options.mayIdle === true && frame.hello.beats === true;
            link.identified(frame.hello.lineBytes);
            this.#missedGreetings = 0;
            up(frame.hello["box"], frame.hello);
          } else if (frame.kind === "ping") this.#answersPings = true;
          else if (frame.kind === "mail") {
            this.#quietTicks = 0;
            receive(frame.envelope);
          } else if (line === bulkLine) link.expectBulk();
          else if (frame.kind !== "unknown") {
            link.close(`it said ${JSON.stringify(line.slice(0, 80))}`);
          }
        }
      },
      closed: (reason) => {
        const mayBeLate = link.bytesIn === 0 && !wasSilent && !this.#end.signal.aborted &&
          clock.now() - this.#dialledAt >= identifyMs;
        down(reason, wasRefused ? "refused" : "lost", mayBeLate);
      },
    }, clock);
    this.#link = link;
    const greeting = { ...hello, ovid: wireVersion, client, lineBytes: lineBytesMax };
    link.send(formatFrame({ kind: "hello", hello: greeting }, "grid"));
    link.send(this.#ping);
    timer = clock.startTimer(pingMs, watch);
    await link.run();
    timer.stop();
    this.#link = undefined;
    if (wasRefused) await pause(refusedMs * (0.5 + random() / 2), this.#end.signal, clock);
  }
}
