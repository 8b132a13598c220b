// Limits how often a run skips time while it waits for its end. An alarm that sets itself again
// always offers one more skip, so a run that has failed would play years of it.

import { formatSpan } from "../../core/text/span.ts";
import { plural } from "../../core/text/wording.ts";
import { livenessMsDefault } from "../search/plan.ts";

const dayMs = 86_400_000;

/**
 * The limits for the default `livenessMs`. A nightly alarm may count the days of a year. Where many
 * entities make each skip slow, the wait ends after so many `alarms`, but never before `skipsMin`.
 */
const limits = { skips: 366, alarms: 1200, skipsMin: 150 };

/**
 * The least lengths of the skips that follow. They let a frequent alarm see a date that is years
 * ahead, and that has no alarm of its own.
 */
const lastSkipsMs = [4, 16, 64, 256, 1024].map((days) => days * dayMs);

interface Skip {
  readonly ms: number;
  /** How many alarms, retries and timers the skip reaches. */
  readonly alarms: number;
  /** How many pieces of work must still end. */
  readonly unfinished: number;
}

/** The skips of one round of a run, once all requests are answered. */
export class SkipBudget {
  readonly #scale: number;
  /** The skips and the alarms that count towards the limits. */
  readonly #counted = { skips: 0, alarms: 0 };
  /** How many of `lastSkipsMs` are spent; undefined until a limit is reached. */
  #last: number | undefined;
  #skips = 0;
  #skippedMs = 0;
  #unfinished = 0;

  constructor(livenessMs: number) {
    this.#scale = Math.max(1, livenessMs / livenessMsDefault);
  }

  get isSpent(): boolean {
    return this.#last === lastSkipsMs.length;
  }

  /** How long the next skip should be at least. */
  get leastMs(): number {
    return this.#last === undefined ? 0 : lastSkipsMs[this.#last] ?? 0;
  }

  /** Notes a skip. It is free while a backlog shrinks, as one does that a rate limit slows down. */
  spend({ ms, alarms, unfinished }: Skip): void {
    const isFree = unfinished < this.#unfinished;
    this.#unfinished = unfinished;
    this.#skips++;
    this.#skippedMs += ms;
    if (isFree) return;
    if (this.#last !== undefined) return void this.#last++;
    const skips = ++this.#counted.skips / this.#scale;
    const isSlow = (this.#counted.alarms += alarms) / this.#scale >= limits.alarms;
    if (skips >= (isSlow ? limits.skipsMin : limits.skips)) this.#last = 0;
  }

  /** A sentence on how long the run has waited; undefined if it has skipped no time. */
  describe(): string | undefined {
    if (this.#skips === 0) return undefined;
    const waited = `Waited ${formatSpan(this.#skippedMs)}, in ${
      plural(this.#skips, "skip")
    } of time`;
    return this.isSpent ? `${waited}. If it takes more alarms than that, raise livenessMs` : waited;
  }
}
