// The device "activity" of a simulated world: stand-ins run the attempts that hosts start.
// Stand-ins are outside the boxes, so an attempt that has begun may act after it was cancelled, or
// after its box has crashed.
//
// A stand-in is synchronous, so it cannot wait for the committed state. The first attempt of an
// activity that reads the state is therefore aborted and run again, and all later attempts fetch
// the state from their host before they act.

import type { Code } from "../upgrade.ts";
import type {
  ActivityEvent,
  ActivityOutput,
  ActivityReply,
  ActivityStart,
  OverdueAttempt,
} from "../../../core/contract/activity.ts";
import type { AnyMessage } from "../../../core/contract/agent.ts";
import { timeoutOf } from "../../../core/activities/attempt_outcome.ts";
import { type Emitter, markEmitted } from "../../../core/activities/emitted.ts";
import type { ActivityFault } from "../../../core/config/fault_kinds.ts";
import type { Json } from "../../../core/data/data.ts";
import type { AgentDefinition } from "../../../core/definitions/define.ts";
import { type Grid, ownNameOf } from "../../../core/grid/grid.ts";
import type { Host } from "../../../core/host/host.ts";
import type { AgentId, BoxId } from "../../../core/id.ts";
import { roleOf, wholeType } from "../../../core/grid/parts.ts";
import { deriveSeed, type Random, seededRandom } from "../../../core/random.ts";
import { type Delay, drawDelay } from "../chance.ts";
import {
  failed,
  playAttempt,
  type StandIn,
  type StandIns,
  statesOf,
  unplayed,
} from "./stand_in.ts";
import { Callbacks } from "./callbacks.ts";
import type { HttpWorld } from "./http.ts";
import { endedIn } from "../event.ts";
import type { Transcript } from "../transcript.ts";

/** For each fault of activities, the share of attempts that have it; default 0. */
export type ActivityFaults = { readonly [K in ActivityFault]?: number };

/** The usual delay of a request to the external system, and of its answer. */
const usual: Delay = { minUs: 200, maxUs: 5_000 };
const late: Delay = { minUs: 10_000, maxUs: 3_000_000, heavyTail: true };

/** The share of late attempts that hang until their host has abandoned them. */
const hangingShare = 0.25;

/** The share of `runTwice` faults in which the attempt is interrupted and started again. */
const interruptedShare = 0.5;

/** What attempts need of their world. */
export interface ActivityWorld extends HttpWorld {
  /** See `World.grid`. */
  readonly grid: Grid;
  /** See `World.seed`. */
  readonly seed: bigint;
  /** See `World.nowUs`. */
  readonly nowUs: number;
  /** See `World.wallNow`. */
  readonly wallNow: number;
  /** See `World.startedAt`. */
  readonly startedAt: number;
  /** See `World.transcript`. */
  readonly transcript: Transcript;
  /** See `World.hostOf`. @internal */
  hostOf?(agent: string): Pick<Host, "declaredBy"> | undefined;
}

/**
 * A prescribed outcome of an attempt, which replaces the randomly drawn faults.
 *
 * @internal
 */
export interface PrescribedOutcome {
  /** Whether the stand-in acts before the outcome below. */
  readonly acts: boolean;
  /** If set, the attempt fails with this error. */
  readonly error?: string;
  /** Whether `error` is final, so that the activity is not retried. */
  readonly isFinal?: boolean;
  /** If true, the attempt is interrupted, as when another attempt crashes its process. */
  readonly isInterrupted?: boolean;
  /**
   * If set, the attempt waits until `goOn` is called, acts unless it already has, and answers. Its
   * host may have abandoned it by then.
   */
  hold?(goOn: () => void, isAwaited: () => boolean): void;
}

/** @internal */
export interface SimulatedAttempt {
  readonly box: BoxId;
  readonly agent: AgentId;
  /** How often, before this attempt, its box had crashed or a grid change had ended its agent. */
  readonly life: number;
  readonly standIn: StandIn | undefined;
  readonly start: ActivityStart;
  /** The world's time of day when the box got the start command. The timeout counts from here. */
  readonly begunAt: number;
  readonly emitter: Emitter | undefined;
  /** The number of the attempt's call for the committed state, and the host's reply. */
  call?: number;
  reply?: ActivityReply;
  /** Whether the attempt read the state before it had a reply, and so must be run again. */
  isReplayed?: boolean;
}

/** The agents that a grid file names, with their definitions. */
export function ownAgentsOf(
  { agents }: Grid,
  definitions: ReadonlyMap<string, AgentDefinition>,
): Map<string, AgentDefinition> {
  return new Map([...agents.values()].flatMap((entry) => {
    const isOwn = (roleOf(entry.type) ?? "executor") === "executor";
    const definition = isOwn ? definitions.get(wholeType(entry.type)) : undefined;
    return definition === undefined ? [] : [[ownNameOf(entry), definition] as const];
  }));
}

/** The agents of several grids, in order. A name comes once for each grid that has it. */
export const ownAgentsOfAll = (
  programs: readonly Pick<Code, "grid" | "definitions">[],
): [string, AgentDefinition][] =>
  programs.flatMap(({ grid, definitions }) => [...ownAgentsOf(grid, definitions)]);

/** @throws {TypeError} if an agent has an activity that no stand-in plays. */
export function requireStandIns(
  agents: ReadonlyMap<string, AgentDefinition>,
  standIns: StandIns,
): void {
  for (const [agent, { activities }] of agents) {
    const missing = unplayed(standIns[agent], activities);
    if (missing.length === 0) continue;
    throw new TypeError(
      `Cannot simulate agent "${agent}": no stand-in plays ${missing.join(", ")}, ` +
        "expected one of defineStandIn under its name in standIns",
    );
  }
}

const interruptionOf = ({ start: { id, run } }: SimulatedAttempt): ActivityEvent => ({
  type: "interrupted",
  id,
  run,
});

/** Runs the attempts of all agents of a world. */
export class SimulatedActivities {
  /** The faults of the attempts that start from now on. */
  faults: ActivityFaults = {};
  /**
   * Called as each attempt begins, to prescribe its outcome. `hasFault` says whether a random fault
   * was drawn for it.
   *
   * @internal
   */
  troubleOf:
    | ((attempt: SimulatedAttempt, hasFault: boolean) => PrescribedOutcome | undefined)
    | undefined;
  /** The state of each stand-in, by its name. */
  readonly states: ReadonlyMap<string, unknown>;
  /** The callbacks that have not arrived yet. @internal */
  readonly callbacks: Callbacks;
  readonly #world: ActivityWorld;
  readonly #standIns: StandIns;
  readonly #random: Random;
  /** Draws which attempts are interrupted. */
  readonly #interrupts: Random;
  readonly #lives = new Map<string, number>();
  /** The hanging attempts, each with the function that resumes it once its host abandons it. */
  readonly #hanging = new Map<SimulatedAttempt, () => void>();
  /** The attempts that have neither ended nor been abandoned. */
  readonly #running = new Set<SimulatedAttempt>();
  /** For each box that is stopping: the only agents that may start attempts. */
  readonly #admitted = new Map<BoxId, readonly AgentId[]>();
  #underWay = 0;
  #calls = 0;
  /** The functions of stand-ins that have read the state. */
  readonly #readers = new Set<unknown>();

  /** Listens to a world, if there are any stand-ins. */
  constructor(world: ActivityWorld, standIns: StandIns) {
    this.#world = world;
    this.#standIns = standIns;
    this.callbacks = new Callbacks(world);
    this.states = statesOf(standIns);
    this.#random = seededRandom(deriveSeed(world.seed, "activities"));
    this.#interrupts = seededRandom(deriveSeed(world.seed, "interruptions"));
    if (this.states.size === 0) return;
    world.observe((event) => {
      if (event.kind === "crash") {
        this.#admitted.delete(event.box);
        this.#end(event.box);
      } else if (event.kind === "note") {
        for (const agent of endedIn(event)) this.#end(event.box, agent);
      } else if (event.kind === "output" && event.output.output.device === "activity") {
        this.#take(event.box, event.output.agent, event.output.output.output);
      }
    });
  }

  /** Whether an attempt or a callback is in progress. A hanging attempt does not count. */
  get isBusy(): boolean {
    return this.#underWay > 0 || this.callbacks.isBusy;
  }

  /** Until a box goes down, only these of its agents can start attempts. @internal */
  admitOnly(box: BoxId, agents: readonly AgentId[]): void {
    this.#admitted.set(box, agents);
  }

  /** Whether a box waits for the end of any attempt. @internal */
  hasAttemptsOn(box: BoxId): boolean {
    return [...this.#running].some((attempt) => attempt.box === box);
  }

  /**
   * Times an attempt that its host expects to be over, as a box does. The host's timer began before
   * the commit, so the attempt may have some time left.
   *
   * @internal
   */
  onOverdue(box: BoxId, agent: AgentId, overdue: OverdueAttempt): void {
    const { id, run, timeoutMs } = overdue;
    const life = this.#lifeOf({ box, agent });
    const isIt = (each: SimulatedAttempt) =>
      each.agent === agent && each.start.id === id && each.start.run === run;
    const { begunAt = -Infinity } = this.#running.values().find(isIt) ?? {};
    this.#afterMs(Math.max(0, begunAt + timeoutMs - this.#world.wallNow), () => {
      if (begunAt > -Infinity && !this.#running.values().some(isIt)) return;
      this.#release(isIt);
      this.#tell({ box, agent, life }, { id, run, ...timeoutOf(overdue) });
    });
  }

  #lifeOf({ box, agent }: Pick<SimulatedAttempt, "box" | "agent">): number {
    return (this.#lives.get(box) ?? 0) + (this.#lives.get(`${box} ${agent}`) ?? 0);
  }

  /** Abandons the attempts of a box, or of one agent on that box. */
  #end(box: BoxId, agent?: string): void {
    const key = agent === undefined ? box : `${box} ${agent}`;
    this.#lives.set(key, (this.#lives.get(key) ?? 0) + 1);
    this.#release((each) => each.box === box && each.agent === (agent ?? each.agent));
  }

  #take(box: BoxId, agent: AgentId, output: ActivityOutput): void {
    if (output.type === "reply") return this.#takeReply(output);
    if (output.type === "start") {
      const entry = this.#world.grid.agents.get(agent);
      const standIn = entry && this.#standIns[ownNameOf(entry)];
      const emitter = entry && this.#world.hostOf?.(agent)?.declaredBy(agent);
      const life = this.#lifeOf({ box, agent });
      const attempt = {
        box,
        emitter,
        agent,
        life,
        standIn,
        start: output,
        begunAt: this.#world.wallNow,
      };
      const { id, run, wantsStarted } = output;
      if (wantsStarted) this.#after(usual, () => this.#tell(attempt, { type: "started", id, run }));
      if (this.#admitted.get(box)?.includes(agent) ?? true) return this.#begin(attempt);
      return this.#after(usual, () => this.#answer(attempt, { type: "stopping", id, run }));
    }
    this.#release((each) =>
      each.agent === agent && (output.type === "cancelAll" || each.start.id === output.id)
    );
  }

  #release(isGivenUp: (attempt: SimulatedAttempt) => boolean): void {
    for (const attempt of this.#running) if (isGivenUp(attempt)) this.#running.delete(attempt);
    for (const [attempt, goOn] of this.#hanging) {
      if (!isGivenUp(attempt)) continue;
      this.#hanging.delete(attempt);
      this.#after(late, goOn);
    }
  }

  #takeReply(reply: ActivityReply): void {
    const attempt = this.#running.values().find(({ call }) => call === reply.number);
    if (attempt === undefined || attempt.reply !== undefined) return;
    attempt.reply = reply;
    this.#begin(attempt);
  }

  /**
   * Sends an attempt's events to its host, or asks for the state if there are no events. Returns
   * the number of the call.
   */
  #call(attempt: SimulatedAttempt, events: readonly AnyMessage[] = []): number {
    const { id, run } = attempt.start;
    const number = ++this.#calls;
    this.#tell(attempt, { type: "call", id, run, number, events, wantsState: events.length === 0 });
    return number;
  }

  #begin(attempt: SimulatedAttempt): void {
    this.#running.add(attempt);
    if (!attempt.reply && this.#readers.has(attempt.standIn?.activities[attempt.start.name])) {
      return this.#after(usual, () => attempt.call = this.#call(attempt));
    }
    const has = (kind: ActivityFault) => this.#random() < (this.faults[kind] ?? 0);
    const failsBefore = has("failBefore");
    const failsAfter = has("failAfter");
    const runsTwice = has("runTwice");
    const isLate = has("lateAnswer");
    const actsLate = isLate && this.#random() < 0.5;
    const trouble = this.troubleOf?.(attempt, failsBefore || failsAfter || runsTwice);
    if (trouble !== undefined) {
      return this.#after(usual, () => this.#applyTrouble(attempt, trouble));
    }
    const fail = (kind: ActivityFault, error: string) => {
      this.#note(attempt, `fault.${kind}`);
      return failed(attempt.start, error);
    };
    this.#travel(attempt, actsLate, () => {
      let end = failsBefore ? fail("failBefore", "it failed before it acted") : this.#act(attempt);
      if (failsAfter && !failsBefore) end = fail("failAfter", "it failed after it acted");
      const isInterrupted = runsTwice && !failsBefore && this.#interrupts() < interruptedShare;
      if (isInterrupted) {
        this.#note(attempt, "fault.runTwice");
        end = interruptionOf(attempt);
      }
      this.#travel(attempt, isLate && !actsLate, () => this.#answer(attempt, end));
      if (!runsTwice || failsBefore || isInterrupted) return;
      this.#after(this.#random() < 0.5 ? usual : late, () => {
        this.#note(attempt, "fault.runTwice");
        this.#act(attempt, { isHeard: false });
      });
    });
  }

  #applyTrouble(
    attempt: SimulatedAttempt,
    { acts, error, isFinal, isInterrupted, hold }: PrescribedOutcome,
  ): void {
    const end = acts ? this.#act(attempt) : undefined;
    const answer = (event: ActivityEvent) => this.#after(usual, () => this.#answer(attempt, event));
    if (error !== undefined) answer(failed(attempt.start, error, isFinal));
    if (isInterrupted) answer(interruptionOf(attempt));
    hold?.(() => answer(end ?? this.#act(attempt)), () => this.#running.has(attempt));
  }

  #travel(attempt: SimulatedAttempt, isLate: boolean, arrive: () => void): void {
    if (!isLate) return this.#after(usual, arrive);
    this.#after(usual, () => {
      this.#note(attempt, "fault.lateAnswer");
      const hangs = this.#random() < hangingShare && attempt.life === this.#lifeOf(attempt);
      if (hangs) this.#hanging.set(attempt, arrive);
      else this.#after(late, arrive);
    });
  }

  #after(delay: Delay, act: () => void): void {
    this.#afterMs(drawDelay(this.#random, delay) / 1000, act);
  }

  #afterMs(ms: number, act: () => void): void {
    this.#underWay++;
    this.#world.at((this.#world.nowUs + Math.round(ms * 1000)) / 1000, () => {
      this.#underWay--;
      act();
    });
  }

  #act(attempt: SimulatedAttempt, { isHeard = true } = {}): ActivityEvent {
    const { start, standIn } = attempt;
    // Only the old code of an upgrade can have an activity that the grid does not know.
    if (standIn?.activities[start.name] === undefined) return failed(start, "no stand-in plays it");
    this.#note(attempt, "activity.acts", { input: start.input ?? null });
    const events: AnyMessage[] = [];
    const begunAt = this.#world.nowUs;
    const end = playAttempt(standIn, this.states.get(standIn.name), start, this.#random, {
      agent: attempt.emitter,
      clock: this.#world,
      callBack: (callback) => {
        if (!attempt.isReplayed) {
          this.callbacks.add(callback, { from: standIn.name, cause: start.key });
        }
      },
      emit: (event) => events.push(markEmitted(event, start, { begunAt, index: events.length })),
      read: () => {
        this.#readers.add(standIn.activities[start.name]);
        attempt.isReplayed ||= isHeard && !attempt.reply;
        return attempt.reply ?? { error: "the simulator plays this attempt again" };
      },
    });
    if (isHeard && events.length > 0 && !attempt.isReplayed) this.#call(attempt, events);
    return end;
  }

  #answer(attempt: SimulatedAttempt, event: ActivityEvent): void {
    const isAwaited = this.#running.delete(attempt);
    if (!attempt.isReplayed) this.#tell(attempt, event);
    else if (isAwaited) this.#begin({ ...attempt, isReplayed: false });
  }

  #tell(attempt: Pick<SimulatedAttempt, "box" | "agent" | "life">, event: ActivityEvent): void {
    const { box, agent, life } = attempt;
    if (life !== this.#lifeOf(attempt) || this.#world.grid.agents.get(agent)?.box !== box) return;
    this.#world.tell(agent, { device: "activity", event });
  }

  #note(
    { box, agent, start }: SimulatedAttempt,
    event: string,
    more?: { readonly input: Json },
  ): void {
    const { name, id, attempt } = start;
    const note = { agent, event, detail: { name, id, attempt, ...more } };
    this.#world.transcript.record({ kind: "note", atUs: this.#world.nowUs, box, note });
  }
}
