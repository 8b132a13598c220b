// Limits on what the HTTP ports of a box hold at once. Requests and streams are counted separately, so that neither can
// crowd out the other. All connections together leave enough file descriptors for the box's journal and links.

import type { HttpLimits } from "../../core/contract/devices.ts";
import { assert, unlessThrown } from "../../core/error.ts";
import {
  type HttpProblem,
  httpProblems,
  type PortRules,
  withReserve,
} from "../../core/contract/http_rules.ts";
import { ReadPacer } from "../../transport/mesh/read_pacer.ts";

/** The most file descriptors that are reserved for the rest of the box. */
const filesKept = 512;

/** How many files this process may have open; `Infinity` where the system does not say. Deno raises it to the hard limit. */
export function openFilesMax(): number {
  const limits = unlessThrown(() => Deno.readTextFileSync("/proc/self/limits")) ?? "";
  return Number(/^Max open files +(\d+)/m.exec(limits)?.[1] ?? Infinity);
}

/** Counts the use of a limited resource, such as connections or bytes. */
export class Quota {
  readonly #max: number;
  readonly problem: HttpProblem;
  #used = 0;

  constructor(max: number, what: string, advice = "") {
    this.#max = max;
    const problem = httpProblems.full(max, what);
    this.problem = { ...problem, error: problem.error + advice };
  }

  /**
   * Takes `amount` if there is enough, and returns whether it did. A port's `rules` may allow the use of its reserve.
   */
  take(amount: number, rules: PortRules = {}): boolean {
    if (this.#used + amount > withReserve(this.#max, rules)) return false;
    this.#used += amount;
    return true;
  }

  /** The share of the reserve used by an amount that was just taken; 0 while within the limit. */
  reserveShareOf(amount: number): number {
    return this.#used > this.#max ? amount / this.#max : 0;
  }

  release(amount: number): void {
    this.#used -= amount;
    assert(this.#used >= 0, "only what was taken is released");
  }
}

export class HttpCapacity {
  readonly connections: Quota;
  readonly streams: Quota;
  /** The idle connections, oldest first. They are closed to make room for new ones. */
  readonly spare = new Set<{ cut(): void }>();
  readonly reads = new ReadPacer();
  /** Makes the quota of one agent's requests. */
  readonly requests: () => Quota;

  constructor(limits: HttpLimits, filesMax: number) {
    const advice = `, as the box may have only ${filesMax} open files: ` +
      "raise that limit, with ulimit -n or systemd's LimitNOFILE";
    const quota = (what: "connections" | "streams" | "requests", room: number) =>
      room < limits[what]
        ? new Quota(Math.floor(room), what, advice)
        : new Quota(limits[what], what);
    const room = Math.max(filesMax - filesKept, filesMax / 2);
    this.connections = quota("connections", room);
    this.requests = () => quota("requests", room / 4);
    // With all streams open, there is room for all requests, and for some that are refused.
    this.streams = quota("streams", room - 1.25 * Math.min(room / 4, limits.requests));
  }
}
