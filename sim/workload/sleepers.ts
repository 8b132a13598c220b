// Skips time for the scripted clients that are in a long sleep. A single jump would fire only the
// first of a chain of alarms before the clients wake. So time is skipped from one piece of pending
// work to the next, each time that the agents are idle.

import { awaitsNextStart } from "../../core/contract/next_start.ts";
import { isQueued } from "../../core/host/records/ledger.ts";
import { isRetention } from "../world/workflow_runs.ts";
import type { World } from "../world/world.ts";
import type { PendingWatch } from "./pending.ts";
import { pendingIn } from "../checks/work_checks.ts";

export interface Sleeper {
  /** The time of day at which the client wakes, or Infinity. */
  readonly wakesAt: number;
  readonly endsEarly: (() => boolean) | undefined;
  /** Set if it waits for an event, which may be on its way while the agents are idle. */
  readonly awaitsEvent?: true | undefined;
  wake(): void;
}

export interface SleepersOptions {
  readonly livenessMs: number;
  /** Whether time may be skipped while faults last. */
  readonly skipsEarly: boolean;
  /** Whether a scripted client is awake, and about to go on. */
  isAnyBusy(): boolean;
  /** Whether generated clients have requests left. */
  areOthersAsking(): boolean;
}

/** How often `Sleepers` checks whether the agents are idle. */
const pollMs = 20;

/** How long `Sleepers` waits, once the faults are over, for agents or clients that stay busy. */
const waitLimitMs = 1500;

/**
 * A durable question that is older than this is taken to wait for something far ahead, such as the
 * end of a child workflow.
 */
const questionMs = 500;

/** How long an event may take to arrive once the faults are over, before time is skipped. */
const eventMs = 1000;

/** After this many skips without a client waking, the next skip goes straight to a wake-up time. */
const stepwiseSkipsMax = 100;

export class Sleepers {
  /** How often time was skipped or a client was woken. */
  moves = 0;
  /** The run's pending work. `SkippingPlay.watchWork` sets this before the run begins. */
  pending: PendingWatch | undefined;
  readonly #world: World;
  readonly #options: SleepersOptions;
  readonly #all = new Set<Sleeper>();
  #isPolling = false;
  #healedAt = Infinity;
  #wokeAt = 0;
  #movedAt = 0;
  #skips = 0;

  constructor(world: World, options: SleepersOptions) {
    this.#world = world;
    this.#options = options;
  }

  add(sleeper: Sleeper): void {
    if (this.#all.size === 0) this.#wokeAt = this.#movedAt = this.#world.now;
    this.#all.add(sleeper);
    this.#schedulePoll();
  }

  heal(): void {
    this.#healedAt = this.#world.now;
  }

  #schedulePoll(): void {
    if (this.#isPolling || this.#all.size === 0) return;
    this.#isPolling = true;
    this.#world.at(this.#world.now + pollMs, () => {
      this.#isPolling = false;
      if (!this.#wake(({ endsEarly }) => endsEarly?.() === true)) this.#advance();
      this.#schedulePoll();
    });
  }

  /** Wakes the sleeping clients that are due. Returns whether there were any. */
  #wake(isDue: (sleeper: Sleeper) => boolean): boolean {
    const due = [...this.#all].filter(isDue);
    for (const sleeper of due) {
      this.#all.delete(sleeper);
      this.#wokeAt = this.#movedAt = this.#world.now;
      this.#skips = 0;
      this.moves++;
      sleeper.wake();
    }
    return due.length > 0;
  }

  #advance(): void {
    const world = this.#world;
    const { skipsEarly, isAnyBusy, areOthersAsking } = this.#options;
    const idleMs = this.#hasWaited(this.#movedAt) ? Infinity : this.#idleMs();
    if (idleMs === undefined || this.#wake(({ wakesAt }) => wakesAt <= world.wallNow)) return;
    if (this.pending?.maySkip === false || (!skipsEarly && world.now < this.#healedAt)) return;
    if (isAnyBusy() && !this.#hasWaited(this.#wokeAt)) return;
    const mayBeOnItsWay = world.now - Math.max(this.#movedAt, this.#healedAt) < eventMs;
    if (mayBeOnItsWay && this.#all.values().some(({ awaitsEvent }) => awaitsEvent)) return;
    const restMs = Math.min(...Array.from(this.#all, ({ wakesAt }) => wakesAt)) - world.wallNow;
    const ms = this.#skips < stepwiseSkipsMax ? Math.min(restMs, idleMs) : restMs;
    if (ms === Infinity) return;
    // A generated client may still bring about what an `until` waits for.
    const timesOut = ({ endsEarly, wakesAt }: Sleeper) =>
      endsEarly && wakesAt <= world.wallNow + ms;
    if (areOthersAsking() && this.#all.values().some(timesOut)) return;
    world.skip(Math.ceil(ms));
    this.#movedAt = world.now;
    this.#skips++;
    this.moves++;
  }

  /**
   * Whether the wait for busy agents or clients is over. After half of the liveness time limit
   * there is no more waiting, so that many sleeps fit into that limit.
   */
  #hasWaited(since: number): boolean {
    const { now } = this.#world;
    return now - Math.max(since, this.#healedAt) >= waitLimitMs ||
      now - this.#healedAt >= this.#options.livenessMs / 2;
  }

  /**
   * How long until the agents' next work is due; undefined if one has work now, or is not running.
   */
  #idleMs(): number | undefined {
    const world = this.#world;
    const pending = this.pending;
    if (pending?.isWhole === false || world.activities.isBusy) return undefined;
    const isHealed = world.now >= this.#healedAt;
    let [idleMs = Infinity] = world.activities.callbacks.waitsMs;
    for (const runner of pending?.runners() ?? []) {
      const wallNow = world.timeOfDay(runner.box).agreed;
      for (const [, work] of pendingIn(runner)) {
        // Invariants may read ended workflow runs, so time is not skipped just to reach their
        // deletion.
        if (isRetention(runner, work)) continue;
        if (work.isHeld || awaitsNextStart(work)) return undefined;
        if (work.kind === "question") {
          if (!isHealed || wallNow - work.since < questionMs) return undefined;
        } else if (work.at <= wallNow && !isQueued(work)) return undefined;
        if (work.at > wallNow) idleMs = Math.min(idleMs, work.at - wallNow);
      }
    }
    return idleMs;
  }
}
