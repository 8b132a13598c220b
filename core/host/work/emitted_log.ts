// The latest events that the activities of each entity have emitted, so that a reader can begin or go on in the middle of an
// attempt. They are only in memory: an attempt ends with its agent, and the next one emits its events again.

import type { AnyMessage } from "../../contract/agent.ts";
import { roughLength } from "../../data/lengths.ts";
import { type Step, volatilePart } from "../step.ts";
import { countBefore } from "../../data/binary_search.ts";

export interface EmittedEntry {
  /** The event's sequence number among all events of the agent, from 1. */
  readonly number: number;
  /** The id of its work, and the run of its attempt. */
  readonly id: string;
  readonly run: number;
  readonly event: AnyMessage;
  readonly length: number;
}

interface EntityLog {
  readonly entries: EmittedEntry[];
  length: number;
  /** No event of the entity after this number has been dropped. */
  dropped: number;
  emittedAt: number;
}

/**
 * How many characters are kept for one entity and for all, and for how long after an entity's
 * attempts have fallen silent.
 */
const kept = { length: 1 << 20, totalLength: 16 << 20, ms: 60_000 };

export class EmittedLog {
  /** The number of the latest event. */
  last = 0;
  /** The log of each entity. The entity that has emitted most recently comes last. */
  readonly #logs = new Map<string, EntityLog>();
  #length = 0;
  /** The highest event number among the logs that were dropped whole. */
  #dropped = 0;

  add(key: string, attempt: Pick<EmittedEntry, "id" | "run">, event: AnyMessage, step: Step): void {
    const log = this.#logs.get(key) ??
      { entries: [], length: 0, dropped: this.#dropped, emittedAt: 0 };
    const length = roughLength(event);
    this.#logs.delete(key);
    this.#logs.set(key, log);
    log.entries.push({ number: ++this.last, ...attempt, event, length });
    log.emittedAt = step.now;
    this.#resize(log, length);
    // Dropping half at once keeps the amortized cost of an event constant.
    if (log.length > kept.length) this.#drop(log, log.entries.length >> 1);
    for (const [each, oldest] of this.#logs) {
      const isOver = oldest.emittedAt + kept.ms < step.now &&
        !isRunning(step, oldest.entries.at(-1));
      if (!isOver && this.#length <= kept.totalLength) break;
      this.#drop(oldest, oldest.entries.length);
      this.#dropped = Math.max(this.#dropped, oldest.dropped);
      this.#logs.delete(each);
    }
  }

  /** An entity's events after a number; undefined if some may have been dropped. */
  after(key: string, number: number): readonly EmittedEntry[] | undefined {
    const { entries = [], dropped = this.#dropped } = this.#logs.get(key) ?? {};
    if (number < dropped || number > this.last) return undefined;
    return entries.slice(countBefore(entries.length, (at) => (entries[at]?.number ?? 0) <= number));
  }

  /** The first kept event of the attempts that an entity runs now. */
  firstRunning(key: string, step: Step): EmittedEntry | undefined {
    return this.#logs.get(key)?.entries.find((entry) => isRunning(step, entry));
  }

  #drop(log: EntityLog, count: number): void {
    for (const { number, length } of log.entries.splice(0, count)) {
      log.dropped = number;
      this.#resize(log, -length);
    }
  }

  #resize(log: EntityLog, growth: number): void {
    log.length += growth;
    this.#length += growth;
  }
}

const isRunning = (step: Step, entry: EmittedEntry | undefined): boolean =>
  entry !== undefined && step.attempts.get(entry.id) === entry.run;

export const emittedLogOf = (step: Step): EmittedLog =>
  volatilePart(step, "ovid.emitted", () => new EmittedLog());
