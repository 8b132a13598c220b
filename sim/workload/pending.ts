// Watches the pending work of a grid's agents, and skips time until that work is due. All clocks go
// forward at once, as if every box and the network had paused. Agents must tolerate such a pause.

import { awaitsNextStart } from "../../core/contract/next_start.ts";
import { isWorkflow } from "../../core/contract/is_workflow.ts";
import { plural } from "../../core/text/wording.ts";
import type { AgentEntry, Grid } from "../../core/grid/grid.ts";
import { attemptTimer } from "../../core/host/work/activities.ts";
import { hangTimer } from "../../core/host/work/attempt_times.ts";
import { ledgerOf, type Work, workIn } from "../../core/host/records/ledger.ts";
import { rateTimer } from "../../core/host/work/rate_limit.ts";
import { dueTimer } from "../../core/host/work/work.ts";
import type { AgentId } from "../../core/id.ts";
import { describeGroup, shardIn } from "../../core/grid/parts.ts";
import { deriveSeed, seededRandom } from "../../core/random.ts";
import { formatSpan } from "../../core/text/span.ts";
import { describeWork } from "../world/service_words.ts";
import { type Play, progressOf } from "../search/scenario.ts";
import type { World } from "../world/world.ts";
import { isMajority } from "../../core/grid/majority.ts";
import { checkResultsKept, type LocatedAgent, RetryWatch } from "../checks/work_checks.ts";
import { type AwaitedWork, waitsOf } from "../checks/work_waits.ts";
import { awaitsRunAmong, hasLoop } from "../checks/workflow_checks.ts";
import { isRetention, placesIn, runningAt } from "../world/workflow_runs.ts";
import { SkipBudget } from "./skip_budget.ts";
import { innerViewOf } from "../../core/host/inner_view.ts";

/** How often `PendingWatch` checks whether time can be skipped. */
const pollMs = 50;

/**
 * Work or a timer that is due sooner than this is waited for, not skipped to. The limit is longer
 * for timers, since agents use them to poll and retry.
 */
const nearMs = { work: 1000, timer: 10_000 };

/**
 * After this long without progress, time is skipped even if something is due soon. That may be
 * periodic, or may be waiting for something far ahead.
 */
const stalledMs = 2000;

/** A skip ends this long before the work or the timer is due. */
const leadMs = 10;

/**
 * After this many skips, each skip goes to the latest due time and not the earliest, so that a
 * frequent alarm does not hide one that is months ahead.
 */
const stepwiseSkipsMax = 50;

/** The limits, in time and in skips, on how long a run goes on only to let alarms fire. */
const draining = { ms: 5000, skips: 10 };

/**
 * The limits, in time and in skips, of the fault `longIdle`. It stops at every alarm, so a frequent
 * alarm ends it early.
 */
const idling = { ms: 5000, skips: 30 };

/**
 * In this share of runs, no time is skipped for `ms` after the faults while clients are still
 * asking. A skip would let the values that they were given expire.
 */
const asking = { ms: 6000, share: 3 / 4 };

const workOf = (runner: LocatedAgent): Work[] =>
  [...workIn(ledgerOf(runner.state))].filter((work) => !isRetention(runner, work));

/** Watches the pending work and the timers of one run. */
export class PendingWatch {
  /** False while a fault decides how time passes. */
  maySkip = true;
  /**
   * Called before each skip once all requests are answered, with the alarm that the skip would
   * reach. Returns true to postpone the skip.
   */
  holdsSkip = (_alarm: AwaitedWork | undefined): boolean => false;
  readonly #world: World;
  readonly #grid: Grid;
  readonly #livenessMs: number;
  /**
   * Lengthens the waits before a skip on a slow network. Timers would otherwise fire while the
   * messages that they wait for are still on their way.
   */
  readonly #slowness: number;
  readonly #retries: RetryWatch | undefined;
  /** The boxes that were healed after the faults; undefined while faults last. */
  #core: readonly string[] | undefined;
  /** The agents and shards that have been seen with a ledger. */
  readonly #services = new Set<string>();
  #committed = (): number => 0;
  #skips = 0;
  #budget: SkipBudget;
  /** When time was last skipped, or a request was answered. */
  #movedAt = 0;
  /**
   * Set once all requests are answered: the number of answers, the time, and when the last pending
   * work was then due.
   */
  #drain:
    | { readonly committed: number; readonly since: number; readonly until: number }
    | undefined;

  /** During `longIdle`: the time of day to skip to, and the virtual time at which to give up. */
  #idle: { readonly until: number; readonly endsAt: number } | undefined;
  /** Until when clients may ask without a skip. */
  #askingUntil = 0;

  /**
   * The run waits for each callback that is made before this moment. Later ones may recur forever.
   */
  #callbacksUntilUs: number | undefined;

  /** When to check next for a workflow that loops, and the time of day at which one was found. */
  #loopCheckAt: number | undefined;
  #loopsSince = Infinity;

  /** @param grid The agents to watch: those of the file, without the clients. */
  constructor(world: World, grid: Grid, livenessMs: number) {
    this.#world = world;
    this.#grid = grid;
    this.#livenessMs = livenessMs;
    this.#slowness = world.slowness;
    this.#budget = new SkipBudget(livenessMs);
    if (world.activities.states.size === 0) return;
    this.#retries = new RetryWatch(world);
    world.observe((event) => {
      if (event.kind !== "note" || event.note.event !== "activity.acts") return;
      if (world.failures.length > 0) this.runners().forEach(checkResultsKept);
    });
  }

  /**
   * While faults last: skips to `beforeMs` before the next alarm or callback that is at least a
   * second ahead. Returns whether there was one.
   */
  skipToAlarm(beforeMs: number): boolean {
    const waits = this.runners().flatMap((runner) =>
      workOf(runner).filter(({ kind }) => kind === "alarm").map(({ at }) =>
        at - this.#wallOf(runner)
      )
    ).concat(this.#world.activities.callbacks.waitsMs).filter((ms) => ms >= nearMs.work);
    if (waits.length > 0) this.#world.skip(least(waits) - beforeMs);
    return waits.length > 0;
  }

  /**
   * The faults are over. From now on time is skipped whenever the run waits only for what is far
   * ahead.
   */
  heal(core: readonly string[], play: Pick<Play, "committed" | "moves" | "done">): void {
    const world = this.#world;
    this.runners();
    this.#core = core;
    this.#committed = () => progressOf(play);
    if (seededRandom(deriveSeed(world.seed, "patience"))() < asking.share) {
      this.#askingUntil = world.now + Math.min(asking.ms, this.#livenessMs / 10);
    }
    let committed = -1;
    const look = () => {
      if (committed !== progressOf(play) || !this.maySkip) this.#movedAt = world.now;
      committed = progressOf(play);
      if (this.maySkip) this.#skipIfIdle(play.done());
      world.at(world.now + this.#slowness * pollMs, look);
    };
    world.at(world.now + this.#slowness * pollMs, look);
  }

  /**
   * Begins another round, in which the run waits for its alarms again. With `idleMs`, it also skips
   * that much time, from one alarm to the next.
   */
  beginRound(idleMs = 0): void {
    const { now, wallNow } = this.#world;
    this.#skips = 0;
    this.#budget = new SkipBudget(this.#livenessMs);
    this.#movedAt = now;
    this.#drain = undefined;
    this.#callbacksUntilUs = undefined;
    this.#idle = undefined;
    if (idleMs === 0) return;
    this.#idle = {
      until: wallNow + Math.min(idleMs, this.#spareMs(this.runners())),
      endsAt: now + Math.min(idling.ms, this.#livenessMs / 4),
    };
  }

  /**
   * How far time may be skipped beyond the alarms. Ended workflow runs must not be deleted, even in
   * the next round: see `isRetention`.
   */
  #spareMs(runners: readonly LocatedAgent[]): number {
    const keptMs = runners.flatMap((runner) =>
      [...workIn(ledgerOf(runner.state))].filter((work) => isRetention(runner, work))
        .map(({ at }) => at - this.#world.wallNow)
    );
    return least(keptMs) / 2;
  }

  /** Whether this round has had all of its skips, and the agents have had time to act on the last. */
  get hasGivenUp(): boolean {
    return this.#budget.isSpent && this.#world.now - this.#movedAt >= this.#slowness * draining.ms;
  }

  /** A sentence on how much time this round has skipped; undefined if none. */
  describeWait(): string | undefined {
    return this.#budget.describe();
  }

  /** How much time `longIdle` still wants to pass; 0 if none. */
  get #idleMs(): number {
    const { now, wallNow } = this.#world;
    if (this.#idle === undefined || now >= this.#idle.endsAt || this.#skips >= idling.skips) {
      return 0;
    }
    return Math.max(0, this.#idle.until - wallNow);
  }

  /** Whether each service runs on a box that is not paused, and has committed its steps. */
  get isWhole(): boolean {
    return this.#areWhole(this.runners().filter(({ box }) => !this.#world.isPaused(box)));
  }

  /** Whether nothing is left that a run must wait for. Call it once all requests are answered. */
  isSettled(): boolean {
    const runners = this.runners();
    if (this.#awaitsCallback() || this.#isElecting(runners)) return false;
    if (this.#services.size === 0) return true;
    const loops = this.#loops(runners);
    const isBusy = !loops && this.#world.activities.isBusy;
    if (isBusy || !this.#areWhole(runners)) return false;
    const awaited = this.#awaitedOf(runners);
    const work = awaited.map(({ work }) => work);
    if (work.some(mustEnd)) return false;
    if (loops) return true;
    if (this.#idleMs > 0) return false;
    const { now } = this.#world;
    const committed = this.#committed();
    // Clients may ask again after a restart of all boxes.
    if (this.#drain?.committed !== committed) this.#drain = undefined;
    const { since, until } = this.#drain ??= {
      committed,
      since: now,
      until: most(work.map(({ at }) => at)),
    };
    const hasWaited = now - since >= Math.min(draining.ms, this.#livenessMs / 2);
    // Keep waiting for workflows: their next sleep is a further step, not a recurring alarm.
    return hasWaited || this.#skips >= draining.skips ||
      awaited.every(({ runner, work }) => work.at > until && !isWorkflow(runner.definition));
  }

  #awaitsCallback(): boolean {
    const { nowUs, activities: { callbacks } } = this.#world;
    const untilUs = this.#callbacksUntilUs ??= nowUs +
      1000 * Math.min(draining.ms, this.#livenessMs / 4);
    return callbacks.pending.some(({ madeAtUs }) => madeAtUs < untilUs);
  }

  /**
   * Whether a group has a quorum, but no box runs its agent yet. Invariants could not see that
   * agent.
   */
  #isElecting(runners: readonly LocatedAgent[]): boolean {
    return placesIn(this.#grid).some(({ group, entry }) => {
      if (group === undefined || !this.#core?.includes(entry.box)) return false;
      if (runners.some(({ name }) => name === group) || !this.#canRun(group)) return false;
      // An agent that has stopped itself has an acting executor, and never runs again.
      return !this.#executorsOf(group).some(({ id, box }) =>
        this.#core?.includes(box) && innerViewOf(this.#world.inspect(id))?.isActing
      );
    });
  }

  #executorsOf(name: string): AgentEntry[] {
    return placesIn(this.#grid).filter(({ group }) => group === name).map(({ entry }) => entry);
  }

  /** Whether a workflow still loops, a while after all was answered. */
  #loops(runners: readonly LocatedAgent[]): boolean {
    const { now } = this.#world;
    const waitMs = Math.min(draining.ms, this.#livenessMs / 2);
    if (now >= (this.#loopCheckAt ??= now + waitMs)) {
      this.#loopCheckAt = now + waitMs;
      const wallNow = least(runners.map((runner) => this.#wallOf(runner)));
      this.#loopsSince = hasLoop(runners) ? Math.min(this.#loopsSince, wallNow) : Infinity;
    }
    return this.#loopsSince < Infinity;
  }

  /** The work that the run waits for: all of it, except what workflows may keep pending forever. */
  #awaitedOf(runners: readonly LocatedAgent[]): { runner: LocatedAgent; work: Work }[] {
    const awaitsRun = awaitsRunAmong(runners);
    return runners.flatMap((runner) =>
      workOf(runner).filter((work) =>
        !(work.since > this.#loopsSince && isWorkflow(runner.definition)) &&
        !awaitsRun(runner, work)
      ).map((work) => ({ runner, work }))
    );
  }

  /** Describes the work that must end and has not, and why; undefined if all has ended. */
  waitsFor(): string | undefined {
    const all = this.#awaitedOf(this.runners()).filter(({ work }) => mustEnd(work));
    if (all[0] === undefined) {
      const { nowUs, activities: { callbacks } } = this.#world;
      const late = callbacks.pending.find(({ madeAtUs }) =>
        madeAtUs < (this.#callbacksUntilUs ?? nowUs)
      );
      return late && `${late.agent} has not answered the callback ${JSON.stringify(late.message)}`;
    }
    const { runner, work } = all[0];
    const age = formatSpan(this.#wallOf(runner) - work.since);
    const more = all.length > 1 ? `, and ${all.length - 1} more` : "";
    return `${describeGroup(runner.name)} has ${describeWork(work)} pending for ${age} (${
      whyPending(work)
    })${more}`;
  }

  #skipIfIdle(isAnswered: boolean): void {
    const world = this.#world;
    const isStuck = world.now - this.#movedAt >= this.#slowness * stalledMs;
    if (!isAnswered && (!isStuck || world.now < this.#askingUntil)) return;
    if (isAnswered && this.#budget.isSpent) return;
    const runners = this.runners();
    const roomMs = this.#retries?.check(runners) ?? Infinity;
    // The operator is about to retry held work.
    if (roomMs <= 0 || runners.flatMap(workOf).some(({ isHeld }) => isHeld)) return;
    const far = world.activities.callbacks.waitsMs;
    const near: number[] = [];
    const add = (ms: number, limit: number) => (ms >= limit ? far : near).push(ms);
    for (const runner of runners) {
      for (const { at } of workOf(runner).filter((work) => !awaitsNextStart(work))) {
        // An attempt or a question that is under way has no future due time; its timer is counted
        // below.
        if (at > this.#wallOf(runner)) add(at - this.#wallOf(runner), nearMs.work);
      }
      const now = world.clock(runner.box).now(world.nowUs);
      for (const { name, at } of runner.timers()) {
        if (name === hangTimer || (name === dueTimer && at - now >= nearMs.work)) continue;
        add(at - now, name === attemptTimer || name === rateTimer ? nearMs.work : nearMs.timer);
      }
    }
    if (this.#idleMs > 0) far.push(this.#idleMs + leadMs);
    if (far.length === 0 || world.activities.isBusy) return;
    const isIdle = this.#services.size > 0 && near.length === 0 && this.#areWhole(runners);
    if (!isIdle && !isStuck) return;
    // An agent without a ledger may use a long timer only as a timeout. Give it time to finish
    // first.
    const mayBeWorking = this.#services.size === 0 && this.#skips === 0 &&
      (near.length > 0 || !isAnswered);
    if (mayBeWorking && world.now - this.#movedAt < this.#livenessMs / 2) return;
    const reachMs = Math.min(roomMs, least(far));
    const alarm = runners.flatMap((runner) => waitsOf(runner, world))
      .find(({ kind, inMs }) => kind === "alarm" && inMs === reachMs);
    if (isAnswered && this.holdsSkip(alarm)) return;
    // A client that has no answer waits for its latest request, so skip to the latest due time.
    const isStepwise = isAnswered && this.#skips++ < stepwiseSkipsMax;
    const { leastMs } = this.#budget;
    const longMs = isAnswered && leastMs > 0 ? Math.min(leastMs, this.#spareMs(runners)) : 0;
    const ms = Math.min(roomMs, Math.max(longMs, (isStepwise ? least(far) : most(far)) - leadMs));
    if (isAnswered) {
      const alarms = far.filter((inMs) => inMs < ms + nearMs.work).length;
      this.#budget.spend({
        ms,
        alarms,
        unfinished: runners.flatMap(workOf).filter(mustEnd).length,
      });
    }
    world.skip(ms);
    this.#movedAt = world.now;
  }

  #wallOf({ box }: LocatedAgent): number {
    return this.#world.timeOfDay(box).agreed;
  }

  /** Whether each service runs on some box, and has committed all of its steps. */
  #areWhole(runners: readonly LocatedAgent[]): boolean {
    if (runners.some(({ box }) => this.#world.inboxOf(box).isBehind)) return false;
    const running = new Set(runners.filter((each) => each.isCommitted).map(({ name }) => name));
    return this.#services.isSubsetOf(running);
  }

  /**
   * All shards of an agent; none unless each of them runs among the healed boxes, with a quorum.
   */
  shardsOf(agent: string): LocatedAgent[] {
    const own = this.runners().filter((each) => each.agent === agent && this.#canRun(each.name));
    return own.length >= (shardIn(own[0]?.name ?? "", agent)?.into ?? 1) ? own : [];
  }

  /** The agents and shards that run now; once the faults are over, on the healed boxes. */
  runners(): LocatedAgent[] {
    const runners = this.#runnersOn(this.#core);
    for (const { name, state } of runners.values()) {
      // Reading the ledger of a store reads its rows.
      if (!this.#services.has(name) && ledgerOf(state) !== undefined) this.#services.add(name);
    }
    for (const name of this.#services) {
      // Stop waiting for a service that has ended, or is left without a quorum.
      if (this.#core && !runners.has(name) && !this.#canRun(name)) {
        this.#services.delete(name);
      }
    }
    return [...runners.values()];
  }

  /**
   * Like `runners`, plus those on boxes that stay cut off or paused, which invariants still see.
   */
  allRunners(): LocatedAgent[] {
    return [...this.#runnersOn(undefined).values()];
  }

  #runnersOn(boxes: readonly string[] | undefined): Map<string, LocatedAgent> {
    const runners = new Map<string, LocatedAgent>();
    for (const { entry, agent, group } of placesIn(this.#grid)) {
      const { id, box } = entry;
      const running = boxes?.includes(box) === false ? undefined : runningAt(this.#world, entry);
      if (running === undefined) continue;
      const { definition, state, term, isCommitted, host } = running;
      const name = group ?? id;
      if ((runners.get(name)?.term ?? 0) > term) continue;
      const timers = () =>
        host?.timers ?? this.#world.hostOf(id)?.timers.filter((timer) => timer.agent === id) ?? [];
      runners.set(name, { agent, name, box, timers, definition, state, term, isCommitted, host });
    }
    return runners;
  }

  #canRun(name: string): boolean {
    const all = this.#executorsOf(name);
    const inCore = all.filter(({ box }) => this.#core?.includes(box));
    if (all.length > 0) return isMajority(inCore.length, all.length);
    // A grid change has removed the agent.
    if (!this.#grid.agents.has(name as AgentId)) return false;
    const { status = "idle" } = this.#world.inspect(name) ?? {};
    return this.#core?.includes(this.#world.boxOf(name)) === true &&
      status !== "stopped" && status !== "failed";
  }
}

/** A run may end with an alarm that is set, but not with one whose handler throws. */
const mustEnd = ({ kind, error }: Work) => kind !== "alarm" || error !== undefined;

function whyPending(work: Work): string {
  if (work.isHeld) return "it is on hold";
  if (work.kind === "question") return work.error ?? "it gets no answer";
  if (work.error === undefined) return "its attempt has not ended";
  return `${plural((work.failures ?? 0) + (work.throws ?? 0), "failure")}, last: ${work.error}`;
}

const least = (all: readonly number[]) => all.reduce((a, b) => Math.min(a, b), Infinity);
const most = (all: readonly number[]) => all.reduce((a, b) => Math.max(a, b), 0);
