// A chatroom of simulated boxes: the membership code of real boxes over links in virtual time,
// without agents. Links lose nothing and no box is paused, so a link ends only when one of its
// boxes does.

import type { BoxId } from "../../core/id.ts";
import { heartbeatMs, Membership } from "../../core/messages/membership.ts";
import { type Random, randomInteger, seededRandom } from "../../core/random.ts";
import { Timeline, toUs } from "./timeline.ts";

// Latency of the loopback interface.
const latencyUsMin = 50;
const latencyUsMax = 500;

export interface ChatroomOptions {
  /** Whether the names of boxes are numbers, and are sorted as such. */
  readonly numeric?: boolean;
  /** The seed from which the latency of each line is drawn; default 0. */
  readonly seed?: bigint;
}

/**
 * One run of a box, from start to crash. A restart makes a new one, which old links do not reach.
 */
interface Run {
  readonly name: BoxId;
  readonly knows: (peer: string) => boolean;
  readonly membership: Membership;
  /** Outgoing links by peer. */
  readonly links: Map<BoxId, Link>;
}

/** One direction of a connection. */
interface Link {
  readonly to: Run;
  /** When the link's last line arrives. Later lines cannot overtake it. */
  lastUs: number;
}

/** `close`: the end of the connection, as the operating system reports it when a process dies. */
type Line = "hello" | "ping" | "close" | { readonly text: string };

/**
 * Boxes that chat in virtual time, which advances only in {@linkcode SimulatedChatroom.advance}.
 *
 * @example
 * ```ts
 * const room = new SimulatedChatroom({ numeric: true });
 * room.start("0");
 * room.start("1");
 * room.advance(10);
 * room.command("0", "alive"); // "alive 0,1"
 * ```
 */
export class SimulatedChatroom {
  readonly #timeline = new Timeline<() => void>();
  readonly #numeric: boolean;
  readonly #random: Random;
  readonly #runs = new Map<BoxId, Run>();

  constructor(options: ChatroomOptions = {}) {
    this.#numeric = options.numeric ?? false;
    this.#random = seededRandom(options.seed ?? 0n);
  }

  /** Virtual milliseconds since the beginning. */
  get now(): number {
    return this.#timeline.nowUs / 1000;
  }

  /** The boxes that run, in the order of their starts. */
  get running(): string[] {
    return [...this.#runs.keys()];
  }

  /**
   * Starts a box without messages, also after a crash. Two boxes link if each knows the other.
   *
   * @throws {RangeError} if it is running.
   */
  start(box: string, knows: (peer: string) => boolean = () => true): void {
    const name = box as BoxId;
    if (this.#runs.has(name)) throw new RangeError(`Cannot start box ${box}: it is running`);
    const membership = new Membership({ self: name, numeric: this.#numeric });
    const run: Run = { name, knows, membership, links: new Map() };
    for (const peer of this.#runs.values()) {
      if (knows(peer.name) && peer.knows(name)) this.#connect(run, peer);
    }
    this.#runs.set(name, run);
    this.#timeline.schedule(this.#timeline.nowUs, () => this.#tick(run));
  }

  /**
   * Crashes a box. The lines that it has sent still arrive; then its links end.
   *
   * @throws {RangeError} if it is not running.
   */
  crash(box: string): void {
    const run = this.#running(box);
    this.#runs.delete(run.name);
    for (const peer of run.links.keys()) this.#send(run, peer, "close");
  }

  /**
   * Gives a box a line from its master, and returns the reply, if any.
   *
   * @throws {RangeError} if it is not running.
   */
  command(box: string, line: string): string | undefined {
    const run = this.#running(box);
    const { reply, broadcast, crash } = run.membership.command(line, this.now);
    broadcast?.to.forEach((peer) => this.#send(run, peer, broadcast));
    if (crash) this.crash(box);
    return reply;
  }

  /**
   * Advances virtual time.
   *
   * @throws {RangeError} if `ms` is not a valid time.
   */
  advance(ms: number): void {
    const endUs = this.#timeline.nowUs + toUs(ms);
    while (true) {
      const act = this.#timeline.next(endUs);
      if (act === undefined) break;
      act();
    }
    this.#timeline.pass(endUs);
  }

  #running(box: string): Run {
    const run = this.#runs.get(box as BoxId);
    if (run === undefined) throw new RangeError(`Cannot reach box ${box}: it is not running`);
    return run;
  }

  #isRunning(run: Run): boolean {
    return this.#runs.get(run.name) === run;
  }

  #connect(one: Run, other: Run): void {
    for (const [from, to] of [[one, other], [other, one]] as const) {
      from.links.set(to.name, { to, lastUs: 0 });
      this.#send(from, to.name, "hello");
    }
  }

  #send(from: Run, peer: BoxId, line: Line): void {
    const link = from.links.get(peer);
    if (link === undefined) return;
    const latencyUs = randomInteger(this.#random, latencyUsMin, latencyUsMax);
    link.lastUs = Math.max(link.lastUs, this.#timeline.nowUs + latencyUs);
    this.#timeline.schedule(link.lastUs, () => this.#receive(from, link.to, line));
  }

  #receive(from: Run, to: Run, line: Line): void {
    if (!this.#isRunning(to)) return;
    // A peer that has restarted has a new link. Lines on its old link say nothing about the new
    // one.
    const current = to.links.get(from.name)?.to === from;
    if (typeof line === "object") to.membership.received(line.text);
    if (!current) return;
    if (line === "hello") to.membership.up(from.name, this.now);
    else if (line !== "close") to.membership.heard(from.name, this.now);
    else {
      to.links.delete(from.name);
      to.membership.down(from.name);
    }
  }

  #tick(run: Run): void {
    if (!this.#isRunning(run)) return;
    // `tick` never drops a peer here, since none is silent for long enough.
    const { ping, nextAt } = run.membership.tick(this.now);
    for (const peer of ping) this.#send(run, peer, "ping");
    // Wait at least 1 ms, as real boxes do: after rounding, the time of a ping may seem to be
    // slightly ahead.
    const waitMs = Math.min(Math.max(nextAt - this.now, 1), heartbeatMs.busy);
    this.#timeline.schedule(this.#timeline.nowUs + toUs(waitMs), () => this.#tick(run));
  }
}
