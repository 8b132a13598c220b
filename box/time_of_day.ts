// The time of day of a real box. The box sends its clock's time to the other boxes, and reports a clock that differs
// from theirs. core/grid/grid_clock.ts decides which time counts.

import { type ClockOffset, GridClock, needsOwnClock } from "../core/grid/grid_clock.ts";
import { clockJumpMs } from "../core/host/clock_jumps.ts";
import type { HostOptions } from "../core/host/host.ts";
import type { AgentId, BoxId } from "../core/id.ts";
import { formatSpan } from "../core/text/span.ts";
import type { Clock } from "../transport/clock.ts";
import type { Mesh } from "../transport/mesh/mesh.ts";
import type { BoxLog, BoxOptions } from "./box_options.ts";

/** How often a box sends its time. It also does so when a link comes up, and when its clock has jumped. */
const tellEveryMs = 60_000;

/** Describes a clock offset, as a phrase that follows the name of the box. */
export function describeOffset({ aheadMs, peer }: ClockOffset): string {
  const by = `${formatSpan(Math.abs(aheadMs))} ${aheadMs > 0 ? "ahead of" : "behind"}`;
  return peer === undefined
    ? `has a clock that is ${by} most boxes, and uses their time. Correct its clock`
    : `has a clock that is ${by} that of ${peer}. Correct the one that is wrong`;
}

export class TimeOfDay {
  readonly #grid = new GridClock();
  readonly #clock: Clock;
  readonly #log: BoxLog;
  readonly #options: () => BoxOptions;
  /** Caches, for each agent, whether it must use this machine's clock. */
  readonly #needsOwn = new Map<AgentId | undefined, boolean>();
  /** The time of day at which the monotonic time was 0, as it was known at the start. */
  readonly #firstOrigin: number;
  #acting: AgentId | undefined;
  #told: { readonly at: number; readonly origin: number };
  #isReported = false;
  /** Whether the last tick has found an offset. */
  #differs = false;

  constructor(clock: Clock, log: BoxLog, options: () => BoxOptions) {
    this.#clock = clock;
    this.#log = log;
    this.#options = options;
    this.#firstOrigin = clock.wallNow() - clock.now();
    this.#told = { at: clock.now(), origin: this.#firstOrigin };
    this.follow();
  }

  /** The host options that give each agent its time of day. */
  get hostOptions(): Pick<HostOptions, "wallNow" | "acting"> {
    const { acting } = this.#options();
    const begin = (agent: AgentId) => {
      this.#acting = agent;
      acting?.begin(agent);
    };
    const end = () => {
      this.#acting = undefined;
      acting?.end();
    };
    return { wallNow: () => this.#wallNow(), acting: { begin, end } };
  }

  /** A monotonic time that the boxes of a machine roughly agree on, so that they ping at the same time. */
  get machineNow(): number {
    return this.#firstOrigin + this.#clock.now();
  }

  get offset(): ClockOffset | undefined {
    return this.#grid.offsetAt(this.#clock.wallNow(), this.#clock.now());
  }

  /** Updates the peers and clears the cache, after the grid has changed. */
  follow(): void {
    const { box, grid } = this.#options();
    this.#grid.follow(grid.boxes.filter((each) => each !== box));
    this.#needsOwn.clear();
  }

  heard(peer: BoxId, wallNow: number): void {
    this.#grid.heard(peer, wallNow, this.#clock.now());
  }

  down(peer: BoxId): void {
    this.#grid.down(peer);
  }

  /** Called with each heartbeat. */
  tick(mesh: Pick<Mesh, "tellTime">): void {
    const at = this.#clock.now();
    const origin = this.#clock.wallNow() - at;
    const hasJumped = Math.abs(origin - this.#told.origin) > clockJumpMs;
    if (hasJumped || at - this.#told.at >= tellEveryMs) {
      this.#told = { at, origin };
      mesh.tellTime();
    }
    this.#report(this.offset);
  }

  /** Logs an offset that two ticks in a row have found: by then all peers that are up have been heard. */
  #report(offset: ClockOffset | undefined): void {
    if (offset === undefined && this.#isReported) {
      this.#log.info("this box agrees with the others on the time again");
    } else if (offset !== undefined && this.#differs && !this.#isReported) {
      this.#log.warn(`this box ${describeOffset(offset)}`);
    }
    this.#isReported = offset !== undefined && this.#differs;
    this.#differs = offset !== undefined;
  }

  #wallNow(): number {
    const own = this.#clock.wallNow();
    const agreed = this.#grid.timeAt(own, this.#clock.now());
    if (agreed === own) return own;
    const { grid, definitions } = this.#options();
    const find = (agent: AgentId | undefined) => needsOwnClock(agent, grid, definitions);
    return this.#needsOwn.getOrInsertComputed(this.#acting, find) ? own : agreed;
  }
}
