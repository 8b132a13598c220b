// The record of a run: its last events, a hash over all of them, and observers.

import { RunningHash } from "./running_hash.ts";
import { formatEvent, hashEvent, type WorldEvent } from "./event.ts";
import type { BoxId } from "../../core/id.ts";
import { type AgentRemark, remarkNote } from "./service_words.ts";

/** How many events a transcript keeps by default. */
export const transcriptLinesDefault = 1000;

/**
 * Sees every event of a world, in order. It must not change the world; it may do so later through
 * `World.at`.
 */
export type Observer = (event: WorldEvent) => void;

/** Remembers the last events and hashes all of them. Events are formatted only on demand. */
export class Transcript {
  readonly #linesMax: number;
  readonly #ring: WorldEvent[] = [];
  readonly #hash = new RunningHash();
  readonly #observers: Observer[] = [];
  #events = 0;
  /** Where in the ring the next event goes. */
  #next = 0;
  #notifying = 0;

  /**
   * Makes an empty transcript, which keeps this many events.
   *
   * @throws {RangeError} if `linesMax` is not a whole number from 1.
   */
  constructor(linesMax = transcriptLinesDefault) {
    if (!Number.isSafeInteger(linesMax) || linesMax < 1) {
      throw new RangeError(`Cannot keep ${linesMax} lines of a transcript, expected at least 1`);
    }
    this.#linesMax = linesMax;
  }

  /** Adds an event, and tells the observers. */
  record(event: WorldEvent): void {
    this.#ring[this.#next] = event;
    this.#next = this.#next + 1 === this.#linesMax ? 0 : this.#next + 1;
    this.#events++;
    hashEvent(this.#hash, event);
    this.#notifying++;
    try {
      for (const observer of this.#observers) observer(event);
    } finally {
      this.#notifying--;
    }
  }

  /**
   * Whether an observer is running.
   *
   * @internal
   */
  get isNotifying(): boolean {
    return this.#notifying > 0;
  }

  /** Calls the observer for each later event. */
  observe(observer: Observer): void {
    this.#observers.push(observer);
  }

  /** How many events were recorded. */
  get events(): number {
    return this.#events;
  }

  /**
   * Sixteen digits that depend on every event so far: equal runs have equal hashes, on every
   * machine.
   */
  get hash(): string {
    return this.#hash.digest();
  }

  /** The last events, formatted for the end of an error message. */
  story(count: number): string {
    const lines = this.lines(count);
    return `the last ${lines.length} of ${this.events} events:\n${lines.join("\n")}`;
  }

  /** The last events, oldest first, as many as were kept and at most `count`. */
  lines(count = this.#linesMax): string[] {
    return this.latest(count).map(formatEvent);
  }

  /** As {@linkcode lines}, but not formatted. */
  latest(count: number): WorldEvent[] {
    const kept = [...this.#ring.slice(this.#next), ...this.#ring.slice(0, this.#next)];
    return kept.slice(Math.max(0, kept.length - count));
  }
}

/** Adds a sentence about a box to the story of a run. */
export function remarkOn(
  { transcript, nowUs: atUs }: { readonly transcript: Transcript; readonly nowUs: number },
  box: string,
  detail: string,
  remark?: AgentRemark,
): void {
  const note = { agent: undefined, event: remarkNote, detail };
  transcript.record({ kind: "note", atUs, box: box as BoxId, note, ...remark && { remark } });
}
