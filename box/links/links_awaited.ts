// Waits until all other boxes of a grid are linked, or until the time for that is over.

import { type Grid, namesOn } from "../../core/grid/grid.ts";
import type { BoxId } from "../../core/id.ts";
import type { Clock, ClockTimer } from "../../transport/clock.ts";
import type { BoxLog } from "../box_options.ts";

/** How long a terminal waits for links to all other boxes before its first line; the same as in GoOvid. */
const awaitedMs = 1000;

/**
 * How long the wait lasts if all boxes start together. There is a limit because a box may be killed before it links.
 */
const togetherMs = 30_000;

/** After how long a box logs which boxes it is still waiting for. */
const toldMs = 2000;

export class LinksAwaited {
  readonly #missing: Set<BoxId>;
  #grid: Grid;
  readonly #log: BoxLog;
  readonly #clock: Clock;
  readonly #all = Promise.withResolvers<void>();
  /** Resolves when all boxes are linked or the wait is over. */
  readonly all: Promise<void> = this.#all.promise;
  /** Whether the box may count as ready: all boxes are linked, or it has waited a second for them. */
  isOver = false;
  #timers: readonly ClockTimer[] = [];

  /** @param log Gets a line on the boxes that are still missing after two seconds. */
  constructor(self: BoxId, grid: Grid, log: BoxLog, clock: Clock) {
    this.#missing = new Set(grid.boxes.filter((box) => box !== self));
    this.#grid = grid;
    this.#log = log;
    this.#clock = clock;
  }

  /** @param isTogether Whether all boxes of the grid are being started at the same time. */
  start(isTogether = false): void {
    if (this.#missing.size === 0) return this.#end();
    this.#timers = [
      this.#clock.startTimer(awaitedMs, () => this.isOver = true),
      this.#clock.startTimer(isTogether ? togetherMs : awaitedMs, () => this.#end()),
      this.#clock.startTimer(toldMs, () => {
        if (this.#missing.size === 0) return;
        this.#log.info(`waiting for ${describeBoxes(this.#grid, [...this.#missing])}`);
      }),
    ];
  }

  up(peer: BoxId): void {
    this.#missing.delete(peer);
    if (this.#missing.size === 0) this.#end();
  }

  down(peer: BoxId): void {
    if (this.#grid.boxes.includes(peer)) this.#missing.add(peer);
  }

  /** Stops waiting for boxes that this grid lacks. */
  follow(grid: Grid): void {
    this.#grid = grid;
    for (const box of this.#missing) if (!grid.boxes.includes(box)) this.up(box);
  }

  close(): void {
    for (const timer of this.#timers) timer.stop();
    this.#end();
  }

  #end(): void {
    this.isOver = true;
    this.#all.resolve();
  }
}

const namedMax = 5;

/** The first of `boxes` by name, with the agents that live there: `box 127.0.0.1:5001 (agents 300, 301)`. */
function describeBoxes(grid: Grid, boxes: readonly BoxId[]): string {
  const named = boxes.slice(0, namedMax).map((box) => {
    const agents = namesOn(grid, box);
    const shown = agents.slice(0, namedMax).join(", ") + (agents.length > namedMax ? ", ..." : "");
    return agents.length === 0
      ? `box ${box}`
      : `box ${box} (${agents.length === 1 ? "agent" : "agents"} ${shown})`;
  });
  const more = boxes.length - named.length;
  return named.join(", ") + (more > 0 ? ` and ${more} more` : "");
}
