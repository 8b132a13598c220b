// Measures one run of a scenario: its messages, how long its clients wait, and when it converges.

import { mapValues } from "../../core/data/record.ts";
import { assert } from "../../core/error.ts";
import { byAnswer, type Call } from "../checker/history.ts";
import { type Changes, exposureOf } from "../search/plan.ts";
import { runScenario, type RunVerdict, type SeedRunOptions } from "../search/run.ts";
import type { Play, Scenario, Stage } from "../search/scenario.ts";
import { MessageLog } from "./causes.ts";
import { divideTraffic, kindOf, type RunTraffic } from "./traffic.ts";

/** What one run has cost, as JSON. */
export interface RunSample extends RunTraffic {
  readonly seed: string;
  readonly verdict: RunVerdict;
  readonly failure: string | undefined;
  /** How long each answer took, by the kind of its operation. */
  readonly latenciesMs: { readonly [kind: string]: readonly number[] };
  readonly unanswered: number;
  /** For each answer, how long a client had waited while no client was answered. */
  readonly outagesMs: readonly number[];
  /** How long the run lasted after its start-up. */
  readonly idleMs: number;
  /**
   * From the last answer, or from the start of a run without answers, until each `eventually` held for good;
   * undefined without an `eventually`, or if one never held.
   */
  readonly convergenceMs: number | undefined;
}

/** How long a run goes on after its end, at most, for the messages that its last requests still cause. */
const settleMsMax = 10_000;

/**
 * A check of `eventually` reads every agent, so one after each event would cost the square of a
 * grid's size. Beyond this many boxes, checks are a hundredth of a millisecond apart for each box.
 */
const exactBoxesMax = 20;

/** Watches a run, from before its world starts. */
class Meter {
  readonly stage: Stage<string>;
  readonly log: MessageLog;
  /** Since when each `eventually` has held; undefined while one does not. */
  convergedUs: number | undefined;
  readonly #gapUs: number;
  #nextCheckUs = 0;
  #isCheckPlanned = false;

  constructor(stage: Stage<string>) {
    const { length } = stage.world.grid.boxes;
    this.stage = stage;
    this.log = new MessageLog(stage.world);
    this.#gapUs = length > exactBoxesMax ? 10 * length : 0;
  }

  /** Returns `play` with the measurements. A run calls `done` or `converged` after every event. */
  watching(play: Play): Play {
    const own: Partial<Play> = {
      done: () => this.#checking(play, play.done()),
      converged: () => this.#checking(play, play.converged?.() ?? true),
      conclude: () => {
        play.conclude?.();
        this.#check(play);
        this.#settle();
      },
    };
    // A user's play may be an object of a class, whose methods a spread would lose.
    return new Proxy(play, {
      get(_, name) {
        const value = Reflect.get(own, name) ?? Reflect.get(play, name);
        return typeof value === "function" ? value.bind(play) : value;
      },
    });
  }

  /** Checks now or soon whether the grid has converged, and returns `result`. */
  #checking(play: Play, result: boolean): boolean {
    const { world } = this.stage;
    if (play.holdsEventually === undefined || this.#isCheckPlanned) return result;
    if (world.nowUs >= this.#nextCheckUs) this.#check(play);
    else {
      this.#isCheckPlanned = true;
      world.at(this.#nextCheckUs / 1000, () => this.#isCheckPlanned = false);
    }
    return result;
  }

  #check({ holdsEventually }: Play): void {
    const { nowUs } = this.stage.world;
    this.convergedUs = holdsEventually?.() ? this.convergedUs ?? nowUs : undefined;
    this.#nextCheckUs = nowUs + this.#gapUs;
  }

  #settle(): void {
    const { world } = this.stage;
    const endMs = world.now + settleMsMax;
    world.runUntil(() => this.log.isSettled || world.now >= endMs, { withinMs: settleMsMax + 1 });
  }
}

/** Runs a scenario once, and measures it. */
export function sampleRun(
  scenario: Scenario,
  seed: bigint,
  { changes = {}, progress }: { changes?: Changes } & Pick<SeedRunOptions, "progress"> = {},
): RunSample {
  // A seed may run several times, and the last run counts.
  let meter: Meter | undefined;
  let calls: readonly Call[] = [];
  const measured: Scenario = {
    ...scenario,
    play: (stage) => (meter = new Meter(stage)).watching(scenario.play(stage)),
  };
  const { verdict, failure } = runScenario(measured, seed, {
    changes,
    progress,
    brief: true,
    history: (all) => calls = all,
  });
  assert(meter !== undefined, "every run has a play");
  const { stage: { world, sizes }, log, convergedUs } = meter;
  const { ownBoxes, victims } = exposureOf(scenario, sizes, world.grid.boxes);
  const answered = byAnswer(calls);
  const readyUs = answered[0]?.returnUs ?? convergedUs ?? -Infinity;
  const byKind = Object.groupBy(answered, ({ operation }) => kindOf(operation));
  return {
    seed: String(seed),
    verdict,
    failure,
    ...divideTraffic(log.messages, calls, { nodes: new Set(ownBoxes ?? victims), readyUs }),
    latenciesMs: mapValues(byKind, (own = []) => own.map(latencyMsOf)),
    unanswered: calls.length - answered.length,
    outagesMs: timesWithoutService(calls),
    idleMs: (world.nowUs - Math.max(0, readyUs)) / 1000,
    convergenceMs: convergedUs &&
      Math.max(0, convergedUs - (answered.at(-1)?.returnUs ?? 0)) / 1000,
  };
}

const latencyMsOf = ({ invokeUs, returnUs = NaN }: Call): number => (returnUs - invokeUs) / 1000;

/**
 * For each answer, the length of the outage before it: the time in which a client waited and no
 * client was answered.
 */
export function timesWithoutService(calls: readonly Call[]): number[] {
  const answered = calls.flatMap(({ invokeUs, returnUs }) =>
    returnUs === undefined ? [] : [{ invokeUs, returnUs }]
  ).sort((a, b) => b.returnUs - a.returnUs);
  const times: number[] = [];
  let askedUs = Infinity;
  for (const [index, { invokeUs, returnUs }] of answered.entries()) {
    // `askedUs` is the earliest start of any call that is answered now or later.
    askedUs = Math.min(askedUs, invokeUs);
    const before = answered[index + 1]?.returnUs ?? 0;
    times.push(Math.max(0, returnUs - Math.max(before, askedUs)) / 1000);
  }
  return times;
}
