// The extra rounds of a run, after all requests are answered and the long waits are skipped:
// clients ask again, and time passes although nothing is pending. Some states, such as the one
// after a sleep of days, are reached only then.

import { deriveSeed, type Random, randomInteger, seededRandom } from "../../core/random.ts";
import type { Play, Rounds, Stage } from "../search/scenario.ts";
import type { PendingWatch } from "./pending.ts";
import type { AwaitedWork } from "../checks/work_waits.ts";

const hourMs = 3_600_000;

/** The fault `longIdle` lasts from 1 to 2 ** 13 hours, which is almost a year. */
const doublingsMax = 13;

/** How many times clients ask again in one run, at most. They also ask after `longIdle`. */
const callsMax = 3;

/**
 * The probability that clients ask again between two skips of time. Their last round waits until
 * nothing is left to skip.
 */
const earlyChance = 1 / 3;

/**
 * Clients send requests around the times of alarms: for at most this many alarms in a run, each
 * with this probability, starting this long before the alarm.
 */
const visiting = { alarmsMax: 12, chance: 0.75, leadMs: 200 };

export interface LateRoundsOptions {
  /** Makes all clients ask; undefined if they may not. */
  readonly call: (() => void) | undefined;
  readonly visit: Play["visit"];
  /**
   * Whether clients ask again after `longIdle`. False if a model checks the answers, since the
   * model does not know what expires without an alarm.
   */
  readonly callsAfterIdle: boolean;
}

export class LateRounds implements Rounds {
  isDue = false;
  readonly #stage: Stage<string>;
  readonly #pending: PendingWatch;
  readonly #options: LateRoundsOptions;
  readonly #random: Random;
  #calls: number;
  #visits = 0;
  /** The alarm around which clients ask in the next round. */
  #alarm: AwaitedWork | undefined;
  /**
   * How much time had been skipped when the clients last asked; undefined until the first round may
   * begin.
   */
  #askedAtSkippedMs: number | undefined;
  /** For how long `longIdle` will last; 0 if it is not armed. */
  #idleMs = 0;

  constructor(stage: Stage<string>, pending: PendingWatch, options: LateRoundsOptions) {
    this.#stage = stage;
    this.#pending = pending;
    this.#options = options;
    this.#random = seededRandom(deriveSeed(stage.world.seed, "late rounds"));
    this.#calls = options.call === undefined ? 0 : randomInteger(this.#random, 1, callsMax);
    pending.holdsSkip = (alarm) => {
      this.isDue ||= this.#calls > 1 && this.#hasSkipped && this.#random() < earlyChance;
      if (alarm && !this.isDue && this.#visits > 0 && this.#random() < visiting.chance) {
        stage.world.skip(alarm.inMs - visiting.leadMs);
        this.#alarm = alarm;
        this.isDue = true;
      }
      return this.isDue;
    };
  }

  /** Arms the fault `longIdle`. */
  armIdle(random: Random): void {
    this.#idleMs = hourMs * 2 ** randomInteger(random, 0, doublingsMax);
  }

  allow(): void {
    if (this.#options.visit !== undefined) this.#visits = visiting.alarmsMax;
    this.#askedAtSkippedMs = this.#stage.world.skippedMs;
  }

  beginNext(): boolean {
    this.isDue = false;
    if (this.#alarm !== undefined) this.#visit(this.#alarm);
    else if (this.#calls > 0 && this.#hasSkipped) this.#call();
    else if (this.#idleMs > 0) this.#idle();
    else {
      this.#calls = this.#visits = 0;
      return false;
    }
    return true;
  }

  get #hasSkipped(): boolean {
    return this.#stage.world.skippedMs > (this.#askedAtSkippedMs ?? Infinity);
  }

  #call(): void {
    const { world, count } = this.#stage;
    this.#calls--;
    this.#askedAtSkippedMs = world.skippedMs;
    count("asked after a skip");
    this.#pending.beginRound();
    this.#options.call?.();
  }

  #visit({ runner: { agent }, entity: key }: AwaitedWork): void {
    this.#visits--;
    this.#alarm = undefined;
    this.#pending.beginRound();
    this.#options.visit?.({ agent, key }, visiting.leadMs);
  }

  #idle(): void {
    const { call, callsAfterIdle } = this.#options;
    this.#stage.count("fault.longIdle");
    this.#pending.beginRound(this.#idleMs);
    this.#idleMs = this.#visits = 0;
    this.#calls = call !== undefined && callsAfterIdle ? 1 : 0;
  }
}
