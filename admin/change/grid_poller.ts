// Decides when a running box asks others for their grid, where no link can tell it. The others keep a link to a removed box
// only until their next change, and all boxes that this one knows may have left. And a missing box may come back with an
// empty disk and a file that lacks this one: it waits until it hears from this box (../start/empty_box.ts).

import type { BoxId } from "../../core/id.ts";
import { type ClockTimer, systemClock } from "../../transport/clock.ts";

/** The delay before a box first asks, and the longest interval between later questions. */
const askMs = { least: 2000, most: 60_000 } as const;

/** How often a box dials a box of its grid that is down. In a grid of more than {@linkcode pollersMax}, less often. */
const pollMs = 150;
const pollersMax = 16;

/** How many boxes are asked at a time. */
const askedMax = 8;

/**
 * A sample of at most {@linkcode askedMax} boxes. It is spread over the list, in which new ones are usually adjacent.
 */
export function sampleOf(boxes: readonly BoxId[], round = 0): BoxId[] {
  const step = Math.ceil(boxes.length / askedMax);
  return boxes.filter((_, index) => index % step === round % step);
}

export interface GridPollerOptions {
  /** How many boxes the grid has. */
  readonly size: () => number;
  /** The boxes that may know more than this one. */
  readonly unsure: () => readonly BoxId[];
  /** The boxes that have been a part of the grid, and are not linked. */
  readonly missing: () => readonly BoxId[];
  /** Asks a box, and resolves to whether it has answered. It never rejects. */
  readonly ask: (box: BoxId, told?: string) => Promise<boolean>;
}

export class GridPoller {
  readonly #options: GridPollerOptions;
  readonly #asking = new Map<BoxId, Promise<void>>();
  /** When each box last answered. Such a box is up, and need not be polled for a while. */
  readonly #answeredAt = new Map<BoxId, number>();
  #askTimer: ClockTimer | undefined;
  #pollTimer: ClockTimer | undefined;
  #round = 0;
  #isClosed = false;

  constructor(options: GridPollerOptions) {
    this.#options = options;
    this.#wait(askMs.least);
    this.poll();
  }

  /** Asks a box, unless it is being asked already. */
  ask(box: BoxId, told?: string): void {
    if (this.#isClosed || this.#asking.has(box)) return;
    const asking = this.#options.ask(box, told).then((hasAnswered) => {
      if (hasAnswered) this.#answeredAt.set(box, performance.now());
      this.#asking.delete(box);
    });
    this.#asking.set(box, asking);
  }

  /** Polls the missing boxes, as long as there are any. */
  poll(): void {
    const { missing, size } = this.#options;
    if (this.#isClosed || this.#pollTimer !== undefined) return;
    this.#pollTimer = systemClock.startTimer(pollMs * Math.ceil(size() / pollersMax), () => {
      this.#pollTimer = undefined;
      const boxes = missing();
      const due = performance.now() - askMs.least;
      const silent = boxes.filter((box) => (this.#answeredAt.get(box) ?? -Infinity) < due);
      for (const box of sampleOf(silent, this.#round++)) this.ask(box);
      if (boxes.length > 0) this.poll();
    });
  }

  /** Resumes polling a box whose link has ended. */
  lost(box: BoxId): void {
    this.#answeredAt.delete(box);
    this.poll();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#askTimer?.stop();
    this.#pollTimer?.stop();
    await Promise.all(this.#asking.values());
  }

  #wait(ms: number): void {
    this.#askTimer = systemClock.startTimer(ms, () => {
      for (const box of sampleOf(this.#options.unsure(), this.#round++)) this.ask(box);
      this.#wait(Math.min(2 * ms, askMs.most));
    });
  }
}
