// The signals of a run, and the steps that wait for them. Each signal goes to one step: the oldest to the oldest.

import type { RunEvent } from "./run.ts";

type Signal = Extract<RunEvent, { 0: "signal" }>;

interface Channel {
  /** All that have come, each with its place among those of all names. */
  readonly signals: (readonly [order: number, signal: Signal])[];
  taken: number;
  readonly steps: Set<number>;
}

const nextOrder = (channel?: Channel): number => channel?.signals[channel.taken]?.[0] ?? Infinity;

export class Inbox {
  readonly #channels = new Map<string, Channel>();
  #count = 0;

  /** How many signals of each name steps have got. */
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

  /** The oldest signal that a step waits for. */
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
