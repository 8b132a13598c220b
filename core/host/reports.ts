// The in-memory reports of an agent's abandoned requests: requests that still wait, and that
// nothing can answer any more. work/abandoned.ts detects them.

import type { Caller } from "./records/ledger.ts";

/**
 * The event that is logged for an abandoned request, with the request's `type`, its entity's `key`,
 * and its caller as `from`.
 */
export const abandonedEvent = "request.abandoned";

/** The error text that operators see for an abandoned request. */
export const abandonedError =
  "nothing can answer it: no pending work serves it, and the state does not have its ctx.request";

export const reportLimits = {
  /**
   * How many reports are kept. A further abandoned request is only logged, until its caller retries
   * at a time when fewer are kept.
   */
  count: 1000,
  /** How long a report is kept after the last retry of its request. */
  keptMs: 3_600_000,
  /**
   * The rate limit for searching states for a stored `ctx.request`, in visited values. It applies
   * to searches whose only result is a report.
   */
  valuesPerSecond: 20_000,
};

export interface AbandonedReport {
  /** The request's id in the command `ovid work`. */
  readonly id: string;
  readonly caller: Caller;
  readonly type: string;
  readonly key: string | undefined;
  /** The wall-clock times at which the request was first and last found abandoned. */
  readonly since: number;
  readonly seenAt: number;
}

export class Reports {
  /**
   * The answer types of requests whose `ctx.request` a handler has passed out of its entity. A
   * search of the entity cannot tell whether such a request is abandoned.
   */
  readonly passedOn: Set<string> = new Set();
  /** Caches the field counts of objects that were too large to search, since counting is slow. */
  readonly fieldCounts: WeakMap<object, number> = new WeakMap();
  readonly #byId = new Map<string, AbandonedReport>();
  #budget = { left: 0, endsAt: -Infinity };

  get(id: string): AbandonedReport | undefined {
    return this.#byId.get(id);
  }

  add(found: Omit<AbandonedReport, "since" | "seenAt">, wallNow: number): void {
    const earlier = this.#byId.get(found.id);
    if (earlier === undefined && this.#byId.size >= reportLimits.count) return;
    this.#byId.set(found.id, { ...found, since: earlier?.since ?? wallNow, seenAt: wallNow });
  }

  /** Drops the reports of requests that are answered or no longer retried, and returns the rest. */
  current(wallNow: number, isWaiting: (caller: Caller) => boolean): AbandonedReport[] {
    for (const { id, caller, seenAt } of this.#byId.values()) {
      if (seenAt + reportLimits.keptMs < wallNow || !isWaiting(caller)) this.#byId.delete(id);
    }
    return [...this.#byId.values()];
  }

  /**
   * The number of values that searches may still visit in the current second. Callers decrement it.
   */
  budgetAt(now: number): { left: number } {
    if (now >= this.#budget.endsAt) {
      this.#budget = { left: reportLimits.valuesPerSecond, endsAt: now + 1000 };
    }
    return this.#budget;
  }
}
