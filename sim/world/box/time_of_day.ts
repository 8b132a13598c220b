// The time of day of a simulated box, whose clock may be set wrong. As on a real box,
// core/grid/grid_clock.ts decides which time its agents get.

import { GridClock } from "../../../core/grid/grid_clock.ts";
import type { HostOptions } from "../../../core/host/host.ts";
import type { AgentId, BoxId } from "../../../core/id.ts";

/** @internal */
export class SimulatedTimeOfDay {
  /** How far the wall clock is set ahead, or behind if negative. The offset survives restarts. */
  aheadMs = 0;
  readonly #clock: { now(): number; wallNow(): number };
  #grid = new GridClock();

  /** @param clock The clocks of the machine, without `aheadMs`. */
  constructor(clock: { now(): number; wallNow(): number }) {
    this.#clock = clock;
  }

  /** What the clock of the machine shows. */
  get own(): number {
    return this.#clock.wallNow() + this.aheadMs;
  }

  /** What most agents get as `ctx.wallNow`. */
  get agreed(): number {
    return this.#grid.timeAt(this.own, this.#clock.now());
  }

  /**
   * Forgets the other boxes' clocks when the box starts. Returns the host's hooks that give each
   * agent its time of day.
   */
  start(
    needsOwn: (agent: AgentId | undefined) => boolean,
  ): Pick<HostOptions, "wallNow" | "acting"> {
    this.#grid = new GridClock();
    let acting: AgentId | undefined;
    return {
      acting: { begin: (agent) => acting = agent, end: () => acting = undefined },
      wallNow: () => {
        const { own, agreed } = this;
        return own === agreed || needsOwn(acting) ? own : agreed;
      },
    };
  }

  /** Records the time of day of each other box; undefined means that the box is not linked. */
  hear(times: ReadonlyMap<BoxId, number | undefined>): void {
    this.#grid.follow([...times.keys()]);
    for (const [peer, time] of times) {
      if (time === undefined) this.#grid.down(peer);
      else this.#grid.heard(peer, time, this.#clock.now());
    }
  }
}
