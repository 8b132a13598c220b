// Heartbeats for idle clients. Waking for each client's ping costs a box far more than writing to
// all clients at once. So an idle client sends `idle` and stops its pings, and the box sends it
// heartbeats until it sends any other line. The client's timeout stays the same, so it notices a
// silent box just as soon. A box offers this with the field `beats` in its hello.
//
// The price: an idle client may reconnect after its box has paused for 0.7 s, and a box misses a
// vanished idle client only after half a minute.

import type { Clock, ClockTimer } from "../clock.ts";
import type { Link } from "./link.ts";

export const idleLine = "idle";

/** How often an idle client repeats {@linkcode idleLine}, to show that it is alive. */
export const idleRepeatMs = 14_000;

/** The heartbeat interval: half of the silence after which a client closes its link. */
const beatMs = 700;

/** The links of a box's idle clients, which share one timer. */
export class IdleClients {
  readonly #links = new Set<Link>();
  readonly #pingLine: string;
  readonly #clock: Clock;
  #timer: ClockTimer | undefined;

  constructor(pingLine: string, clock: Clock) {
    this.#pingLine = pingLine;
    this.#clock = clock;
  }

  add(link: Link): void {
    if (this.#links.size === 0) this.#beatLater();
    this.#links.add(link);
    link.beat(this.#pingLine);
  }

  delete(link: Link): void {
    if (this.#links.delete(link) && this.#links.size === 0) this.#timer?.stop();
  }

  #beatLater(): void {
    this.#timer = this.#clock.startTimer(beatMs, () => {
      this.#beatLater();
      for (const link of this.#links) link.beat(this.#pingLine);
    });
  }
}
