// A link and its peer: who the peer is, whether it speaks Ovid or only GoOvid, and what it sends.
// The session validates each line. The mesh decides which boxes exist, and which link belongs to
// which.

import type { Json } from "../../core/data/data.ts";
import { assert } from "../../core/error.ts";
import { type AgentId, type BoxId, isToken } from "../../core/id.ts";
import { isInspection } from "../../core/messages/inspection.ts";
import { heartbeatMs } from "../../core/messages/membership.ts";
import type { Clock, ClockTimer } from "../clock.ts";
import { type Proof, validateBox, validateRight } from "../identity.ts";
import { type IdleClients, idleLine, idleRepeatMs } from "./idle_clients.ts";
import { Link, type LinkLimits } from "./link.ts";
import type { Connection } from "../transport.ts";
import { formatFrame, type Frame, FrameReader, type NoFrame, type WireDialect } from "../wire.ts";
import { describeGap, gapOfVersion, type ReleaseGap, upgradeAdvice } from "../wire_version.ts";

/** What a peer understands: everything, or only what GoOvid does. */
export type PeerKind = "ovid" | "foreign";

/** A frame that a box may send once it is up. A client may send mail only. */
export type ContentFrame = Extract<Frame, { kind: "mail" | "broadcast" }>;

export interface SessionLimits extends LinkLimits {
  /** How long a connection may take to send its first line, and to identify itself. */
  readonly identifyMs: number;
  /** How long an identified peer may take to say hello, before it counts as foreign (GoOvid). */
  readonly helloMs: number;
  /**
   * Once a client has sent a ping, this much silence closes its link. Silence is checked only at
   * intervals, so the link may close after three quarters of this time.
   */
  readonly clientSilenceMs: number;
  /**
   * For how long after dialling a peer that may run GoOvid this box sends `hello` as its heartbeat,
   * instead of `ping`. A GoOvid box that has lost a link marks its peer as down once more, up to a
   * second later. If a ping identified this box before then, as after a quick restart, the GoOvid
   * box would never see it as up again.
   */
  readonly foreignPingMs: number;
  /** How many bytes a peer may send before it identifies itself. */
  readonly strangerBytesMax: number;
}

/** How long a peer may take to read why it is refused. */
const refuseMs = 200;

/** How many checks in a row must find a peer silent. */
const silentChecks = 3;

/** A parked link is closed after this many heartbeats in a row without any input. */
const parkedBeatsMax = 20;

/** How a peer identifies itself, for the first time or again after a wait. */
export type IdentityClaim = "hello" | "hello again" | "ping";

/** The owner's settings and callbacks. No callbacks follow `closed`; `up` comes once, before `heard` and `content`. */
export interface SessionOwner {
  readonly dialect: WireDialect;
  readonly limits: SessionLimits;
  readonly clock: Clock;
  readonly pingLine: string;
  /**
   * Called when the peer claims to be `box`. Either sets `session.box` and greets the peer, or
   * returns the reason for a refusal, or the milliseconds after which to ask again.
   */
  admit(session: LinkSession, box: string, by: IdentityClaim): string | number | undefined;
  /** Whether the grid has this box. */
  knows(box: string): boolean;
  /** A program outside the grid claims to be `client`. Either sets `session.client`, or returns why not. */
  admitClient(session: LinkSession, client: string): string | undefined;
  /** A box has said its first hello. */
  greeted(session: LinkSession): void;
  /** The box runs a release that this one cannot work with. The session is parked, and never comes up. */
  parked(session: LinkSession, gap: ReleaseGap): void;
  /** The peer is measuring the round trip. The owner must send `sentAt` back. */
  echo(session: LinkSession, sentAt: number): void;
  /** The peer has sent its wall-clock time. */
  time(session: LinkSession, wallNow: number): void;
  /** The peer has told which data are on its disk, or on ours. */
  disks(session: LinkSession, disks: Json): void;
  /** A client outside the grid has sent a ping and expects an answer. */
  pingedByClient(session: LinkSession): void;
  readonly idleClients: IdleClients;
  /** A large value is arriving from a client. */
  bulk(): void;
  up(session: LinkSession): void;
  heard(session: LinkSession): void;
  content(session: LinkSession, content: ContentFrame): void;
  closed(session: LinkSession, reason: string): void;
  /** This many of the newest lines in the queue were dropped. */
  dropped(session: LinkSession, lines: number): void;
  note(session: LinkSession, event: string, detail: { readonly [key: string]: Json }): void;
}

/** One link from its first byte to its last. */
export class LinkSession {
  /** The box at the far end; undefined until an accepted connection has identified itself. */
  box: BoxId | undefined;
  /** The client at the far end, if it is not a box. */
  client: AgentId | undefined;
  readonly link: Link;
  /** What the peer has proved. */
  readonly credentials: Proof;
  readonly #frames: FrameReader;
  readonly #owner: SessionOwner;
  readonly #pingFrom: number;
  #kind: PeerKind | undefined;
  #hello: Json | undefined;
  /** The round-trip time that was measured last, in milliseconds. */
  roundTripMs: number | undefined;
  // Frames that GoOvid may send before it identifies itself.
  #early: ContentFrame[] = [];
  /** The `traceparent` of the next message, from the trace line before it. */
  #trace: string | undefined;
  #spoke = false;
  #isRefused = false;
  #isParked = false;
  /**
   * The last input that was a single ping. The decoder returns the same array for a repeat, which
   * then needs no parsing.
   */
  #heartbeat: readonly string[] | undefined;
  #timer: ClockTimer | undefined;
  /** Whether the last line of a client said that it is idle. */
  #isIdle = false;

  constructor(connection: Connection, box: BoxId | undefined, owner: SessionOwner) {
    const { dialect, limits, clock } = owner;
    this.box = box;
    this.credentials = connection;
    this.#frames = new FrameReader(dialect);
    this.#owner = owner;
    const held = box !== undefined && dialect === "grid";
    this.#pingFrom = held ? clock.now() + limits.foreignPingMs : 0;
    this.link = new Link(connection, limits, {
      lines: (lines) => this.#lines(lines),
      bulk: () => void (this.client !== undefined && owner.bulk()),
      closed: (reason) => this.#end(reason),
      dropped: (lines) => this.#owner.dropped(this, lines),
    }, clock);
    this.#withinChecks(
      limits.identifyMs,
      () => this.link.close(`it did not say who it is within ${limits.identifyMs} ms`),
    );
  }

  /** Whether the peer runs Ovid or GoOvid. The session is up once this is known. */
  get kind(): PeerKind | undefined {
    return this.#kind;
  }

  /** The contents of the peer's hello. */
  get hello(): Json | undefined {
    return this.#hello;
  }

  get up(): boolean {
    return this.#kind !== undefined && !this.link.closed;
  }

  /** Whether the peer's release is refused, so that the link carries nothing but heartbeats. */
  get isParked(): boolean {
    return this.#isParked;
  }

  /** Whether a heartbeat may be a `ping`; otherwise it must be a `hello`. */
  get pingable(): boolean {
    return this.#kind === "ovid" || this.#owner.clock.now() >= this.#pingFrom;
  }

  #end(reason: string): void {
    this.#timer?.stop();
    this.#early = [];
    this.#owner.idleClients.delete(this.link);
    this.#owner.closed(this, reason);
  }

  #within(ms: number, otherwise: () => void): void {
    this.#timer?.stop();
    this.#timer = this.#owner.clock.startTimer(ms, otherwise);
  }

  /**
   * Calls `otherwise` after `ms`. The time is split over several timers, so that a process that was
   * paused reads its input before it times out.
   */
  #withinChecks(ms: number, otherwise: () => void, checks = silentChecks): void {
    this.#within(
      ms / silentChecks,
      () => checks > 1 ? this.#withinChecks(ms, otherwise, checks - 1) : otherwise(),
    );
  }

  #lines(lines: readonly string[]): void {
    // Part of a line is a sign of life, too: on a slow link, a long line takes longer than a peer may be silent.
    if (this.up) this.#owner.heard(this);
    if (lines === this.#heartbeat) return;
    for (const line of lines) {
      if (this.link.closed || this.#isRefused || this.#isParked) return;
      if (this.client !== undefined) this.#setIdle(line === idleLine);
      if (!this.#isIdle) this.#takeFrame(this.#frames.read(line));
    }
    if (this.box !== undefined && this.up && lines.length === 1 && lines[0]?.startsWith("ping ")) {
      this.#heartbeat = lines;
    }
    const { strangerBytesMax } = this.#owner.limits;
    const known = this.box !== undefined || this.client !== undefined;
    if (!known && this.link.bytesIn > strangerBytesMax) {
      this.link.close(`it did not say who it is within ${strangerBytesMax} bytes`);
    }
  }

  #takeFrame(frame: Frame | NoFrame): void {
    switch (frame.kind) {
      case "trace":
        this.#trace = frame.trace;
        return;
      case "mail": {
        const trace = this.#trace;
        this.#trace = undefined;
        if (trace === undefined) return this.#content(frame);
        return this.#content({ ...frame, envelope: { ...frame.envelope, trace } });
      }
      case "broadcast":
        return this.#content(frame);
      case "ping":
        return this.#ping(frame.box);
      case "hello":
        return this.#takeHello(frame.hello);
      case "unknown":
        // A newer Ovid may send frames that we do not know. From GoOvid they are ignored, as GoOvid itself does.
        if (this.#kind === "ovid") {
          this.#owner.note(this, "frame.unknown", { verb: frame.verb.slice(0, 40) });
        }
        return;
      default:
        this.link.close(frame.reason);
    }
  }

  #ping(box: string): void {
    if (this.client !== undefined) return this.#pingedByClient();
    if (!this.#isFrom(box, "ping", () => {})) return;
    if (this.#kind !== undefined || this.#spoke) return;
    this.#spoke = true;
    // GoOvid may send content before its ping, Ovid never does. The numeric dialect has no hello.
    if (this.#owner.dialect === "numeric" || this.#early.length > 0) return this.#decide("foreign");
    this.#withinChecks(this.#owner.limits.helloMs, () => this.#decide("foreign"));
  }

  #pingedByClient(): void {
    if (!this.#spoke) this.#watchSilence(this.link.bytesIn, 1);
    this.#spoke = true;
    this.#owner.pingedByClient(this);
  }

  #setIdle(isIdle: boolean): void {
    if (isIdle === this.#isIdle) return;
    this.#isIdle = isIdle;
    if (isIdle) this.#owner.idleClients.add(this.link);
    else this.#owner.idleClients.delete(this.link);
    this.#watchSilence(this.link.bytesIn, 1);
  }

  // Closes a silent client's link. Counts checks, not time, so that a stalled box reads its input
  // first.
  #watchSilence(bytesIn: number, check: number): void {
    const silenceMs = this.#isIdle ? 2 * idleRepeatMs : this.#owner.limits.clientSilenceMs;
    this.#within(silenceMs / (silentChecks + 1), () => {
      // The client's pings wait behind its long line, but it expects their answers.
      if (this.link.isReadingBulk) this.#owner.pingedByClient(this);
      const isSilent = this.link.bytesIn === bytesIn && !this.link.isPeerBusy;
      if (isSilent && check === silentChecks) {
        return this.link.close("it has been silent for too long");
      }
      this.#watchSilence(this.link.bytesIn, isSilent ? check + 1 : 1);
    });
  }

  #takeHello(
    hello: { readonly [key: string]: Json | undefined },
    claim: IdentityClaim = "hello",
  ): void {
    const { box, client, refused } = hello;
    if (typeof refused === "string") {
      return this.link.close(`the peer refused the link, and said: ${refused}`);
    }
    if (typeof box === "string" && isToken(box)) {
      if (this.client !== undefined) return this.#refuse("it said who it is already");
      if (!this.#isFrom(box, claim, () => this.#takeHello(hello, "hello again"))) return;
    } else if (typeof client === "string" && isToken(client)) {
      return this.#takeClientHello(client, hello);
    } else if (this.box === undefined) {
      return this.link.close("its hello names neither a box nor a client");
    }
    if (this.#hello === undefined) {
      this.#hello = hello;
      this.link.identified(hello.lineBytes);
      this.#owner.greeted(this);
      const gap = gapOfVersion(hello);
      if (gap !== undefined) return this.#park(gap);
    }
    this.#decide("ovid");
    const { time, read, echo, echoed, disks } = hello;
    if (this.up && Number.isSafeInteger(time)) this.#owner.time(this, Number(time));
    if (this.up && disks !== undefined) this.#owner.disks(this, disks);
    if (typeof read === "number") this.link.acknowledged(read);
    if (typeof echo === "number") this.#owner.echo(this, echo);
    if (typeof echoed === "number") this.roundTripMs = this.#owner.clock.now() - echoed;
  }

  // Keeps the link to a box of a refused release open, and ignores its lines. If the link were
  // closed, one of the boxes would dial again at once, and the other box would log each attempt.
  #park(gap: ReleaseGap): void {
    // A hello that comes late must not leave its peer up.
    if (this.#kind !== undefined) return this.link.close(`it runs ${describeGap(gap)}`);
    this.#isParked = true;
    this.#early = [];
    this.#beatWhileParked(this.link.bytesIn, 0);
    this.#owner.parked(this, gap);
  }

  #beatWhileParked(bytesIn: number, silentBeats: number): void {
    if (silentBeats === parkedBeatsMax) return this.link.close("it has been silent for too long");
    this.#within(heartbeatMs.busy, () => {
      this.link.beat(this.#owner.pingLine);
      this.#beatWhileParked(this.link.bytesIn, this.link.bytesIn === bytesIn ? silentBeats + 1 : 0);
    });
  }

  // A client says hello once, before anything else, and always speaks Ovid.
  #takeClientHello(client: string, hello: { readonly [key: string]: Json | undefined }): void {
    const gap = gapOfVersion(hello);
    if (gap !== undefined) {
      const advice = gap === "older" ? "Upgrade the client" : upgradeAdvice;
      return this.#refuse(`the client runs ${describeGap(gap)}. ${advice}`);
    }
    this.#hello ??= hello;
    const taken = this.box !== undefined || this.client !== undefined || this.#early.length > 0;
    const problem = taken ? "it said who it is already" : this.#owner.admitClient(this, client);
    if (problem !== undefined) return this.#refuse(problem);
    this.link.identified(hello.lineBytes);
    this.#kind = "ovid";
    this.#timer?.stop();
  }

  #content(content: ContentFrame): void {
    if (this.client !== undefined) return this.#clientContent(content);
    if (this.box === undefined) {
      this.#early.push(content);
      return;
    }
    if (this.#kind === undefined) this.#decide("foreign");
    this.#deliver(content);
  }

  #deliver(content: ContentFrame): void {
    assert(
      this.box !== undefined && this.#kind !== undefined,
      "content waits until its sender is known",
    );
    if (this.link.closed) return;
    if (content.kind === "broadcast" && content.box !== this.box) {
      return this.link.close(`it broadcasts in the name of ${JSON.stringify(content.box)}`);
    }
    this.#owner.content(this, content);
  }

  // A client may send only mail in its own name.
  #clientContent(content: ContentFrame): void {
    if (content.kind !== "mail" || content.envelope.from !== this.client) {
      return this.link.close("a client may send nothing but mail in its own name");
    }
    const problem = validateRight(this.credentials, "write");
    // The box checks the rights for an inspection, and answers with a failure.
    if (problem !== undefined && !isInspection(content.envelope.message.type)) {
      this.#owner.note(this, "client.refused", { client: content.envelope.from, reason: problem });
      return this.#refuse(problem);
    }
    this.#owner.content(this, content);
  }

  // Tells a peer why its link is closed.
  #refuse(reason: string): void {
    this.#isRefused = true;
    this.link.send(formatFrame({ kind: "hello", hello: { refused: reason } }, "grid"));
    this.link.closeGently(reason, refuseMs);
  }

  // Whether the peer is, or now becomes, `box`. If not, the link is closed, or `retry` is called later.
  #isFrom(box: string, claim: IdentityClaim, retry: () => void): boolean {
    const impostor = validateBox(this.credentials, box);
    const problem = impostor ??
      (this.box === undefined
        ? this.#owner.admit(this, box, claim)
        : box === this.box
        ? undefined
        : `peer claims to be ${JSON.stringify(box)}`);
    if (typeof problem === "number") this.#within(problem, retry);
    else if (problem === undefined) return true;
    // Only a box that is not in this grid is told why it is refused.
    else if (claim === "ping" || impostor !== undefined || this.#owner.knows(box)) {
      this.link.close(problem);
    } else this.#refuse(problem);
    return false;
  }

  // Settles the peer's kind. Ovid says hello in its first lines, so a peer that begins otherwise
  // counts as GoOvid. A late hello still makes it an Ovid peer from then on.
  #decide(kind: PeerKind): void {
    if (this.#kind === kind || (this.#kind === "ovid" && kind === "foreign")) return;
    const first = this.#kind === undefined;
    this.#kind = kind;
    this.#timer?.stop();
    if (!first) return this.#owner.note(this, "hello.late", {});
    this.#owner.up(this);
    for (const content of this.#early.splice(0)) this.#deliver(content);
  }
}
