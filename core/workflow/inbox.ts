// A run's buffered signals, and the steps that wait for them. Each signal goes to one step: the
// oldest signal of a name goes to the oldest step that waits for that name.

import type { RunEvent } from "./run.ts";

type Signal = Extract<RunEvent, { 0: "signal" }>;

interface Channel {
  /** All signals of this name, each with its arrival order among the signals of all names. */
  readonly signals: (readonly [order: number, signal: Signal])[];
  taken: number;
  readonly steps: Set<number>;
}

const nextOrder = (channel?: Channel): number => channel?.signals[channel.taken]?.[0] ?? Infinity;

export class SignalInbox {
  readonly #channels = new Map<string, Channel>();
  #count = 0;

  /** For each name, how many signals have been consumed. */
  get taken(): (readonly [string, number])[] {
    return Array.from(this.#channels, ([name, { taken }]) => [name, taken]);
  }

  add(signal: Signal): void {
    this.#channelOf(signal[2]).signals.push([this.#count++, signal]);
  }

  wait(name: string, step: number): void {
    this.#channelOf(name).steps.add(step);
  }

  stopWaiting(name: string, step: number): void {
    this.#channelOf(name).steps.delete(step);
  }

  /** Consumes the oldest signal that a step waits for, and returns it with that step. */
  take(): { readonly step: number; readonly signal: Signal } | undefined {
    let first: Channel | undefined;
    for (const channel of this.#channels.values()) {
      if (channel.steps.size > 0 && nextOrder(channel) < nextOrder(first)) first = channel;
    }
    if (first === undefined) return undefined;
    const [step = 0] = first.steps;
    const [, signal] = first.signals[first.taken++] ?? [];
    return signal && { step, signal };
  }

  #channelOf(name: string): Channel {
    return this.#channels.getOrInsertComputed(
      name,
      () => ({ signals: [], taken: 0, steps: new Set() }),
    );
  }
}
