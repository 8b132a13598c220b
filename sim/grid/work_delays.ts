// Faults that delay pending work for minutes or hours. The simulator skips that time in jumps from
// one due alarm or timer to the next, so that alarms still fire on time and in order.

import { optionOf } from "../../core/contract/activity.ts";
import { timeoutOf } from "../../core/activities/attempt_outcome.ts";
import { attemptTimer } from "../../core/host/work/activities.ts";
import { activityBackoffMs } from "../../core/host/work/activity_backoff.ts";
import { type Random, randomInteger } from "../../core/random.ts";
import { formatSpan } from "../../core/text/span.ts";
import type { PrescribedOutcome, SimulatedAttempt } from "../world/devices/activities.ts";
import type { World } from "../world/world.ts";
import { rateTimerOf } from "../checks/work_checks.ts";
import { type AwaitedWork, describeWait, keyOf } from "../checks/work_waits.ts";
import { declaredQuestion } from "../../core/definitions/calls.ts";

/**
 * A coroutine that carries out one fault. It yields the milliseconds to sleep. Its code up to the
 * first `yield` runs inside a step of a box.
 */
export type FaultScript = Generator<number, void>;

/** A question or an answer in flight. `id` is the number of the question. */
export interface Letter {
  readonly from: string;
  readonly to: string;
  readonly type: string;
  readonly id: string;
  /** Whether the sender and the receiver share a box. */
  readonly isLocal?: boolean;
}

export interface DelayOptions {
  readonly world: World;
  readonly random: Random;
  /** Everything that the running agents wait for: activities, questions, alarms and timers. */
  waits(): AwaitedWork[];
  /** Whether every agent of the service is running, and has committed its steps. */
  isWhole(): boolean;
  /** When the other faults ended; Infinity until they have. */
  healedAt(): number;
  /** Adds a line to the story of the run. */
  remark(words: string): void;
}

const pollMs = 12;

/** Once the other faults are over, a fault ends if it cannot skip time for this long. */
const stalledMs = 1000;

/** An outage lasts until the attempts run out, unless the activity allows more than this many. */
const attemptsMax = 1000;

/**
 * How many attempts an outage simulates one by one. Each costs a commit and a skip of time, and all
 * fail alike.
 */
const simulatedAttemptsMax = 12;

/**
 * How many times one fault's skips stop at other alarms and timers. After that, frequent ones fire
 * late.
 */
const stopsMax = 20;

/**
 * A skip does not stop at timers that are due sooner than this, since agents use those to poll and
 * retry.
 */
const timerMsMin = 10_000;

export class WorkDelay {
  /**
   * Returns how an attempt that begins now fails or hangs; undefined if this fault does not affect
   * it.
   */
  troubleOf: ((attempt: SimulatedAttempt) => PrescribedOutcome | undefined) | undefined;
  /** Returns whether this fault delays a message. If so, it calls `release` later. */
  holds: ((letter: Letter, release: () => void) => boolean) | undefined;
  /** Called after an event in which these agents have run handlers. */
  onActed: ((agents: ReadonlySet<string>) => void) | undefined;
  readonly #target: AwaitedWork;
  readonly #options: DelayOptions;
  readonly #held: (() => void)[] = [];
  readonly #since: number;
  #stops = 0;
  #isOver = false;

  constructor(target: AwaitedWork, options: DelayOptions) {
    this.#target = target;
    this.#options = options;
    this.#since = options.world.wallNow;
  }

  /**
   * The fault `outage`: a stand-in fails or hangs until the activity has no attempts left. In most
   * outages, the first attempt has its effect before that.
   */
  *outage(first: SimulatedAttempt): FaultScript {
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
      // Drop a held attempt that has timed out, so that it does not act hours later without its
      // agent knowing.
      return { acts, hold: (resume, isAwaited) => this.#hold(() => isAwaited() && resume()) };
    };
    yield 0;
    const when = `${hasActed ? "after" : "before"} ${describeWait(this.#target)} acts`;
    remark(`${system} ${isSlow ? "stops answering" : "goes down"} just ${when}`);
    if (isSlow) yield* this.#letClientsAsk();
    if (attempts > attemptsMax) yield* this.#skipFor(this.#drawSpan());
    else {
      const isShortened = () => latest >= simulatedAttemptsMax && latest < attempts - 2;
      const nextAttemptMs = (waits: readonly AwaitedWork[]) => this.#nextAttemptMs(waits);
      yield* this.#skipWhile(
        (waits) => isShortened() ? undefined : nextAttemptMs(waits),
        2 * attempts,
      );
      if (isShortened()) {
        remark(`the rest of its ${attempts} attempts fail alike, and the run omits most of them`);
        yield* this.#skipFor(this.#attemptsMs(latest, attempts, isSlow));
        // Make the next attempt fail for good. That gives the agent the same result as running out
        // of attempts.
        isFinal = true;
        yield* this.#skipWhile(nextAttemptMs, 4);
      }
    }
    remark(`${system} is back, ${this.#span} after it failed ${describeWait(this.#target)}`);
    this.#release();
  }

  /** The fault `slowReceiver`: a question or its answer arrives only after the asker's timeout. */
  *slowReceiver(question: Letter): FaultScript {
    const { random, remark, waits } = this.#options;
    const { runner, entity, inMs } = this.#target;
    const what = this.#holdUp(question, random() < 0.7);
    yield 0;
    remark(`${question.to} is slow, and ${what} is held up`);
    if (random() < 0.25) yield* this.#letClientsAsk();
    // If the question has no timeout, the agent may time it with an alarm or a timer of its own.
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

  /** The fault `alarmRace`: an alarm comes due while an activity runs, or just after its result. */
  *alarmRace(alarm: AwaitedWork): FaultScript {
    const { random, remark } = this.#options;
    const isDuring = random() < 0.5;
    const acts = random() < 0.5;
    const hold: PrescribedOutcome["hold"] = (resume) => this.#hold(resume);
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

  /**
   * The fault `questionRace`: an alarm of the receiver or of the asker fires while a question or its
   * answer is on its way. Mostly that arrives just after the alarm's handler, and so before the
   * outcome of any work that the handler has begun.
   */
  *questionRace(question: Letter, alarm: AwaitedWork): FaultScript {
    const { world, random, remark, waits } = this.#options;
    const isOfAsker = alarm.runner.name === this.#target.runner.name &&
      alarm.entity === this.#target.entity;
    const what = this.#holdUp(question, isOfAsker && random() < 0.7);
    const dueAt = world.timeOfDay(alarm.runner.box).agreed + alarm.inMs;
    // The handler may set the same alarm again.
    const isSet = (each: AwaitedWork) =>
      keyOf(each) === keyOf(alarm) &&
      world.timeOfDay(each.runner.box).agreed + each.inMs < dueAt + pollMs;
    if (random() < 0.8) {
      this.onActed = (agents) => {
        if (agents.has(alarm.runner.agent) && !waits().some(isSet)) this.#release();
      };
    }
    yield 0;
    remark(`${what} is held up until ${describeWait(alarm)} is due in ${alarm.runner.agent}`);
    yield* this.#skipWhile((all) => all.find(isSet)?.inMs, 1);
    this.#release();
  }

  /** Delays a question or its answer until the fault ends, and returns its description. */
  #holdUp(question: Letter, isAnswerLate: boolean): string {
    const { runner, name } = this.#target;
    const type = declaredQuestion(runner.definition, question.to, name)?.answer;
    const late = isAnswerLate ? { from: question.to, to: question.from, type } : question;
    if (question.isLocal) this.#held.push(this.#options.world.localMail.hold(late.to));
    else {
      this.holds = ({ from, to, type, id }, release) =>
        id === question.id && from === late.from && to === late.to && type === late.type &&
        this.#held.push(release) > 0;
    }
    return `${isAnswerLate ? "the answer to " : ""}${describeWait(this.#target)}`;
  }

  get #span(): string {
    return formatSpan(this.#options.world.wallNow - this.#since);
  }

  /** Draws the length of a delay, from a minute to about four hours. */
  #drawSpan(): number {
    return 60_000 * 2 ** randomInteger(this.#options.random, 0, 8);
  }

  /** Delays an attempt until the fault ends. One that arrives after the end continues at once. */
  #hold(resume: () => void): void {
    if (this.#isOver) resume();
    else this.#held.push(resume);
  }

  #release(): void {
    this.#isOver = true;
    this.holds = this.onActed = undefined;
    for (const resume of this.#held.splice(0)) resume();
  }

  /**
   * Lets some time pass without skipping it, since clients send no requests during skipped time.
   */
  *#letClientsAsk(): FaultScript {
    yield randomInteger(this.#options.random, 100, 3000);
  }

  /**
   * The time until the activity's running attempt times out, or its next one starts; undefined if
   * the activity has ended.
   */
  #nextAttemptMs(waits: readonly AwaitedWork[]): number | undefined {
    const { world } = this.#options;
    const wait = waits.find((each) => keyOf(each) === keyOf(this.#target));
    if (wait === undefined) return undefined;
    const { runner, id, inMs } = wait;
    const now = world.clock(runner.box).now(world.nowUs);
    const timeout = runner.timers().find(({ name, key }) => name === attemptTimer && key === id);
    if (timeout !== undefined) return timeout.at - now;
    return Math.max(inMs, (rateTimerOf(runner, wait.name)?.at ?? -Infinity) - now);
  }

  /**
   * The least time from the start of attempt `from` to that of attempt `to`, if all in between fail
   * or time out.
   */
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

  /** Skips time until `wait` is due, and waits for its handler to run. */
  #skipUntilDue(wait: AwaitedWork): FaultScript {
    return this.#skipWhile((waits) => waits.find((each) => keyOf(each) === keyOf(wait))?.inMs, 1);
  }

  /**
   * Skips time repeatedly, whenever the service is running and has committed its steps.
   *
   * @param nextSkipMs How far to skip next; undefined ends the skipping.
   * @param skipsLeft How many such skips to make at most. One that stops early at an alarm or a
   *   timer does not count.
   */
  *#skipWhile(
    nextSkipMs: (waits: readonly AwaitedWork[]) => number | undefined,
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

const isTimed = ({ kind }: AwaitedWork): boolean => kind === "alarm" || kind === "timer";

const isStop = ({ kind, inMs }: AwaitedWork): boolean =>
  kind === "alarm" || (kind === "timer" && inMs >= timerMsMin);
