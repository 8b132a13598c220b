// What a running agent remembers of its abandoned requests; see work/abandoned.ts.

import type { Caller } from "./records/ledger.ts";

/** The note of an abandoned request, with its `type`, its `key`, and its caller as `from`. */
export const abandonedEvent = "request.abandoned";

/** The error that operators see with such a request. */
export const abandonedError =
  "nothing can answer it: no pending work serves it, and the state does not have its ctx.request";

export const reportLimits = {
  /** Further requests are only logged, until they are repeated while there is room. */
  count: 1000,
  /** How long a report outlasts the last copy of its request. */
  keptMs: 3_600_000,
  /** How many values all searches may visit that only decide about a report. */
  valuesPerSecond: 20_000,
};

export interface Report {
  /** What `ovid work` calls the request. */
  readonly id: string;
  readonly caller: Caller;
  readonly type: string;
  readonly key: string | undefined;
  /** The times of day at which it was first and last found. */
  readonly since: number;
  readonly seenAt: number;
}

export class Reports {
  /** The answer types of requests that have left their entities, where no search finds them. */
  readonly passedOn: Set<string> = new Set();
  /** How many fields the objects had that were too large to search. Listing them again is slow. */
  readonly fieldCounts: WeakMap<object, number> = new WeakMap();
  readonly #byId = new Map<string, Report>();
  #budget = { left: 0, endsAt: -Infinity };

  get(id: string): Report | undefined {
    return this.#byId.get(id);
  }

  add(found: Omit<Report, "since" | "seenAt">, wallNow: number): void {
    const earlier = this.#byId.get(found.id);
    if (earlier === undefined && this.#byId.size >= reportLimits.count) return;
    this.#byId.set(found.id, { ...found, since: earlier?.since ?? wallNow, seenAt: wallNow });
  }

  /** Drops the reports whose callers have an answer or have gone, and returns the others. */
  current(wallNow: number, isWaiting: (caller: Caller) => boolean): Report[] {
    for (const { id, caller, seenAt } of this.#byId.values()) {
      if (seenAt + reportLimits.keptMs < wallNow || !isWaiting(caller)) this.#byId.delete(id);
    }
    return [...this.#byId.values()];
  }

  /** The budget that all searches of this second share. */
  budgetAt(now: number): { left: number } {
    if (now >= this.#budget.endsAt) {
      this.#budget = { left: reportLimits.valuesPerSecond, endsAt: now + 1000 };
    }
    return this.#budget;
  }
}
