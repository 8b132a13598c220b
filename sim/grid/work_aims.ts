// Faults that are aimed at the work of a service. Most work is over within milliseconds, so a fault at a random time
// would seldom meet it. Each of these waits for some work to begin. work_delays.ts has what most of them do then.

import type { AnyMessage } from "../../core/contract/agent.ts";
import type { AimedFault } from "../../core/config/fault_kinds.ts";
import { deriveSeed, type Random, randomInteger, seededRandom } from "../../core/random.ts";
import { answeredNumberOf, requestTagOf } from "../../core/contract/tags.ts";
import { WholeAgents } from "../../core/host/whole_agents.ts";
import type { Aiming, Crashes } from "../faults/injector.ts";
import type { AimedAct } from "../faults/schedule.ts";
import type { Stage } from "../search/scenario.ts";
import type { Attempt, Trouble } from "../world/devices/activities.ts";
import type { Mail } from "../world/event.ts";
import type { PendingWatch } from "../workload/pending.ts";
import { type FaultScript, type Letter, WorkDelay } from "./work_delays.ts";
import { describeWait, keyOf, remark, type Wait, waitsOf } from "../checks/work_waits.ts";

/** A step of the schedule that has not struck yet. */
interface Armed {
  readonly kind: AimedFault;
  readonly random: Random;
  readonly crashes: Crashes;
  readonly awaits: AimedAct["awaits"];
  /** The work that it has let pass, and the sorts of that work. */
  readonly declined: Set<string>;
}

/** How likely a fault strikes the first work of its sort. Later work has a third of that, so that rare sorts get their turn. */
function chanceOf(fault: AimedFault, { kind, isDurable, inMs }: Wait): number {
  if (fault === "busyCrash") return kind === "activity" || !isDurable ? 0.75 : 0.25;
  return kind === "question" && inMs === Infinity ? 0.15 : 0.75;
}

const categoryOf = ({ kind, name, runner }: Wait) => `${kind} ${name} in ${runner.agent}`;

export interface WorkAimsOptions {
  /** For each agent whose work is aimed at, its `asks`. */
  readonly asks: ReadonlyMap<string, { readonly [question: string]: string }>;
  /** Whether the clients go on after a crash that comes once the other faults are over. */
  readonly survivesLateCrashes: boolean;
  /** Arms `longIdle`, which waits for the end of all work. */
  armIdle(random: Random): void;
}

export class WorkAims implements Aiming {
  readonly #stage: Stage<string>;
  readonly #pending: PendingWatch;
  readonly #options: WorkAimsOptions;
  readonly #armed = new Set<Armed>();
  /** One at a time, since each decides how time passes. */
  #running: WorkDelay | undefined;
  /** The agents that have run a handler since the last look. */
  readonly #actingAgents = new Set<string>();
  /** Undefined until a fault is armed. */
  #wholeAgents: WholeAgents | undefined;
  /** The crashes that wait for a commit. Each returns whether its wait is over. */
  #waitingCrashes: (() => boolean)[] = [];
  #healedAt = Infinity;
  /** True for a moment after a late crash, so that the time for liveness counts from there. */
  #hasJustCrashed = false;
  /** The types of questions, and of their answers. */
  readonly #questionTypes: ReadonlySet<string>;

  constructor(stage: Stage<string>, pending: PendingWatch, options: WorkAimsOptions) {
    const { asks } = this.#options = options;
    this.#stage = stage;
    this.#pending = pending;
    this.#questionTypes = new Set(
      [...asks.values()].flatMap((each) => Object.entries(each).flat()),
    );
  }

  arm({ kind, seed, awaits }: AimedAct, crashes: Crashes): void {
    const { world } = this.#stage;
    const random = seededRandom(deriveSeed(BigInt(seed), kind));
    if (kind === "longIdle") return this.#options.armIdle(random);
    this.#armed.add({ kind, random, crashes, awaits, declined: new Set() });
    if (this.#wholeAgents !== undefined) return;
    this.#wholeAgents = new WholeAgents(world.grid.agents.values());
    world.handlers.observe({
      ended: (_, agent) => this.#options.asks.has(agent) && this.#actingAgents.add(agent),
    });
    world.activities.troubleOf = (attempt, hasFault) => this.#onAttempt(attempt, hasFault);
    if (this.#questionTypes.size > 0) {
      world.intercept((mail, release) => this.#onMail(mail, release));
    }
  }

  get isStriking(): boolean {
    return this.#running !== undefined || this.#hasJustCrashed;
  }

  heal(): void {
    this.#healedAt = this.#stage.world.now;
    if (this.#options.survivesLateCrashes || this.#questionTypes.size > 0) return;
    for (const armed of this.#armed) if (armed.kind === "busyCrash") this.#armed.delete(armed);
  }

  disarm(): void {
    this.#armed.clear();
  }

  /** Call it after every event. */
  look(): void {
    if (this.#waitingCrashes.length > 0) {
      this.#waitingCrashes = this.#waitingCrashes.filter((trySchedule) => !trySchedule());
    }
    if (this.#actingAgents.size === 0) return;
    const waits = this.#isArmed("busyCrash")
      ? this.#waits((agent) => this.#actingAgents.has(agent))
      : [];
    this.#actingAgents.clear();
    for (const wait of waits) {
      if (!this.#mayCrash(wait)) continue;
      const armed = this.#choose("busyCrash", wait);
      if (armed !== undefined) return this.#crash(armed, wait);
    }
  }

  /** Deep states are mostly reached once the faults are over, and a plain question may be asked only there. */
  #mayCrash({ kind, isDurable }: Wait): boolean {
    return this.#healedAt === Infinity || this.#options.survivesLateCrashes ||
      (kind === "question" && !isDurable);
  }

  #waits(isWanted = (agent: string) => this.#options.asks.has(agent)): Wait[] {
    return this.#pending.runners().filter(({ agent }) => isWanted(agent))
      .flatMap((runner) => waitsOf(runner, this.#stage.world));
  }

  #remark({ runner: { agent, box }, entity: key }: Wait, words: string): void {
    remark(this.#stage.world, box, { agent, key, words });
  }

  #isArmed(kind: AimedFault): boolean {
    for (const armed of this.#armed) if (armed.kind === kind) return true;
    return false;
  }

  /** The fault of a kind that wants to strike this work. Each is asked once. */
  #choose(kind: AimedFault, wait: Wait): Armed | undefined {
    const key = keyOf(wait);
    const category = categoryOf(wait);
    for (const armed of this.#armed) {
      const { declined, random } = armed;
      if (armed.kind !== kind || declined.has(key)) continue;
      const chance = chanceOf(kind, wait) / (declined.has(category) ? 3 : 1);
      declined.add(key).add(category);
      if (armed.awaits === "late work" && this.#healedAt === Infinity) continue;
      if (armed.awaits === "activity" && wait.kind !== "activity") continue;
      if (random() < chance) return armed;
    }
    return undefined;
  }

  #crash(armed: Armed, wait: Wait): void {
    const { world, count } = this.#stage;
    const { random, crashes } = armed;
    const { box } = wait.runner;
    if (!crashes.victims.has(box)) return;
    const kill = () => {
      const isPending = (each: Wait) => keyOf(each) === keyOf(wait) && each.runner.box === box;
      if (!this.#mayCrash(wait) || !this.#waits().some(isPending) || !this.#armed.delete(armed)) {
        return;
      }
      this.#remark(wait, `its box is killed while ${describeWait(wait)} is pending`);
      count(`fault.busyCrash.${wait.kind}`);
      // The other crashes are better spent on other work.
      for (const { kind, declined } of this.#armed) {
        if (kind === "busyCrash") declined.add(keyOf(wait)).add(categoryOf(wait));
      }
      crashes.kill(box);
      if (this.#healedAt === Infinity) return;
      count("fault.busyCrash.late");
      this.#hasJustCrashed = true;
      world.at(world.now, () => this.#hasJustCrashed = false);
    };
    // A question may be answered within a millisecond.
    const delayUs = wait.kind === "question" ? 0 : randomInteger(random, 0, 5000);
    // Before the commit, a crash would take back the whole step, and no work would be pending.
    const trySchedule = () => {
      const runner = this.#pending.runners().find(({ name }) => name === wait.runner.name);
      if (runner?.box === box && !runner.isCommitted) return false;
      world.at((world.nowUs + delayUs) / 1000, kill);
      return true;
    };
    if (!trySchedule()) this.#waitingCrashes.push(trySchedule);
  }

  #onAttempt(attempt: Attempt, hasFault: boolean): Trouble | undefined {
    // A run has few attempts, and the other faults must get their share.
    if (
      !hasFault && this.#running === undefined &&
      (this.#isArmed("outage") || this.#isArmed("alarmRace"))
    ) {
      const waits = this.#waits();
      const wait = waits.find(({ id }) => id === attempt.start.id);
      if (wait === undefined) return undefined;
      const alarms = waits.filter(({ kind, inMs }) => kind === "alarm" && inMs > 0);
      const alarm = alarms.find(({ entity }) => entity === wait.entity) ?? alarms[0];
      const race = alarm && this.#choose("alarmRace", wait);
      if (alarm && race) this.#begin(race, wait, (delay) => delay.alarmRace(alarm));
      else this.#begin(this.#choose("outage", wait), wait, (delay) => delay.outage(attempt));
    }
    return this.#running?.troubleOf?.(attempt);
  }

  #onMail({ envelope }: Mail, release: () => void): boolean {
    if (this.#running ? !this.#running.holds : !this.#isArmed("slowReceiver")) return false;
    const { type, message: inner } = envelope.message;
    const isWrapped = type === "ovid.mail" || type === "ovid.hand";
    const message = isWrapped ? inner as AnyMessage : envelope.message;
    const own = this.#questionTypes.has(message.type) &&
      this.#wholeAgents?.ownMail(envelope, "crossings");
    if (!own) return false;
    const id = String(requestTagOf(message)?.[0] ?? answeredNumberOf(message));
    const letter: Letter = { from: own.from, to: own.to, type: message.type, id };
    if (this.#running === undefined) {
      const wait = this.#waits((agent) => agent === own.from && this.#options.asks.has(agent))
        .find((each) => each.kind === "question" && each.id === id && each.name === message.type);
      if (wait === undefined) return false;
      this.#begin(this.#choose("slowReceiver", wait), wait, (delay) => delay.slowReceiver(letter));
    }
    return this.#running?.holds?.(letter, release) ?? false;
  }

  #begin(armed: Armed | undefined, wait: Wait, scriptOf: (delay: WorkDelay) => FaultScript): void {
    if (armed === undefined) return;
    const { world, count } = this.#stage;
    this.#armed.delete(armed);
    count(`fault.${armed.kind}`);
    const delay = new WorkDelay(wait, {
      world,
      random: armed.random,
      waits: () => this.#waits(),
      healedAt: () => this.#healedAt,
      isWhole: () => this.#pending.isWhole,
      remark: (words) => this.#remark(wait, words),
    });
    const script = scriptOf(delay);
    this.#running = delay;
    const resume = () => {
      const { done, value: ms } = script.next();
      this.#pending.maySkip = done === true;
      if (done) this.#running = undefined;
      else world.at(world.now + ms, resume);
    };
    resume();
  }
}
