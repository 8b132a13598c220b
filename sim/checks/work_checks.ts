// Checks the host's guarantees about activities, which no user's invariant could state: a retry
// waits no longer than its limit, an activity that has a result does not run again, and a queue
// keeps its order and its concurrency.

import { awaitsNextStart } from "../../core/contract/next_start.ts";
import { activityBackoffMsMax } from "../../core/host/work/activity_backoff.ts";
import { handlerThrewPrefix } from "../../core/host/handlers/faults.ts";
import { attemptTimer } from "../../core/host/work/activities.ts";
import {
  type Activity,
  isMarker,
  isPostponed,
  isQueued,
  ledgerOf,
  numberOf,
  type Work,
} from "../../core/host/records/ledger.ts";
import { rateTimer } from "../../core/host/work/rate_limit.ts";
import type { Timer } from "../../core/host/timers.ts";
import { waitAfterThrowMs } from "../../core/host/work/work.ts";
import { describeGroup } from "../../core/grid/parts.ts";
import { formatSpan } from "../../core/text/span.ts";
import { describeWork } from "../world/service_words.ts";
import type { RunningAgent } from "../world/workflow_runs.ts";
import type { World } from "../world/world.ts";
import { brokenPromise, type RunFailure } from "../world/failure.ts";

/** A running agent or shard, with its present box. */
export interface LocatedAgent extends RunningAgent {
  /** The agent's name in the grid file. `name` is the name of the shard. */
  readonly agent: string;
  readonly name: string;
  readonly box: string;
  readonly timers: () => readonly Timer[];
}

/** How long a host may take to act once a wait is over. */
const graceMs = 2000;

/** A wait whose stored end is further ahead than its limit. */
interface LongWait {
  /** The time by which the wait must end, on its box's monotonic clock. */
  readonly endsAt: number;
  /** The world's time at which `endsAt` was first seen to have passed. */
  overSince?: number;
}

export function pendingIn({ state }: LocatedAgent): [id: string, work: Work][] {
  // Bypass the Map's own `entries`, which a snapshot intercepts: see `workIn`.
  const all: Iterable<[string, Work]> = Map.prototype.entries.call(
    ledgerOf(state)?.work ?? new Map(),
  );
  return [...all].filter(([, work]) => !work.isGivenUp && !isMarker(work));
}

function activitiesOf(runner: LocatedAgent): [id: string, work: Activity][] {
  return pendingIn(runner).filter((each): each is [string, Activity] =>
    each[1].kind === "activity"
  );
}

function attemptsOf(runner: LocatedAgent): Timer[] {
  return runner.timers().filter(({ name }) => name === attemptTimer);
}

/**
 * The timer for the next start that `perSecond` allows; undefined if the activity need not wait.
 */
export function rateTimerOf(runner: LocatedAgent, activity: string): Timer | undefined {
  return runner.timers().find(({ name, key }) => name === rateTimer && key === activity);
}

function broken({ name }: LocatedAgent, work: Activity, what: string): RunFailure {
  const where = `in ${describeGroup(name)}, ${describeWork(work)}`;
  return brokenPromise(`${where} ${what}`);
}

/** @throws {OvidError} if an attempt runs although `onResult` has had a result. */
export function checkResultsKept(runner: LocatedAgent): void {
  for (const [id, work] of activitiesOf(runner)) {
    // Only the stored error distinguishes a throw in `onResult` from a failed attempt.
    const hadResult = work.error?.startsWith(handlerThrewPrefix);
    if (!hadResult || !attemptsOf(runner).some(({ key }) => key === id)) continue;
    throw broken(runner, work, "runs again, although onResult has had its result");
  }
}

/**
 * @throws {OvidError} if an attempt runs although its activity is not among the first `concurrency`
 * in its queue.
 */
export function checkQueues(runner: LocatedAgent): void {
  for (const [name, { queue }] of Object.entries(runner.definition.activities ?? {})) {
    if (queue === undefined) continue;
    const { concurrency = 1 } = queue;
    const running = new Set(attemptsOf(runner).map(({ key }) => key));
    const all = activitiesOf(runner).filter(([, work]) => work.name === name && work.queue)
      // Later activities may have started before an operator retried this one.
      .filter(([, work]) => !(work.isRetried && isQueued(work)))
      .sort((a, b) => numberOf(...a) - numberOf(...b));
    for (const [value, line] of Map.groupBy(all, ([, work]) => work.queue?.value)) {
      const [, early] = line.slice(concurrency).find(([id]) => running.has(id)) ?? [];
      if (early === undefined) continue;
      const what = line.filter(([id]) => running.has(id)).length > concurrency
        ? `exceeds the concurrency of ${concurrency}`
        : "overtakes an earlier activity";
      throw broken(runner, early, `${what} in the queue ${JSON.stringify(value)}`);
    }
  }
}

/** The longest wait before a retry, including jitter. */
function limitOf({ definition }: LocatedAgent, work: Activity): number {
  if (isPostponed(work)) return waitAfterThrowMs(Infinity);
  return activityBackoffMsMax(definition, work.name);
}

/** Watches the waits of activities once the faults are over. */
export class RetryWatch {
  readonly #world: World;
  #waits = new Map<string, LongWait>();

  constructor(world: World) {
    this.#world = world;
    // Forget all waits at a restart: the host cannot know how long the agent has already waited.
    world.observe(({ kind }) =>
      void ((kind === "start" || kind === "fault") && this.#waits.clear())
    );
  }

  /**
   * Returns how much time may be skipped without hiding a wait that is too long.
   *
   * @throws {OvidError} if an activity has waited too long.
   */
  check(runners: readonly LocatedAgent[]): number {
    const world = this.#world;
    const before = this.#waits;
    this.#waits = new Map();
    let roomMs = Infinity;
    for (const runner of runners) {
      const now = world.clock(runner.box).now(world.nowUs);
      for (const [id, work] of activitiesOf(runner)) {
        const key = `${runner.box} ${runner.term} ${id} ${work.at}`;
        const leftMs = work.at - world.timeOfDay(runner.box).agreed;
        const limitMs = limitOf(runner, work) + (work.requestedMs ?? 0);
        if (isQueued(work) || awaitsNextStart(work)) continue;
        if (work.isHeld || (!before.has(key) && leftMs <= limitMs + graceMs)) continue;
        const wait = before.get(key) ?? { endsAt: now + limitMs };
        this.#waits.set(key, wait);
        // The activity may be running, or waiting for a free slot or for its rate limit.
        if (
          now >= wait.endsAt && (attemptsOf(runner).length > 0 || rateTimerOf(runner, work.name))
        ) {
          delete wait.overSince;
          continue;
        }
        roomMs = Math.min(roomMs, wait.endsAt - now);
        if (now < wait.endsAt || world.now - (wait.overSince ??= world.now) < graceMs) continue;
        const over = `has waited longer than its limit of ${formatSpan(limitMs)}`;
        throw broken(runner, work, `${over}, and is due only in ${formatSpan(leftMs)}`);
      }
    }
    return roomMs;
  }
}
