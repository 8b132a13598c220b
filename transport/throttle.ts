// Keeps a log readable and small while something goes wrong a thousand times a second.

import type { Json } from "../core/data/data.ts";
import { type Clock, systemClock } from "./clock.ts";

/** The most keys that are throttled separately. Keys may contain names that peers choose. */
const keysMax = 1000;

/** Passes on one note per period for each key. The next note says how many were dropped. */
export class NoteThrottle {
  readonly #periodMs: number;
  readonly #note: (event: string, detail: Json) => void;
  readonly #clock: Clock;
  readonly #last = new Map<string, { at: number; leftOut: number }>();

  constructor(
    periodMs: number,
    note: (event: string, detail: Json) => void,
    clock: Clock = systemClock,
  ) {
    this.#periodMs = periodMs;
    this.#note = note;
    this.#clock = clock;
  }

  /** Notes `event`, unless one with the same key was noted within the period. */
  note(name: string, event: string, detail: { readonly [key: string]: Json }): void {
    const now = this.#clock.now();
    const key = this.#keyFor(name, now);
    const last = this.#last.get(key);
    if (last !== undefined && now - last.at < this.#periodMs) {
      last.leftOut++;
      return;
    }
    const leftOut = last?.leftOut ?? 0;
    this.#last.set(key, { at: now, leftOut: 0 });
    this.#note(event, leftOut > 0 ? { ...detail, leftOut } : detail);
  }

  /** The key to throttle `name` by. While the table is full, all new names share one key. */
  #keyFor(name: string, now: number): string {
    if (this.#last.size < keysMax || this.#last.has(name)) return name;
    for (const [key, { at }] of this.#last) {
      if (now - at >= this.#periodMs) this.#last.delete(key);
    }
    return this.#last.size < keysMax ? name : "";
  }
}
