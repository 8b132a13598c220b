// Decides when a box collects garbage. An idle process allocates nothing, so its engine never collects: the box would
// keep the garbage of its start, and of a minute of many short connections, forever.

import type { Random } from "../core/random.ts";
import type { Listener, Transport } from "../transport/transport.ts";
import { wrapAccepted } from "../transport/opening.ts";

/** How garbage is collected. */
export interface Collector {
  /** Takes a few milliseconds. */
  collect(): void;
  /** Also drops what can be rebuilt, such as code that ran once. Takes two or three times as long. */
  collectAll(): void;
}

/** Garbage is collected after this many accepted connections. */
const connectionsPerCollection = 500;

/** A busy box puts off a collection until it has accepted no connection for this long. */
const calmMs = 60_000;

/** The range of the idle time after which a box collects the garbage of its start. */
const quietMs = { min: 500, max: 1500 };

/** Watches a box, and chooses when to collect. */
export class Garbage {
  /** Whether there was anything to do since the last tick. */
  wasActive = true;
  readonly #collector: Collector | undefined;
  readonly #quietMs: number;
  #accepted = 0;
  /** The count of accepted connections at the last tick, and the last tick at which it had grown. */
  #acceptedAtTick = 0;
  #acceptedAt = 0;
  #quietSince = 0;
  #isStartsLeft = true;

  /** @param random Draws how long the box must be idle, so that the boxes of a machine do not all collect at once. */
  constructor(collector: Collector | undefined, random: Random) {
    this.#collector = collector;
    this.#quietMs = quietMs.min + random() * (quietMs.max - quietMs.min);
  }

  /** Wraps `transport` to count the connections that it accepts. */
  counting(transport: Transport): Transport {
    return {
      dial: (address, signal) => transport.dial(address, signal),
      listen: async (address) => this.counted(await transport.listen(address)),
    };
  }

  /** Wraps `listener` to count the connections that it accepts. */
  counted(listener: Listener): Listener {
    return wrapAccepted(listener, (connection) => {
      this.#accepted++;
      return connection;
    });
  }

  /** Called several times a second. */
  tick(now: number): void {
    if (this.wasActive) this.#quietSince = now;
    if (this.#accepted > this.#acceptedAtTick) this.#acceptedAt = now;
    // With thousands of callers a collection takes long enough to cause an election, and the engine collects anyway.
    const isCalm = !this.wasActive || now - this.#acceptedAt >= calmMs;
    this.wasActive = false;
    if (this.#accepted >= connectionsPerCollection && isCalm) {
      this.#accepted = 0;
      this.#collector?.collect();
    } else if (this.#isStartsLeft && now - this.#quietSince >= this.#quietMs) {
      this.#isStartsLeft = false;
      this.#collector?.collectAll();
    }
    this.#acceptedAtTick = this.#accepted;
  }
}
