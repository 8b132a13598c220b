// Decides which of an agent's timers a rig fires while time passes. The host's own timers poll for
// as long as a question or an attempt is open, so a year would take millions of steps. Those that
// can run no handler of the agent are postponed until the end of a long `Rig.advance`.

import { awaitsNextStart } from "../../core/contract/next_start.ts";
import { optionOf } from "../../core/contract/activity.ts";
import { repeatTimer } from "../../core/definitions/ask.ts";
import type { Host } from "../../core/host/host.ts";
import { ledgerOf, type Work } from "../../core/host/records/ledger.ts";
import type { Timer } from "../../core/host/timers.ts";
import { attemptTimer } from "../../core/host/work/activities.ts";
import { lossTimer } from "../../core/host/work/agenda.ts";
import { hangTimer } from "../../core/host/work/attempt_times.ts";
import { probeTimer } from "../../core/host/work/probes.ts";
import { dueTimer, workTimer } from "../../core/host/work/work.ts";
import type { AgentId } from "../../core/id.ts";
import { describeWork } from "../world/service_words.ts";

/** A timer that the rig has moved to a later time. */
interface Postponed {
  readonly timer: Timer;
  readonly until: number;
}

/** The timers of a rig's agent, during one call of the rig. */
export class RigTimers {
  readonly #host: Host;
  readonly #id: AgentId;
  /** How far the wall clock is ahead of the clock of timers. */
  readonly #aheadMs: number;
  readonly #postponed = new Map<string, Postponed>();
  #hasSeenProbe = false;

  constructor(host: Host, id: AgentId, aheadMs: number) {
    this.#host = host;
    this.#id = id;
    this.#aheadMs = aheadMs;
  }

  /** The next timer that is due by `endMs`, other than the host's check of the clock each minute. */
  next(endMs: number): Timer | undefined {
    if (this.#hasSeenProbe) this.#armTimeouts();
    let timer = this.#host.nextTimer;
    if (timer?.name === dueTimer) {
      const at = this.#timeOf(this.#host.instanceOf(this.#id)?.agenda?.dueAt ?? 0);
      if (at > timer.at) this.#postpone(timer, at);
      timer = this.#host.nextTimer;
    }
    this.#hasSeenProbe ||= timer?.name === probeTimer;
    if (timer === undefined || timer.at === Infinity) return undefined;
    return timer.at <= endMs ? timer : this.#dueInLastMs(timer, endMs);
  }

  /**
   * Whether a timer only repeats questions, or times out attempts of an activity that never gives
   * up.
   */
  isPolling({ name, key }: Timer): boolean {
    if ([repeatTimer, lossTimer, probeTimer, hangTimer].includes(name)) return true;
    const work = this.#findWork(key);
    // The answer to a question that the agent asks itself does not depend on the test.
    if (name === workTimer) return work?.kind === "question" && work.to !== this.#id;
    const definition = this.#host.instanceOf(this.#id)?.definition;
    return name === attemptTimer && work?.kind === "activity" && definition !== undefined &&
      optionOf(definition, work.name, "attempts") === Infinity;
  }

  /**
   * Postpones a polling timer. The timer of a durable question also sends its first copy and ends
   * it, so it fires first, by `fire`, and is postponed only until the question's next due time.
   */
  skip(timer: Timer, fire: () => void): void {
    const { name, key } = timer;
    if (name === lossTimer && !this.#postponed.has(`${name} ${key}`)) this.#armTimeouts();
    if (name !== workTimer) return this.#postpone(timer, Infinity);
    fire();
    const work = this.#findWork(key);
    const at = this.#host.timerTable.dueAt(this.#id, name, key);
    if (work?.kind !== "question" || at === undefined || at <= timer.at || work.result) return;
    const retryAt = this.#timeOf(work.at) > timer.at ? work.at : Infinity;
    const until = this.#timeOf(Math.min(retryAt, work.endsAt ?? Infinity));
    if (until > at) this.#postpone({ ...timer, at }, until);
  }

  /** Lets the postponed timers go on after `nowMs`, unless the agent has set them again. */
  resume(nowMs: number): void {
    for (const { timer, until } of this.#postponed.values()) {
      if (this.#host.timerTable.dueAt(this.#id, timer.name, timer.key) !== until) continue;
      // The next step must check the wall clock, since the test may suspend the machine.
      const at = timer.name === dueTimer ? timer.at : Math.max(timer.at, nowMs + 1);
      this.#move(timer, Math.min(at, until));
    }
  }

  /** Names what a timer is for, such as `its timer "beat"`. */
  describe({ name, key }: Timer): string {
    const isOwn = !/^(ask|ovid)\./.test(name);
    if (isOwn) return `its timer "${name}"`;
    const work = name === dueTimer
      ? this.#allWork().map(([, each]) => each).filter(({ at, isHeld }) => at > 0 && !isHeld)
        .sort((a, b) => a.at - b.at)[0]
      : this.#findWork(key);
    return work === undefined ? `the host's timer "${name}"` : `its ${describeWork(work)}`;
  }

  /**
   * When a timer or pending work is next due; undefined if all work that is left needs an operator.
   *
   * @param running The ids of the running attempts.
   */
  dueAt(wallNow: number, running: ReadonlyMap<string, unknown>): number | undefined {
    const next = this.#host.nextTimer;
    if (next?.name !== dueTimer) return next?.at;
    const { timers } = this.#host;
    const timed = new Set(timers.map(({ key }) => key));
    let at = timers.find(({ name }) => name !== dueTimer)?.at ?? Infinity;
    let hasSkipped = false;
    for (const [id, work] of this.#allWork()) {
      const isUnderWay = work.at <= wallNow && !work.result && (running.has(id) || timed.has(id));
      if (work.isHeld || work.isGivenUp || awaitsNextStart(work)) hasSkipped = true;
      else if (!isUnderWay) at = Math.min(at, Math.ceil(this.#timeOf(work.at)));
    }
    if (at < Infinity) return Math.max(at, next.at);
    return hasSkipped ? undefined : next.at;
  }

  /**
   * Moves the timers of work that is due by the wall clock at `endMs` to that time. The host rounds
   * its waits up, so they may lie a fraction of a millisecond later. Returns the first of them.
   */
  #dueInLastMs(next: Timer, endMs: number): Timer | undefined {
    const limit = this.#timeOf(Math.floor(endMs + this.#aheadMs) + 1);
    if (next.at >= limit) return undefined;
    const due = this.#host.timers.filter(({ name, key, at }) => {
      const work = name === workTimer ? this.#findWork(key) : undefined;
      const wallAt = work?.kind === "question" ? work.endsAt : work?.at;
      const dueAt = name === dueTimer ? this.#host.instanceOf(this.#id)?.agenda?.dueAt : wallAt;
      return at < limit && (dueAt ?? Infinity) <= Math.floor(endMs + this.#aheadMs);
    });
    for (const timer of due) this.#move(timer, endMs);
    return due.length === 0 ? undefined : this.#host.nextTimer;
  }

  /**
   * Gives each question a timer for its timeout. After a receipt it has none, and relies on
   * `probeTimer` and then `lossTimer`.
   */
  #armTimeouts(): void {
    const { timerTable } = this.#host;
    for (const [id, work] of this.#allWork()) {
      if (work.kind !== "question" || work.endsAt === undefined || work.isHeld) continue;
      if (work.throws || timerTable.dueAt(this.#id, workTimer, id) !== undefined) continue;
      timerTable.set(this.#id, workTimer, id, this.#timeOf(work.endsAt));
    }
  }

  #postpone(timer: Timer, until: number): void {
    this.#postponed.set(`${timer.name} ${timer.key}`, { timer, until });
    this.#move(timer, until);
  }

  #move({ agent, name, key }: Timer, at: number): void {
    this.#host.timerTable.set(agent, name, key, at);
  }

  /** When the wall clock reaches `wallAt`, on the clock of timers. */
  #timeOf(wallAt: number): number {
    return Math.ceil(wallAt) - this.#aheadMs;
  }

  #findWork(id: string | undefined): Work | undefined {
    return id === undefined
      ? undefined
      : this.#host.instanceOf(this.#id)?.data?.ledger.findWork(id);
  }

  #allWork(): [id: string, work: Work][] {
    return [...ledgerOf(this.#host.stateOf(this.#id))?.work ?? []];
  }
}
