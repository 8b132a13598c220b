// The chatroom that every box takes part in, as a pure state machine: which boxes are alive, what was broadcast, and
// how to answer a master. Real and simulated boxes run the same code.

import { type BoxId, compareBytes } from "../id.ts";

/**
 * How often a box pings each linked peer. A busy box pings more often than an idle one, since a long step may delay its
 * next ping. GoOvid pings every 500 ms and gives up on a peer after 1 s.
 */
export const heartbeatMs = { busy: 250, idle: 500 } as const;

/** How long a link may be silent before its peer counts as dead: the chatroom's specification says 1 s. */
export const silenceMs = 1000;

/** How long a box waits between two checks of a peer that seems to be silent. */
export const lookMs = 20;

/**
 * How many checks in a row must find a peer silent. Between them the box reads what arrived while it was held up. If it
 * gets little processor time, the first two checks may come before that.
 */
const looksMin = 3;

/** How many characters of broadcasts a box remembers. Further broadcasts are refused and counted. */
export const logCharactersMax = 64 * 1024 * 1024;

/** What a box does for a command of its master. */
export interface Answer {
  /** The line to send back, if any. */
  readonly reply?: string;
  /** A text to send to `to`; this box's own log has it already. */
  readonly broadcast?: { readonly text: string; readonly to: readonly BoxId[] };
  /** The master asked this box to end at once, without cleaning up. */
  readonly crash?: true;
}

/** What is due at a {@linkcode Membership.tick}. */
export interface Upkeep {
  /** Peers that need a sign of life now. */
  readonly ping: readonly BoxId[];
  /** Peers whose links have been silent for too long; close them. */
  readonly drop: readonly BoxId[];
  /** When to tick again, in the clock of `now`. */
  readonly nextAt: number;
}

/**
 * The chatroom as one box sees it. Times are monotonic milliseconds. Pings leave at multiples of a heartbeat, so that
 * boxes whose clocks agree ping together: a process that wakes once for fifteen pings takes half the processor time of
 * one that wakes for each.
 */
export class Membership {
  readonly #self: BoxId;
  readonly #compare: (a: string, b: string) => number;
  /** When each linked peer was last heard. */
  readonly #heardAt = new Map<BoxId, number>();
  /** The peers that the last tick found silent, and how many ticks in a row did so. */
  readonly #silent = new Map<BoxId, number>();
  readonly #log: string[] = [];
  #logCharacters = 0;
  #pingAt = 0;

  /**
   * Begins with no links.
   *
   * @param options.numeric Whether ids are numbers, as in the numeric chatroom, and sorted as such.
   */
  constructor(options: { readonly self: BoxId; readonly numeric?: boolean }) {
    this.#self = options.self;
    this.#compare = options.numeric ? (a, b) => Number(a) - Number(b) : compareBytes;
  }

  /** The link to `peer` is up. */
  up(peer: BoxId, now: number): void {
    this.#heardAt.set(peer, now);
  }

  /** A line of any kind came from `peer`. */
  heard(peer: BoxId, now: number): void {
    if (this.#heardAt.has(peer)) this.#heardAt.set(peer, now);
  }

  /** The link to `peer` is down. */
  down(peer: BoxId): void {
    this.#heardAt.delete(peer);
    this.#silent.delete(peer);
  }

  /**
   * What is due now. Set `isIdle` if nothing but heartbeats happened since the last tick. A silent
   * peer keeps its link for another `graceMs`, though it does not count as alive.
   */
  tick(now: number, isIdle = false, graceMs?: (peer: BoxId) => number): Upkeep {
    const drop: BoxId[] = [];
    let nextAt = Infinity;
    for (const [peer, heardAt] of this.#heardAt) {
      const silentAt = heardAt + silenceMs;
      const lookFrom = silentAt - (looksMin - 1) * lookMs;
      if (now < lookFrom) {
        this.#silent.delete(peer);
        nextAt = Math.min(nextAt, lookFrom);
        continue;
      }
      const isExcused = now < lookFrom + (graceMs?.(peer) ?? 0);
      const looks = isExcused ? 0 : (this.#silent.get(peer) ?? 0) + 1;
      this.#silent.set(peer, looks);
      if (looks >= looksMin && now >= silentAt) drop.push(peer);
      else nextAt = Math.min(nextAt, Math.max(now + lookMs, looks + 1 < looksMin ? 0 : silentAt));
    }
    for (const peer of drop) this.down(peer);
    let ping: BoxId[] = [];
    if (now >= this.#pingAt) {
      ping = [...this.#heardAt.keys()];
      const everyMs = isIdle ? heartbeatMs.idle : heartbeatMs.busy;
      this.#pingAt = (Math.floor(now / everyMs) + 1) * everyMs;
    }
    return { ping, drop, nextAt: Math.min(nextAt, this.#pingAt) };
  }

  /** The boxes that this box considers alive, itself included, in ascending order. */
  alive(now: number): BoxId[] {
    const alive = [this.#self];
    for (const [peer, heardAt] of this.#heardAt) {
      if (now - heardAt < silenceMs) alive.push(peer);
    }
    return alive.sort(this.#compare);
  }

  /** All broadcasts so far, including those of this box, in the order of delivery. */
  get messages(): readonly string[] {
    return this.#log;
  }

  /** Adds a broadcast of a peer. Returns whether there was room for it. */
  received(text: string): boolean {
    if (this.#logCharacters + text.length > logCharactersMax) return false;
    this.#logCharacters += text.length;
    this.#log.push(text);
    return true;
  }

  /**
   * Handles a line from a master. `get` and `alive` answer as the chatroom's specification says, commas and all;
   * followed by the word `json`, they answer unambiguously. A malformed command gets an error, and never harms the box.
   */
  command(line: string, now: number): Answer {
    const [, verb = "", rest = ""] = /^(\S*)\s*(.*)$/s.exec(line.trim()) ?? [];
    switch (verb) {
      case "get":
        return { reply: `messages ${list(this.#log, rest)}` };
      case "alive":
        return { reply: `alive ${list(this.alive(now), rest)}` };
      case "broadcast":
        return this.#broadcast(rest, now);
      case "crash":
        return { crash: true };
      default:
        return {
          reply: `error: unknown command ${JSON.stringify(verb.slice(0, 40))}, ` +
            "expected get, alive, broadcast TEXT or crash",
        };
    }
  }

  #broadcast(text: string, now: number): Answer {
    if (text === "") return { reply: "error: broadcast has no text, expected broadcast TEXT" };
    // The own log gets it first: broadcasts of each sender are FIFO, and the sender sees its own first.
    if (!this.received(text)) {
      return { reply: `error: the log is full, expected at most ${logCharactersMax} characters` };
    }
    return { broadcast: { text, to: this.alive(now).filter((box) => box !== this.#self) } };
  }
}

function list(items: readonly string[], form: string): string {
  return form === "json" ? JSON.stringify(items) : items.join(",");
}
