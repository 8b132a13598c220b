// The child processes of `ovid box GRID`, one for each box. When the grid changes, the boxes report
// which boxes it needs, and processes are started or stopped to match.

import type { GridNews } from "../../admin/change/stage_driver.ts";
import { isOnThisMachine } from "../../box/telemetry/tracing.ts";
import { readBox } from "../../core/config/address.ts";
import type { BoxId } from "../../core/id.ts";
import { type Clock, type ClockTimer, systemClock } from "../../transport/clock.ts";
import { exitCodes } from "../shell/command.ts";
import { endedBy } from "../shell/signals.ts";
import { type ChildBox, stopChild } from "./child_box.ts";

/**
 * How long a removed box keeps running, so that its clients learn where their agents have moved.
 */
const lingerMs = 3000;

/** How long to wait before retrying a box that has failed to start. */
const retryMs = 5000;

export interface FamilyOptions {
  /** The boxes to start at once. */
  readonly boxes: readonly BoxId[];
  /**
   * The boxes that were waiting to join when the grid stopped. Their change may still be agreed.
   */
  readonly standingBy: readonly BoxId[];
  /** The box that has the terminal. */
  readonly home: BoxId | undefined;
  /** @param joins Whether the box is started to join the grid during a change. */
  readonly start: (box: BoxId, joins: boolean, onNews: (news: GridNews) => void) => ChildBox;
  /** The command line with which the user can start one box alone. */
  readonly again: (box: BoxId) => string;
  readonly say: (line: string) => void;
  /**
   * Called with an exit code when the terminal's box or the last one has ended, or a box has
   * failed.
   */
  readonly end: (code: number) => void;
  /** Default: real time. */
  readonly clock?: Clock;
}

export class Family {
  #terminal: ChildBox | undefined;
  readonly #options: FamilyOptions;
  readonly #clock: Clock;
  readonly #running = new Map<BoxId, ChildBox>();
  /** The boxes of `options.standingBy` that have not been started yet. */
  readonly #standingBy: Set<BoxId>;
  /** The highest version of the grid that one of that version's boxes has reported running. */
  #settled = 0;
  /** The boxes that have reported their removal, each with the grid version that removed it. */
  readonly #removed = new Map<BoxId, number>();
  readonly #lingerTimers = new Map<BoxId, ClockTimer>();
  readonly #stopping = new Map<BoxId, Promise<void>>();
  readonly #failedAt = new Map<BoxId, number>();
  /**
   * The boxes that have failed since the last restart, and wait for the next one. Undefined before
   * the first restart.
   */
  #awaitingRestart: BoxId[] | undefined;
  #isOver = false;

  constructor(options: FamilyOptions) {
    this.#options = options;
    this.#clock = options.clock ?? systemClock;
    this.#standingBy = new Set(options.standingBy);
    this.#startAll(options.boxes);
  }

  /** The process of the box that has the terminal. */
  get terminal(): ChildBox | undefined {
    return this.#terminal;
  }

  /** Whether a box has failed since the last {@linkcode restart}. */
  get awaitsRestart(): boolean {
    return (this.#awaitingRestart ?? []).length > 0;
  }

  /**
   * Ends the boxes, and then starts them again, so that old and new code never run side by side.
   * From now on, a box that fails does not end the others, since the next edit may mend it.
   */
  async restart(added: readonly BoxId[] = []): Promise<void> {
    if (this.#isOver) return;
    const boxes = [...new Set([...this.#running.keys(), ...this.#awaitingRestart ?? [], ...added])];
    this.#awaitingRestart = [];
    for (const box of boxes) this.#stop(box);
    await Promise.all(this.#stopping.values());
    if (!this.#isOver) this.#startAll(boxes.filter((box) => !this.#running.has(box)));
  }

  /**
   * Lets the running activities end. No box may end before that, since their results need a quorum.
   */
  async drain(): Promise<void> {
    this.#isOver = true;
    await Promise.all(this.#running.values().map((child) => child.drain()));
  }

  /** See {@linkcode ChildBox.fold}. False for a box that does not run. */
  async fold(box: BoxId): Promise<boolean> {
    return await this.#running.get(box)?.fold() ?? false;
  }

  /** Ends all boxes. */
  async stop(): Promise<void> {
    this.#isOver = true;
    for (const timer of this.#lingerTimers.values()) timer.stop();
    for (const box of [...this.#running.keys()]) this.#stop(box);
    await Promise.all(this.#stopping.values());
  }

  #startAll(boxes: readonly BoxId[]): void {
    const { home } = this.#options;
    for (const box of boxes) this.#start(box, false);
    this.#terminal = home && this.#running.get(home);
  }

  #start(box: BoxId, joins: boolean): void {
    const child = this.#options.start(box, joins, (news) => this.#hear(box, news));
    this.#running.set(box, child);
    this.#standingBy.delete(box);
    child.process.status.then((status) => {
      // If the child is not in the map, this process stopped it on purpose.
      if (this.#running.get(box) === child) this.#ended(child, status, joins);
    });
  }

  #stop(box: BoxId): void {
    const child = this.#running.get(box);
    this.#running.delete(box);
    if (child !== undefined) this.#stopping.set(box, stopChild(child));
  }

  /**
   * A box that was ended by a signal does not end the others: the user may start it again alone.
   */
  #ended(child: ChildBox, status: Deno.CommandStatus, hasJoined: boolean): void {
    const { again, say, end } = this.#options;
    const { box } = child;
    if (this.#isOver) return;
    this.#running.delete(box);
    const isLast = this.#running.size === 0;
    const signal = endedBy(status);
    if (signal === null) this.#failedAt.set(box, this.#clock.now());
    if (signal === null && status.code !== 0 && !hasJoined && this.#awaitingRestart) {
      this.#awaitingRestart.push(box);
      return say(
        `ovid: box ${box} has ended with code ${status.code}; it starts again with your next edit`,
      );
    }
    // A joining box may fail because somebody else has started it too and holds its port. So its
    // failure ends the grid only if no other box runs.
    if (signal === null && (!hasJoined || isLast)) {
      if (child === this.terminal || status.code !== 0) end(status.code);
      return;
    }
    const rest = isLast
      ? "no box of this command is running"
      : child === this.terminal
      ? "the others end too, since it had the terminal"
      : `the others go on without it; to start it again: ${again(box)}`;
    say(
      `ovid: box ${box} ${
        signal ? `was ended by ${signal}` : `has ended with code ${status.code}`
      }; ${rest}`,
    );
    if (child === this.terminal || isLast) {
      end(status.signal === null ? status.code : exitCodes.failure);
    }
  }

  #hear(from: BoxId, news: GridNews): void {
    if (this.#isOver) return;
    const boxes = news.boxes.flatMap((text) => readBox(text).box ?? []);
    if (news.type === "needs") {
      for (const box of boxes) void this.#add(box, news.isAsked);
      return;
    }
    if (boxes.includes(from)) this.#settled = Math.max(this.#settled, news.number);
    else this.#removed.set(from, news.number);
    // A removed box may be the only one that knows that its change has finished, so it keeps
    // running until a remaining box knows too. If all of those run elsewhere, it stays idle.
    for (const [box, number] of this.#removed) {
      if (number > this.#settled || this.#lingerTimers.has(box)) continue;
      this.#lingerTimers.set(box, this.#clock.startTimer(lingerMs, () => this.#stopRemoved(box)));
    }
  }

  async #add(box: BoxId, isAsked: boolean): Promise<void> {
    this.#lingerTimers.get(box)?.stop();
    this.#lingerTimers.delete(box);
    this.#removed.delete(box);
    await this.#stopping.get(box);
    // Start only the boxes that this process is responsible for. Any other box was started by
    // another process, or was killed.
    const isOurs = isAsked ? isOnThisMachine(box) : this.#standingBy.has(box);
    if (this.#isOver || this.#running.has(box) || !isOurs) return;
    if (this.#clock.now() < (this.#failedAt.get(box) ?? -Infinity) + retryMs) return;
    this.#options.say(`ovid: starts box ${box}, which a change of the grid needs`);
    this.#start(box, true);
  }

  #stopRemoved(box: BoxId): void {
    this.#lingerTimers.delete(box);
    this.#removed.delete(box);
    if (!this.#running.has(box)) return;
    this.#options.say(`ovid: stops box ${box}, which the grid no longer has`);
    this.#stop(box);
  }
}
