// Runs a scenario once: injects the faults, heals the grid, waits for the remaining answers, and
// gives a verdict.

import { standingByNotes } from "../../agents/new_group.ts";
import { drainMsMax } from "../../core/host/drain.ts";
import { stopMsMax } from "../../core/contract/agent.ts";
import { activityFaults } from "../../core/config/fault_kinds.ts";
import type { Json } from "../../core/data/data.ts";
import { fieldsOf } from "../../core/data/record.ts";
import type { Note } from "../../core/messages/envelope.ts";
import { messageOf, OvidError } from "../../core/error.ts";
import { outsideHandlers } from "../../core/in_handlers.ts";
import { agentId } from "../../core/id.ts";
import { deriveSeed, type Random, randomInteger, seededRandom } from "../../core/random.ts";
import { rollOut } from "../faults/rollout.ts";
import { AmbientError } from "../world/ambient.ts";
import { causesOf } from "../report/causes.ts";
import { lastLines, storyLine } from "../report/event_lines.ts";
import { describeWrongAnswer, findWrongAnswer, type Mismatch } from "../checker/expected.ts";
import { type Call, History } from "../checker/history.ts";
import { aimCrashes, isAimed } from "../faults/aimed.ts";
import { ColdStart } from "../faults/cold_start.ts";
import { drawCore, Injector } from "../faults/injector.ts";
import {
  type Changes,
  exposureOf,
  livenessMsDefault,
  makePlan,
  programOf,
  type RunPlan,
} from "./plan.ts";
import {
  type CheckLimits,
  checkLinearizable,
  shownOthers,
  verdictLines,
} from "../checker/linearizable.ts";
import type { Model } from "../checker/model.ts";
import {
  describeLeftOut,
  describeStandingBy,
  explainWait,
  timeoutFor,
  unansweredIn,
  unlessLivelocked,
} from "./liveness.ts";
import { faultEventsMax } from "./protocol.ts";
import type { ChangePlay, Exposure, Play, Scenario } from "./scenario.ts";
import { describeThrown, placeOfThrow } from "../world/thrown.ts";
import { startDate } from "../world/start_date.ts";
import type { Observer } from "../world/transcript.ts";
import { lacksUpgrade } from "../../core/schema/updates/upgrade_errors.ts";
import { sameVersionAdvice } from "../world/upgrade.ts";
import { type RunUntilOptions, World } from "../world/world.ts";
import type { Mail, WorldEvent } from "../world/event.ts";
import { StepChecks } from "../checks/purity/step_checks.ts";
import { failRun, type FailureCause, RunFailure, timedOut } from "../world/failure.ts";

/**
 * How a run ended. `safety`: something that must never happen did. `liveness`: something that must
 * happen did not. `determinism`: a second run differed, or the run depends on more than its seed.
 * `unknown`: its history is too hard to judge.
 */
export type RunVerdict = "fine" | RunFailure["verdict"];

/** Limits for the linearizability check, which keep it well below a second for each run. */
const checkLimits: CheckLimits = {
  stepsMax: 5_000_000,
  configurationsMax: 200_000,
  shrinkStepsMax: 5_000_000,
};

/** The result of a run, as JSON. */
export interface Result {
  readonly scenario: string;
  readonly seed: string;
  /**
   * The value for `--script` that repeats the run. It is set only if a guided search has added
   * faults to the seed.
   */
  readonly script?: string;
  readonly verdict: RunVerdict;
  readonly events: number;
  readonly virtualMs: number;
  /** The wall-clock times at which the run began and ended, if the scenario has a `date`. */
  readonly dates?: readonly [began: number, ended: number];
  /** Hash of all events: equal runs have equal hashes. */
  readonly hash: string;
  /**
   * How often each mark was counted: `note.<name>`, `fault.<kind>`, `mail.<fate>.<type>`, and those
   * of the scenario.
   */
  readonly counters: { readonly [mark: string]: number };
  /** What was wrong, in a line or a few; undefined if the run was fine. */
  readonly failure?: string;
  /** The failure as data; undefined if the run was fine, or if two runs differ. */
  readonly finding?: FailureCause | undefined;
  /**
   * What should have happened, in words that complete "expected", such as `total to be at least 6`.
   * It is set for a wrong answer, a broken invariant, and anything that never finished.
   */
  readonly expected?: string;
  /** What happened instead, such as `4`. */
  readonly seen?: string;
  /** The call that got a wrong answer, or none. */
  readonly call?: Call;
  /**
   * The final states of the grid's agents and entities, shortened. They are set for a broken
   * invariant, and for a failure of liveness.
   */
  readonly states?: { readonly [name: string]: Json };
  readonly storyTitle?: string;
  /** The events that led to a failure: the last ones, or those behind contradictory answers. */
  readonly story?: readonly string[];
}

/**
 * How many events are kept for each line of a story, since one line may stand for changes of many
 * links.
 */
const eventsPerLine = 8;

/** The most messages in flight that a failure shows. It shows the latest. */
const flyingMax = 10;

/** How far a run has come. */
export type RunProgress = Pick<Result, "seed" | "events" | "virtualMs"> & {
  readonly skippedMs: number;
};

const eventsPerProgress = 256;

export interface SeedRunOptions {
  readonly changes?: Changes;
  readonly observer?: Observer;
  /**
   * Called every few hundred events, outside of handlers, so that it may read the real clock.
   *
   * @internal
   */
  readonly progress?: ((progress: RunProgress) => void) | undefined;
  /** Called with the world before anything happens. */
  readonly world?: (world: World) => void;
  /**
   * Called at the end of the run with its history, the calls that contradict each other, and the
   * other calls that the failure names.
   */
  readonly history?: (
    calls: readonly Call[],
    clash: readonly Call[],
    others: readonly Call[],
  ) => void;
  /**
   * Called for each message that was in flight when the run failed, and so may have come too late.
   */
  readonly flying?: (mail: Mail) => void;
  /**
   * Called with the events that led to contradictory answers, if the run has more than `storyLines`
   * events.
   */
  readonly story?: (events: readonly WorldEvent[]) => void;
  /** How many events the story of a failure has; default 40. */
  readonly storyLines?: number;
  /**
   * Whether to skip shrinking a history that is not linearizable. That is faster if only the number
   * of failures matters.
   */
  readonly brief?: boolean;
  /**
   * Abandons the run once it has more events than this. Its verdict is then `unknown`, and it has
   * no story.
   */
  readonly eventsMax?: number;
}

/**
 * Thrown when a run exceeds `eventsMax`. It is created once, since a search throws it thousands of
 * times.
 */
const tooLong = new RunFailure("unknown", { kind: "tooLong", text: "The run has too many events" });

/**
 * How often a time limit is renewed for work that `perSecond` slows down. Such work may also be
 * endless.
 */
const renewalsMax = 100;

/** A run ends only after no journal has grown for this long. */
const quietMs = 1000;

const verdicts: ReadonlyMap<string, RunFailure["verdict"]> = new Map([
  ["sim.determinism", "determinism"],
  ["sim.liveness", "liveness"],
  ["sim.unknown", "unknown"],
]);

/**
 * Runs a scenario once. The same scenario, seed and changes give the same result, on every machine.
 */
export function runScenario(
  scenario: Scenario,
  seed: bigint,
  options: SeedRunOptions = {},
): Result {
  const plan = makePlan(scenario, seed, options.changes);
  const schedule = plan.schedule.filter(({ act }) => act.kind !== "wrongClock");
  if (scenario.wrongClocks !== "host" || schedule.length === plan.schedule.length) {
    return runPlan(scenario, plan, options);
  }
  // A correct agent may rely on the wall clock, so a failure under `wrongClock` counts only if it
  // is the host's. A first run finds that out, without the caller's callbacks.
  const { progress, ...others } = options;
  const trial = { brief: true, eventsMax: options.eventsMax ?? Infinity, progress };
  const tried = runPlan(scenario, plan, trial);
  const isWatched = Object.values(others).some((each) => typeof each === "function");
  if (tried.failure === undefined && !isWatched) return tried;
  if (tried.finding?.kind === "tooLong") return tried;
  const keepsFault = tried.finding === undefined || tried.finding.kind === "host";
  const result = runPlan(scenario, keepsFault ? plan : { ...plan, schedule }, options);
  if (tried.failure === undefined || result.failure !== undefined) return result;
  // The failure vanished without `wrongClock`. If it does not repeat with that fault either, its
  // cause is something else, such as a module variable, so report it.
  return runPlan(scenario, plan, trial).failure === tried.failure ? result : tried;
}

function runPlan(scenario: Scenario, plan: RunPlan, options: SeedRunOptions): Result {
  const run = new Run(scenario, plan, options);
  if (options.observer !== undefined) run.world.observe(options.observer);
  const { eventsMax = Infinity } = options;
  if (eventsMax !== Infinity) {
    run.world.observe(() => {
      if (run.world.transcript.events > eventsMax) throw tooLong;
    });
  }
  const { progress } = options;
  if (progress !== undefined) {
    let seen = 0;
    run.world.observe(() => {
      if (++seen % eventsPerProgress !== 0) return;
      const { transcript: { events }, now: virtualMs, skippedMs } = run.world;
      outsideHandlers(() => progress({ seed: String(plan.seed), events, virtualMs, skippedMs }));
    });
  }
  options.world?.(run.world);
  const result = run.result();
  for (const mail of run.flying) options.flying?.(mail);
  const { clash, others } = run;
  options.history?.(run.calls, clash, others);
  if (clash.length === 0 || options.brief || result.events <= run.storyLines) return result;
  const story = explainClash(clash, others, new Run(scenario, plan, { ...options, brief: true }));
  if (story.length === 0) return result;
  options.story?.(story);
  return { ...result, storyTitle: clashTitle, story: story.map(storyLine) };
}

const clashTitle = "How these answers came about";

/** Runs a seed again, and collects the events that led to contradictory answers. */
function explainClash(clash: readonly Call[], others: readonly Call[], run: Run): WorldEvent[] {
  const events: WorldEvent[] = [];
  run.world.observe((event) => events.push(event));
  run.result();
  const boxOf = (agent: string) => run.world.grid.agents.get(agentId(agent))?.box;
  return causesOf(clash, others, events, boxOf);
}

class Run {
  readonly world: World;
  readonly history = new History();
  readonly storyLines: number;
  /**
   * The calls of the history, and those whose answers contradict each other. Both are set when the
   * history is checked.
   */
  calls: readonly Call[] = [];
  clash: readonly Call[] = [];
  /** The other calls that the failure names. */
  others: readonly Call[] = [];
  /**
   * The messages in flight when the run failed; empty if it failed only in the final check of its
   * history.
   */
  flying: readonly Mail[] = [];
  readonly #scenario: Scenario;
  readonly #plan: RunPlan;
  readonly #random: Random;
  readonly #counters = new Map<string, number>();
  /** The replicas that have at some time waited to be admitted to their group. */
  readonly #standingBy = new Set<string>();
  readonly #isBrief: boolean;
  readonly #steps = new StepChecks();
  #play: Play | undefined;
  /** The boxes that the end of the faults has not healed. */
  #leftOut: readonly string[] = [];
  /** Returns what was expected and what was seen, for a failure in the current phase of the run. */
  #mismatch: () => Pick<Result, keyof Mismatch | "call"> | undefined = () => undefined;
  /** The upgrades of boxes. Every story shows them, however long ago they were. */
  readonly #upgrades: WorldEvent[] = [];

  constructor(
    scenario: Scenario,
    plan: RunPlan,
    { storyLines = 40, brief = false }: SeedRunOptions,
  ) {
    this.#scenario = scenario;
    this.#plan = plan;
    this.storyLines = storyLines;
    this.#isBrief = brief;
    const { seed, sizes, profile: { network, disk } } = plan;
    this.#random = seededRandom(deriveSeed(seed, "run"));
    this.world = new World({
      // A real group waits a second for a silent leader whose link is open. Most faults are shorter
      // than that, so two thirds of the seeds skip the wait, as if their faults were longer.
      waitsOnOpenLinks: deriveSeed(seed, "open links") % 3n === 0n,
      ...programOf(scenario, sizes),
      ...scenario.laterGrid === undefined ? {} : { laterGrid: scenario.laterGrid(sizes) },
      ...scenario.old === undefined ? {} : { old: scenario.old(sizes) },
      ...scenario.stages && { stages: scenario.stages(sizes) },
      ...scenario.standIns && { standIns: scenario.standIns },
      ...scenario.date && { startedAt: startDate(scenario.date, seed) },
      seed,
      network,
      disk: scenario.storeRules === undefined ? disk : { ...disk, storeRules: scenario.storeRules },
      allowFaults: scenario.allowFaults ?? false,
      sendBeforeSync: scenario.sendBeforeSync ?? false,
      ...scenario.stackOf === undefined ? {} : { stackOf: scenario.stackOf },
      monitor: this.#steps.monitor,
      transcriptLines: eventsPerLine * storyLines,
    });
    this.world.activities.faults = plan.profile.activities ?? {};
    this.world.activities.callbacks.faults = plan.profile.faults;
    this.world.observe((event) => this.#countEvent(event));
  }

  result(): Result {
    let verdict: RunVerdict = "fine";
    let failure: string | undefined;
    let finding: FailureCause | undefined;
    try {
      this.#perform();
    } catch (error) {
      ({ verdict, finding, summary: failure } = asFailure(error));
      if (lacksUpgrade(error)) failure += `\n${upgradeAdvice}`;
      if (verdict === "liveness") {
        failure += describeLeftOut(this.world, this.#leftOut) +
          describeStandingBy(this.world, this.#standingBy);
      }
      if (verdict === "safety" && this.calls.length === 0) {
        this.flying = this.world.flying().slice(-flyingMax);
      }
    }
    const { world } = this;
    if (this.calls.length === 0) this.calls = this.history.calls();
    this.#countDiskAndNetworkFaults();
    const story = () => {
      if (finding?.kind === "tooLong") return [];
      const events = world.transcript.latest(eventsPerLine * this.storyLines);
      const last = lastLines(events, this.storyLines);
      const earlier = this.#upgrades.map(storyLine).filter((line) => !last.includes(line));
      return [...earlier, ...last, ...this.flying.map(storyLine)];
    };
    return {
      scenario: this.#scenario.name,
      seed: String(this.#plan.seed),
      verdict,
      events: world.transcript.events,
      virtualMs: world.now,
      ...this.#scenario.date && { dates: [world.startedAt, world.wallNow] },
      hash: world.transcript.hash,
      counters: Object.fromEntries([...this.#counters].sort(([a], [b]) => a < b ? -1 : 1)),
      ...failure !== undefined && { failure, finding, ...this.#details(verdict), story: story() },
    };
  }

  #details(verdict: RunVerdict): Partial<Result> {
    if (this.#isBrief || (verdict !== "safety" && verdict !== "liveness")) return {};
    if (this.clash.length > 0) return { ...this.#mismatch() };
    const mismatch = verdict === "liveness" ? this.#mismatch() : this.#play?.broken?.()?.mismatch;
    const states = mismatch && this.#play?.states?.(mismatch.seen ?? "");
    return { ...mismatch, ...states && { states } };
  }

  #perform(): void {
    const { world } = this;
    const { sizes, schedule, upgrades, safetyMs, churn, endsWithChurn } = this.#plan;
    const { boxes } = world.grid;
    const exposure = exposureOf(this.#scenario, sizes, boxes);
    this.#setClocks();
    let random = seededRandom(deriveSeed(this.#plan.seed, "play"));
    const { fork } = this.#plan;
    if (fork !== undefined) {
      world.at(fork.atUs / 1000, () => {
        world.reseedNetwork(fork.seed);
        random = seededRandom(deriveSeed(fork.seed, "play"));
      });
    }
    let unjudged: string | undefined;
    const play = this.#play = this.#scenario.play({
      world,
      sizes,
      safetyMs,
      hasChurn: churn !== undefined,
      timeScale: this.#plan.timeScale,
      hasRaces: this.#plan.hasRaces,
      random: () => random(),
      history: this.history,
      count: this.#count,
      violated: (text) => failRun({ kind: "other", text }),
      unjudged: (what) => void (unjudged ??= what),
      observeSteps: (observer) => void this.#steps.observers.push(observer),
    });
    const injector = new Injector(world, exposure, this.#count, play);
    injector.plan(schedule.filter((step) => !isAimed(step)), churn);
    const { change } = play;
    const endCrashes = change && aimCrashes(world, schedule, this.#count, change.momentsOf);
    rollOut(world, upgrades, this.#count);
    world.start();
    const isUpgraded = () => upgrades.length === 0 || world.oldBoxes.length === 0;
    const isChanged = () => isUpgraded() && (change?.isOver() ?? true);
    const { timeScale } = this.#plan;
    // Cut a lengthened fault phase short if it has too many events. Faults may cause far more than
    // the probe of the protocol has seen.
    const isTooLong = () =>
      timeScale > 1 && world.transcript.events > faultEventsMax &&
      world.now >= safetyMs / timeScale;
    const areFaultsOver = () =>
      world.now >= safetyMs || (endsWithChurn && injector.isChurnOver) || isTooLong();
    world.runUntil(() => (play.done() && isChanged()) || areFaultsOver(), { withinMs: safetyMs });
    // An upgrade must reach every box, so its rehearsal heals all boxes.
    const core = change?.core ??
      (this.#plan.isCalm || upgrades.length > 0
        ? boxes
        : play.core?.(this.#random) ?? drawCore(this.#random, boxes, exposure.quorum));
    this.#leftOut = boxes.filter((box) => !core.includes(box));
    if (change !== undefined) {
      injector.heal(core);
      this.#awaitChange(play, change);
      endCrashes?.();
      play.healed?.(core);
    } else if (upgrades.length > 0) {
      // Finish the upgrade before the clients learn that the faults are over, so that each gets an
      // answer from the new code.
      injector.heal(core);
      world.runUntil(() => (play.done(), isUpgraded()), {
        withinMs: safetyMs + upgrades.length * (drainMsMax + 2 * stopMsMax),
        what: "all boxes to be upgraded",
      });
      play.healed?.(core);
    } else {
      play.healed?.(core);
      injector.heal(core);
    }
    if (!this.#plan.isCalm) this.#cutLink(play);
    if (change === undefined && upgrades.length === 0) play.rounds?.allow();
    do this.#awaitAnswers(play); while (play.rounds?.beginNext());
    play.aiming?.disarm();
    if (upgrades.length === 0) this.#startCold(play, exposure, core, injector);
    if (this.#scenario.writesByItself !== true) this.#awaitQuiet(core);
    play.conclude?.();
    if (play.model !== undefined) this.#checkHistory(play.model);
    this.#steps.conclude();
    if (unjudged !== undefined) throw new OvidError("sim.unknown", unjudged);
  }

  /**
   * Like `World.runUntil`, but the time limit starts again after a fault that delays pending work.
   * It also starts again if rate-limited work still advances after half the time.
   */
  #await(
    play: Play,
    reached: () => boolean,
    options: RunUntilOptions & { withinMs: number },
  ): void {
    const isStriking = () => play.aiming?.isStriking === true;
    for (let renewals = 0;;) {
      while (isStriking() && this.world.step()) play.done();
      const halfAt = this.world.now + options.withinMs / 2;
      const isRenewed = () => renewals < renewalsMax && (play.pacedAt?.() ?? 0) > halfAt;
      this.world.runUntil(() => isStriking() || isRenewed() || reached(), options);
      if (isRenewed()) renewals++;
      else if (!isStriking()) return;
    }
  }

  #awaitChange(play: Play, change: ChangePlay): void {
    const withinMs = Math.max(livenessMsDefault, this.#plan.livenessMs);
    this.world.runUntil(() => (play.done(), change.isOver()), {
      withinMs,
      explain: () => timedOut(withinMs, "the change to finish", change.waitsFor()),
    });
  }

  /**
   * In half of the runs, cuts one link for good, between two boxes that the play says can do
   * without it.
   */
  #cutLink(play: Play): void {
    const random = seededRandom(deriveSeed(this.#plan.seed, "broken link"));
    const boxes = random() < 0.5 ? play.bridged?.() ?? [] : [];
    if (boxes.length < 3) return;
    const first = randomInteger(random, 0, boxes.length - 1);
    const a = boxes[first];
    const b = boxes[(first + randomInteger(random, 1, boxes.length - 1)) % boxes.length];
    if (a === undefined || b === undefined) return;
    this.world.cut(a, b);
    this.#count("broken link");
  }

  /**
   * Injects the fault `coldStart`. It comes last, when the logs are longest and no other fault can
   * cause an election.
   */
  #startCold(play: Play, exposure: Exposure, core: readonly string[], injector: Injector): void {
    const { groups, victims = core } = exposure;
    if (groups === undefined || !this.#plan.profile.faults.includes("coldStart")) return;
    if (!groups.boxes.every((box) => victims.includes(box))) return;
    // Heal the link that `#cutLink` may have cut.
    injector.heal(core);
    const start = new ColdStart(this.world, groups, core, this.#count);
    for (const box of core) play.call?.(box);
    this.world.runUntil(() => play.done() && start.isOver, {
      withinMs: this.#plan.livenessMs,
      what: "all groups to serve again after their boxes restarted at once",
    });
    start.end();
    this.#awaitAnswers(play);
  }

  #checkHistory(model: Model<unknown>): void {
    this.calls = this.history.calls();
    const limits = this.#isBrief ? { ...checkLimits, shrinkStepsMax: 0 } : checkLimits;
    const verdict = checkLinearizable(this.calls, model, limits);
    if (verdict.kind === "linearizable") return;
    if (verdict.kind === "not linearizable") this.clash = verdict.clash;
    this.others = shownOthers(verdict);
    const outcome = verdict.kind === "unknown" ? "unknown" : "safety";
    const lines = verdictLines(verdict);
    const wrong = this.#isBrief ? undefined : findWrongAnswer(this.calls, model, this.clash);
    this.#mismatch = () =>
      wrong && { expected: wrong.expected, seen: wrong.seen, call: wrong.call };
    if (wrong !== undefined) lines.splice(1, 0, describeWrongAnswer(wrong));
    throw new RunFailure(outcome, { kind: "history", text: lines.join("\n") });
  }

  #awaitAnswers(play: Play): void {
    const { livenessMs: withinMs } = this.#plan;
    const inTime = `within ${withinMs / 1000} s of the last fault`;
    this.#mismatch = () => ({
      expected: `an answer to each call ${inTime}`,
      ...unansweredIn(this.history.calls()) ?? { seen: play.waitsFor?.() ?? "none" },
    });
    const { endsWithChurn, sizes } = this.#plan;
    const isAfterChurn = endsWithChurn && this.#scenario.exposure?.(sizes).quorum !== undefined;
    const isDone = unlessLivelocked(this.world, play, isAfterChurn ? "afterChurn" : "otherwise");
    this.#await(play, isDone, {
      withinMs,
      explain: () => timeoutFor(play, withinMs, "all answers"),
    });
    if (play.committed() === 0 && !play.mayLackAnswers) {
      throw new RunFailure("liveness", { kind: "history", text: "Nothing was ever answered" });
    }
    this.#mismatch = () => {
      const seen = play.pending?.();
      if (seen === undefined) return play.broken?.()?.mismatch;
      return { expected: `all pending work to end ${inTime}`, seen };
    };
    const since = this.world.now;
    const explain = () => explainWait(play, Math.min(withinMs, Math.round(this.world.now - since)));
    const isOver = () => play.rounds?.isDue || (play.converged?.() ?? true);
    this.#await(play, () => isOver() || play.hasGivenUp?.() === true, { withinMs, explain });
    if (play.hasGivenUp?.()) this.world.runUntil(isOver, { withinMs: 0, explain });
    this.#mismatch = () => undefined;
  }

  /**
   * Waits until the journals stop growing, as they should once all is answered and healed. An agent
   * that keeps writing is repeating a request for ever, at the expense of all others.
   */
  #awaitQuiet(core: readonly string[]): void {
    const { world } = this;
    const withinMs = this.#plan.livenessMs + quietMs;
    let writtenAt = world.now;
    let writer = "";
    world.observe((event) => {
      if (event.kind !== "append" || !core.includes(event.box)) return;
      writtenAt = world.now;
      writer = event.append.agent;
    });
    world.runUntil(() => world.now >= writtenAt + quietMs, {
      withinMs,
      explain() {
        const why = `${writer} keeps writing, though it gets no requests`;
        return timedOut(withinMs, "the journals to stop growing", why);
      },
    });
  }

  #setClocks(): void {
    const { driftPpm } = this.#plan.profile;
    if (driftPpm === 0) return;
    for (const box of this.world.grid.boxes) {
      this.world.driftClock(box, randomInteger(this.#random, -driftPpm, driftPpm));
    }
  }

  readonly #count = (mark: string, by = 1): void => {
    this.#counters.set(mark, (this.#counters.get(mark) ?? 0) + by);
  };

  #countEvent(event: WorldEvent): void {
    if (event.kind === "note") this.#countNote(event.note);
    else if (event.kind === "mail" && event.fate !== "delivered") {
      const { type, message } = event.envelope.message;
      this.#count(`mail.${event.fate}.${type}`);
      // The parts of a replicated agent wrap the user's message in one of Ovid's, so count the
      // inner type too.
      const inner = fieldsOf(message).type;
      if (type.startsWith("ovid.") && typeof inner === "string") {
        this.#count(`mail.${event.fate}.${inner}`);
      }
    } else if (event.kind === "start") this.#count("start");
    else if (event.kind === "snapshot") this.#count("compaction");
    else if (event.kind === "upgrade") this.#upgrades.push(event);
  }

  #countNote({ event, agent, detail }: Note): void {
    const isFault = activityFaults.some((kind) => event === `fault.${kind}`);
    this.#count(isFault ? event : `note.${event}`);
    if (event === "replicas.differ") failRun(replicasDiffer(agent, detail, this.#plan));
    if (agent !== undefined && standingByNotes.includes(event)) this.#standingBy.add(agent);
  }

  #countDiskAndNetworkFaults(): void {
    const { duplicated, reordered } = this.world.mail;
    if (duplicated > 0) this.#count("fault.duplicate", duplicated);
    if (reordered > 0) this.#count("fault.reorder", reordered);
    for (const box of this.world.grid.boxes) {
      const { droppedBytes, tornTails } = this.world.disk(box);
      if (droppedBytes > 0) this.#count("fault.unsyncedBytes", droppedBytes);
      if (tornTails > 0) this.#count("fault.tornTail", tornTails);
    }
  }
}

const upgradeAdvice = "The new code raises `version`, so it needs a step in `upgrade`, " +
  "which converts the old state";

/** The failure for the note `replicas.differ`. */
function replicasDiffer(
  agent: string | undefined,
  detail: unknown,
  { upgrades }: RunPlan,
): FailureCause {
  const cause = upgrades.length === 0
    ? "`apply` must depend on nothing but the state and the record"
    : sameVersionAdvice;
  const { from, position } = fieldsOf(detail);
  const found =
    `${agent} and ${from} have different states after the same ${position} entries of their log`;
  return { kind: "replicas", text: `Replicas differ: ${found}\n${cause}` };
}

function asFailure(error: unknown): RunFailure {
  if (error instanceof RunFailure) return error;
  if (error instanceof OvidError || !(error instanceof Error)) {
    const verdict = verdicts.get(String(fieldsOf(error).code)) ?? "safety";
    return new RunFailure(verdict, { kind: "other", text: messageOf(error) });
  }
  const isAmbient = error instanceof AmbientError;
  const text = isAmbient ? describeThrown(error) : `${error.name}: ${describeThrown(error)}`;
  const place = placeOfThrow(error);
  return new RunFailure(isAmbient ? "determinism" : "safety", { kind: "other", text, place });
}
