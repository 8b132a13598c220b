// Faults that are aimed at the pending work of a service. Most work is over within milliseconds, so
// a fault at a random time would seldom hit it. Each of these faults is armed first, and triggers
// when some work begins. work_delays.ts carries out those that delay work.

import type { AnyMessage } from "../../core/contract/agent.ts";
import type { AimedFault } from "../../core/config/fault_kinds.ts";
import { deriveSeed, pick, type Random, randomInteger, seededRandom } from "../../core/random.ts";
import { answeredNumberOf, requestTagOf } from "../../core/contract/tags.ts";
import { WholeAgents } from "../../core/host/whole_agents.ts";
import type { Envelope } from "../../core/messages/envelope.ts";
import type { Aiming, Crashes } from "../faults/injector.ts";
import type { AimedAct } from "../faults/schedule.ts";
import type { Stage } from "../search/scenario.ts";
import type { PrescribedOutcome, SimulatedAttempt } from "../world/devices/activities.ts";
import type { PendingWatch } from "../workload/pending.ts";
import { type FaultScript, type Letter, WorkDelay } from "./work_delays.ts";
import { type AwaitedWork, describeWait, keyOf, remark, waitsOf } from "../checks/work_waits.ts";
import type { DeclaredQuestion } from "../../core/definitions/calls.ts";
import { entityKeyOf } from "../../core/contract/entity_key.ts";

/** A fault that is armed, and has not triggered yet. */
interface Armed {
  readonly kind: AimedFault;
  readonly random: Random;
  readonly crashes: Crashes;
  readonly awaits: AimedAct["awaits"];
  /** The keys of the work that this fault has declined to hit, and the categories of that work. */
  readonly declined: Set<string>;
}

/**
 * The probability that a fault hits the first work of a category. Later work of that category has a
 * third of it, so that rare categories are hit too.
 */
function chanceOf(fault: AimedFault, { kind, isDurable, inMs }: AwaitedWork): number {
  if (fault === "busyCrash") return kind === "activity" || !isDurable ? 0.75 : 0.25;
  if (fault === "questionRace") return 0.4;
  return kind === "question" && inMs === Infinity ? 0.15 : 0.75;
}

const categoryOf = ({ kind, name, runner }: AwaitedWork) => `${kind} ${name} in ${runner.agent}`;

export interface WorkAimsOptions {
  /** The questions of each agent whose work the faults may hit. */
  readonly asks: ReadonlyMap<string, readonly DeclaredQuestion[]>;
  /** Whether the clients can cope with a crash after the other faults have ended. */
  readonly survivesLateCrashes: boolean;
  /** Arms `longIdle`, which waits for the end of all work. */
  armIdle(random: Random): void;
}

export class WorkAims implements Aiming {
  readonly #stage: Stage<string>;
  readonly #pending: PendingWatch;
  readonly #options: WorkAimsOptions;
  readonly #armed = new Set<Armed>();
  /**
   * The fault that is delaying work now. Only one runs at a time, since each controls how time is
   * skipped.
   */
  #running: WorkDelay | undefined;
  /** The agents that have run a handler since the last call of `look`. */
  readonly #actingAgents = new Set<string>();
  /** Maps the parts of replicated agents to those agents; undefined until a fault is armed. */
  #wholeAgents: WholeAgents | undefined;
  /**
   * The crashes that wait for a commit. Each function is polled until it has scheduled its crash,
   * and then returns true.
   */
  #waitingCrashes: (() => boolean)[] = [];
  #healedAt = Infinity;
  /**
   * True for an instant after a crash that follows the other faults, so that the time limit for
   * liveness starts again.
   */
  #hasJustCrashed = false;
  /** The types of questions, and of their answers. */
  readonly #questionTypes: ReadonlySet<string>;

  constructor(stage: Stage<string>, pending: PendingWatch, options: WorkAimsOptions) {
    const { asks } = this.#options = options;
    this.#stage = stage;
    this.#pending = pending;
    this.#questionTypes = new Set(
      [...asks.values()].flat().flatMap(({ type, answer }) => [type, answer]),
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
      world.intercept(({ envelope }, release) => this.#onMail(envelope, release));
      world.localMail.onSend = (envelope) => this.#onLocalMail(envelope);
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

  /**
   * Triggers an armed `busyCrash` if an agent has new pending work, and lets the running fault see
   * what has happened. It must be called after every event.
   */
  look(): void {
    if (this.#waitingCrashes.length > 0) {
      this.#waitingCrashes = this.#waitingCrashes.filter((trySchedule) => !trySchedule());
    }
    if (this.#actingAgents.size === 0) return;
    this.#running?.onActed?.(this.#actingAgents);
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

  /**
   * Whether a crash may hit this work now. One during a plain question is allowed even after the
   * faults, since an agent may reach the state that asks it only then.
   */
  #mayCrash({ kind, isDurable }: AwaitedWork): boolean {
    return this.#healedAt === Infinity || this.#options.survivesLateCrashes ||
      (kind === "question" && !isDurable);
  }

  #waits(isWanted = (agent: string) => this.#options.asks.has(agent)): AwaitedWork[] {
    return this.#pending.runners().filter(({ agent }) => isWanted(agent))
      .flatMap((runner) => waitsOf(runner, this.#stage.world));
  }

  #remark({ runner: { agent, box }, entity: key }: AwaitedWork, words: string): void {
    remark(this.#stage.world, box, { agent, key, words });
  }

  #isArmed(kind: AimedFault): boolean {
    for (const armed of this.#armed) if (armed.kind === kind) return true;
    return false;
  }

  /**
   * Returns an armed fault of this kind that decides to hit this work. Each fault decides only once
   * for each piece of work.
   */
  #choose(kind: AimedFault, wait: AwaitedWork): Armed | undefined {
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

  #crash(armed: Armed, wait: AwaitedWork): void {
    const { world, count } = this.#stage;
    const { random, crashes } = armed;
    const { box } = wait.runner;
    if (!crashes.victims.has(box)) return;
    const kill = () => {
      const isPending = (each: AwaitedWork) =>
        keyOf(each) === keyOf(wait) && each.runner.box === box;
      if (!this.#mayCrash(wait) || !this.#waits().some(isPending) || !this.#armed.delete(armed)) {
        return;
      }
      this.#remark(wait, `its box is killed while ${describeWait(wait)} is pending`);
      count(`fault.busyCrash.${wait.kind}`);
      this.#preferOthers("busyCrash", wait);
      crashes.kill(box);
      if (this.#healedAt === Infinity) return;
      count("fault.busyCrash.late");
      this.#hasJustCrashed = true;
      world.at(world.now, () => this.#hasJustCrashed = false);
    };
    // Crash at once during a question, since it may be answered within a millisecond.
    const delayUs = wait.kind === "question" ? 0 : randomInteger(random, 0, 5000);
    // Wait for the commit. An earlier crash would undo the whole step, and leave no work pending.
    const trySchedule = () => {
      const runner = this.#pending.runners().find(({ name }) => name === wait.runner.name);
      if (runner?.box === box && !runner.isCommitted) return false;
      world.at((world.nowUs + delayUs) / 1000, kill);
      return true;
    };
    if (!trySchedule()) this.#waitingCrashes.push(trySchedule);
  }

  #onAttempt(attempt: SimulatedAttempt, hasFault: boolean): PrescribedOutcome | undefined {
    // Skip an attempt that already has a fault, since a run has few attempts, and the other faults
    // must get their share.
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

  #onMail(envelope: Envelope, release: () => void): boolean {
    const mayStrike = this.#running === undefined &&
      (this.#isArmed("slowReceiver") || this.#isArmed("questionRace"));
    if (!mayStrike && !this.#running?.holds) return false;
    const { type, message: inner } = envelope.message;
    const isWrapped = type === "ovid.mail" || type === "ovid.hand";
    const message = isWrapped ? inner as AnyMessage : envelope.message;
    const letter = this.#letterOf(envelope, message);
    if (letter === undefined) return false;
    const wait = mayStrike ? this.#questionOf(letter) : undefined;
    if (wait !== undefined) {
      this.#begin(this.#choose("slowReceiver", wait), wait, (delay) => delay.slowReceiver(letter));
      this.#raceQuestion(letter, message, wait);
    }
    return this.#running?.holds?.(letter, release) ?? false;
  }

  #onLocalMail(envelope: Envelope): void {
    if (this.#running !== undefined || !this.#isArmed("questionRace")) return;
    // Messages to and from a replicated agent are held where they cross the network.
    if ([envelope.from, envelope.to].some((id) => this.#wholeAgents?.isPart(id))) return;
    const letter = this.#letterOf(envelope, envelope.message);
    const wait = letter && this.#questionOf(letter);
    if (wait) this.#raceQuestion({ ...letter, isLocal: true }, envelope.message, wait);
  }

  /** @param message The envelope's message, unwrapped. */
  #letterOf(envelope: Envelope, message: AnyMessage): Letter | undefined {
    const own = this.#questionTypes.has(message.type) &&
      this.#wholeAgents?.ownMail(envelope, "crossings");
    if (!own) return undefined;
    const id = String(requestTagOf(message)?.[0] ?? answeredNumberOf(message));
    return { from: own.from, to: own.to, type: message.type, id };
  }

  /** The open question that a letter carries; undefined for an answer, or a client's request. */
  #questionOf({ from, id, type }: Letter): AwaitedWork | undefined {
    return this.#waits((agent) => agent === from && this.#options.asks.has(agent))
      .find((each) => each.kind === "question" && each.id === id && each.name === type);
  }

  /** May begin `questionRace`, with an alarm that is due before the question times out. */
  #raceQuestion(letter: Letter, message: AnyMessage, question: AwaitedWork): void {
    if (this.#running !== undefined || !this.#isArmed("questionRace")) return;
    const isOfReceiver = ({ runner: { agent, definition: { keyedBy } }, entity }: AwaitedWork) =>
      agent === letter.to && (keyedBy === undefined || entity === entityKeyOf(message[keyedBy]));
    const isOfAsker = ({ runner, entity }: AwaitedWork) =>
      runner.name === question.runner.name && entity === question.entity;
    const alarms = this.#waits().filter((each) =>
      each.kind === "alarm" && each.inMs > 0 && each.inMs < question.inMs &&
      (isOfReceiver(each) || isOfAsker(each))
    );
    const armed = alarms.length > 0 ? this.#choose("questionRace", question) : undefined;
    const alarm = armed && pick(armed.random, alarms);
    if (alarm === undefined) return;
    this.#preferOthers("questionRace", question);
    this.#begin(armed, question, (delay) => delay.questionRace(letter, alarm));
  }

  /** Makes the other armed faults of a kind prefer other work than this, which one has hit. */
  #preferOthers(fault: AimedFault, wait: AwaitedWork): void {
    for (const { kind, declined } of this.#armed) {
      if (kind === fault) declined.add(keyOf(wait)).add(categoryOf(wait));
    }
  }

  #begin(
    armed: Armed | undefined,
    wait: AwaitedWork,
    scriptOf: (delay: WorkDelay) => FaultScript,
  ): void {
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
