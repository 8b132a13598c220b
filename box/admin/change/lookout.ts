// Finds changes that a running box has missed, where no link can tell it of them. The others keep a link to a removed box
// only until their next change, and all boxes that this one knows may have left. So it asks the boxes that do not link, and
// those that ask it and are not in its grid.

import type { Progress } from "../../../core/change.ts";
import type { BoxId } from "../../../core/id.ts";
import { startTimer, stopTimer, type Timer } from "../../../transport/timer.ts";
import type { Testimony } from "./starting_point.ts";

/** After how long it asks first, and at the latest again. */
const askMs = { least: 2000, most: 60_000 } as const;

export interface LookoutOptions {
  /** The boxes that should be linked, and are not. */
  readonly missing: () => readonly BoxId[];
  readonly ask: (boxes: readonly BoxId[]) => Promise<Testimony[]>;
  /** What the box should take from these answers, if anything. */
  readonly newsIn: (heard: readonly Testimony[]) => Progress | undefined;
  readonly found: (progress: Progress) => void;
  readonly failed: (error: unknown) => void;
}

export class Lookout {
  readonly #options: LookoutOptions;
  #timer: Timer | undefined;
  #asking: Promise<void> | undefined;

  constructor(options: LookoutOptions) {
    this.#options = options;
    this.#wait(askMs.least);
  }

  /** Asks these boxes, unless it is asking already. */
  ask(boxes: readonly BoxId[]): void {
    const { ask, newsIn, found, failed } = this.#options;
    if (boxes.length === 0 || this.#timer === undefined) return;
    this.#asking ??= ask(boxes).then((heard) => {
      const news = newsIn(heard);
      if (news !== undefined) found(news);
    }).catch(failed).finally(() => this.#asking = undefined);
  }

  async close(): Promise<void> {
    stopTimer(this.#timer);
    this.#timer = undefined;
    await this.#asking;
  }

  #wait(ms: number): void {
    this.#timer = startTimer(ms, () => {
      this.ask(this.#options.missing());
      this.#wait(Math.min(2 * ms, askMs.most));
    });
  }
}
