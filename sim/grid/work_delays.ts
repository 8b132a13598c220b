// Faults that hold up some work for minutes or hours. That time is skipped, from one thing that is due to the next, so
// that alarms still fire on time and in order.

import { optionOf } from "../../core/contract/activity.ts";
import { timeoutOf } from "../../core/activities/attempt_outcome.ts";
import { attemptTimer } from "../../core/host/work/activities.ts";
import { activityBackoffMs } from "../../core/host/work/activity_backoff.ts";
import { type Random, randomInteger } from "../../core/random.ts";
import { formatSpan } from "../../core/text/span.ts";
import type { Attempt, Trouble } from "../world/devices/activities.ts";
import type { World } from "../world/world.ts";
import { rateTimerOf } from "../checks/work_checks.ts";
import { describeWait, keyOf, type Wait } from "../checks/work_waits.ts";

/** A fault from its beginning to its end. It yields how many milliseconds to wait, first from inside the step of a box. */
export type FaultScript = Generator<number, void>;

/** A question or an answer on its way, with the number of the question. */
export interface Letter {
  readonly from: string;
  readonly to: string;
  readonly type: string;
  readonly id: string;
}

export interface DelayOptions {
  readonly world: World;
  readonly random: Random;
  /** All that the agents which run now wait for. */
  waits(): Wait[];
  /** Whether each service runs, and has committed its steps. */
  isWhole(): boolean;
  /** When the other faults have ended; Infinity until then. */
  healedAt(): number;
  /** Tells the story something. */
  remark(words: string): void;
}

const pollMs = 12;

/** Once the other faults are over, a fault ends if it cannot skip time for this long. */
const stalledMs = 1000;

/** An outage outlasts up to so many attempts. */
const attemptsMax = 1000;

/** How many of them it plays one by one. Each costs a commit and a skip of time, and all fail alike. */
const simulatedAttemptsMax = 12;

/** How often a fault stops at other alarms and timers. Frequent ones fire late after that. */
const stopsMax = 20;

/** No skip stops at a timer that is due sooner: agents poll and retry by those. */
const timerMsMin = 10_000;

export class WorkDelay {
  /** What becomes of an attempt that begins now. */
  troubleOf: ((attempt: Attempt) => Trouble | undefined) | undefined;
  /** Whether it keeps a message, to release it later. */
  holds: ((letter: Letter, release: () => void) => boolean) | undefined;
  readonly #target: Wait;
  readonly #options: DelayOptions;
  readonly #held: (() => void)[] = [];
  readonly #since: number;
  #stops = 0;
  #isOver = false;

  constructor(target: Wait, options: DelayOptions) {
    this.#target = target;
    this.#options = options;
    this.#since = options.world.wallNow;
  }

  /** A stand-in fails or hangs, until the activity has no attempts left. Mostly the first attempt has acted. */
  *outage(first: Attempt): FaultScript {
    const { random, remark } = this.#options;
    const { runner: { definition = {} }, name } = this.#target;
    const attempts = optionOf(definition, name, "attempts");
    const isSlow = random() < 0.5;
    const hasActed = random() < 0.85;
    const system = first.standIn?.name ?? "the other system";
    const error = isSlow
      ? timeoutOf({ timeoutMs: optionOf(definition, name, "timeoutMs") }).error
      : `${system} is down`;
    let latest = first.start.attempt;
    let isFinal = false;
    this.troubleOf = (attempt) => {
      if (attempt.standIn !== first.standIn) return undefined;
      const acts = attempt === first && hasActed;
      if (attempt.start.id === this.#target.id) {
        latest = attempt.start.attempt;
        if (isFinal) return { acts, error, isFinal };
      }
      if (!isSlow) return { acts, error };
      // An attempt that was given up does not act hours later, behind the back of its agent.
      return { acts, hold: (resume, isAwaited) => this.#hold(() => isAwaited() && resume()) };
    };
    yield 0;
    const when = `${hasActed ? "after" : "before"} ${describeWait(this.#target)} acts`;
    remark(`${system} ${isSlow ? "stops answering" : "goes down"} just ${when}`);
    if (isSlow) yield* this.#letClientsAsk();
    if (attempts > attemptsMax) yield* this.#skipFor(this.#drawSpan());
    else {
      const isShortened = () => latest >= simulatedAttemptsMax && latest < attempts - 2;
      const nextAttemptMs = (waits: readonly Wait[]) => this.#nextAttemptMs(waits);
      yield* this.#skipWhile(
        (waits) => isShortened() ? undefined : nextAttemptMs(waits),
        2 * attempts,
      );
      if (isShortened()) {
        remark(`the rest of its ${attempts} attempts fail alike, and the run omits most of them`);
        yield* this.#skipFor(this.#attemptsMs(latest, attempts, isSlow));
        // An attempt that fails for good gives the agent the same result as the last of all.
        isFinal = true;
        yield* this.#skipWhile(nextAttemptMs, 4);
      }
    }
    remark(`${system} is back, ${this.#span} after it failed ${describeWait(this.#target)}`);
    this.#release();
  }

  /** A question, or else its answer, arrives only after the asker's timeout. */
  *slowReceiver(question: Letter): FaultScript {
    const { random, remark, waits } = this.#options;
    const { runner, name, entity, inMs } = this.#target;
    const isAnswerLate = random() < 0.7;
    const late = isAnswerLate
      ? { from: question.to, to: question.from, type: runner.definition?.asks?.[name] }
      : question;
    this.holds = ({ from, to, type, id }, release) =>
      id === question.id && from === late.from && to === late.to && type === late.type &&
      this.#held.push(release) > 0;
    yield 0;
    const what = `${isAnswerLate ? "the answer to " : ""}${describeWait(this.#target)}`;
    remark(`${question.to} is slow, and ${what} is held up`);
    if (random() < 0.25) yield* this.#letClientsAsk();
    // An agent may also keep the time by itself.
    const timeout = inMs < Infinity
      ? this.#target
      : waits().find((each) =>
        isTimed(each) && each.runner.name === runner.name && each.entity === entity
      );
    yield* timeout === undefined ? this.#skipFor(this.#drawSpan()) : this.#skipUntilDue(timeout);
    yield pollMs;
    remark(`${what} goes on, after ${this.#span}`);
    this.#release();
  }

  /** An alarm comes due while an activity runs, or just after its result. */
  *alarmRace(alarm: Wait): FaultScript {
    const { random, remark } = this.#options;
    const isDuring = random() < 0.5;
    const acts = random() < 0.5;
    const hold: Trouble["hold"] = (resume) => this.#hold(resume);
    if (isDuring) {
      this.troubleOf = ({ start }) => start.id === this.#target.id ? { acts, hold } : undefined;
    }
    yield pollMs;
    const activity = describeWait(this.#target);
    const due = `${describeWait(alarm)} is due`;
    remark(
      isDuring ? `${activity} takes until ${due}` : `after ${activity}, time passes until ${due}`,
    );
    yield* this.#skipUntilDue(alarm);
    this.#release();
  }

  get #span(): string {
    return formatSpan(this.#options.world.wallNow - this.#since);
  }

  /** From a minute to four hours. */
  #drawSpan(): number {
    return 60_000 * 2 ** randomInteger(this.#options.random, 0, 8);
  }

  /** An attempt may arrive after the end of the fault. */
  #hold(resume: () => void): void {
    if (this.#isOver) resume();
    else this.#held.push(resume);
  }

  #release(): void {
    this.#isOver = true;
    for (const resume of this.#held.splice(0)) resume();
  }

  /** No client asks in time that is skipped. */
  *#letClientsAsk(): FaultScript {
    yield randomInteger(this.#options.random, 100, 3000);
  }

  /** How soon the attempt of the activity times out, or the next one starts; undefined if it has ended. */
  #nextAttemptMs(waits: readonly Wait[]): number | undefined {
    const { world } = this.#options;
    const wait = waits.find((each) => keyOf(each) === keyOf(this.#target));
    if (wait === undefined) return undefined;
    const { runner, id, inMs } = wait;
    const now = world.clock(runner.box).now(world.nowUs);
    const timeout = runner.timers().find(({ name, key }) => name === attemptTimer && key === id);
    if (timeout !== undefined) return timeout.at - now;
    return Math.max(inMs, (rateTimerOf(runner, wait.name)?.at ?? -Infinity) - now);
  }

  /** The least time from the start of one attempt to that of a later one, if all between fail or time out. */
  #attemptsMs(from: number, to: number, timeOut: boolean): number {
    const { runner: { definition = {} }, name } = this.#target;
    let ms = timeOut ? (to - from) * optionOf(definition, name, "timeoutMs") : 0;
    for (let attempt = from; attempt < to; attempt++) {
      ms += activityBackoffMs(definition, name, { failures: attempt - 1, jitter: 0 });
    }
    return ms;
  }

  #skipFor(ms: number): FaultScript {
    const { world } = this.#options;
    const end = world.wallNow + ms;
    return this.#skipWhile(() => world.wallNow < end ? end - world.wallNow : undefined, 1);
  }

  /** Skips time until something is due, and waits for its handler. */
  #skipUntilDue(wait: Wait): FaultScript {
    return this.#skipWhile((waits) => waits.find((each) => keyOf(each) === keyOf(wait))?.inMs, 1);
  }

  /** @param nextSkipMs How far to skip next; undefined if the fault is over. It is reached at most `skipsLeft` times. */
  *#skipWhile(
    nextSkipMs: (waits: readonly Wait[]) => number | undefined,
    skipsLeft: number,
  ): FaultScript {
    const { world, isWhole, healedAt } = this.#options;
    for (let movedAt = world.now; world.now - Math.max(movedAt, healedAt()) < stalledMs;) {
      yield pollMs + Math.min(100, Math.floor((world.now - movedAt) / 4));
      if (world.activities.isBusy || !isWhole()) continue;
      const waits = this.#options.waits();
      const wantedMs = nextSkipMs(waits);
      if (wantedMs === undefined || (skipsLeft === 0 && wantedMs > 0)) return;
      const stops = this.#stops < stopsMax ? waits.filter(isStop) : [];
      const ms = stops.reduce((least, { inMs }) => Math.min(least, inMs), wantedMs);
      if (ms <= 0 || skipsLeft === 0) continue;
      if (ms < wantedMs) this.#stops++;
      else skipsLeft--;
      world.skip(Math.ceil(ms));
      movedAt = world.now;
    }
  }
}

const isTimed = ({ kind }: Wait): boolean => kind === "alarm" || kind === "timer";

const isStop = ({ kind, inMs }: Wait): boolean =>
  kind === "alarm" || (kind === "timer" && inMs >= timerMsMin);
