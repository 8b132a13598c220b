// Why a history is not linearizable: a few calls whose answers contradict each other.
//
// Not every subset of such a history proves anything: without a write, a read of its value cannot
// be explained either. So only removals that make a history easier to explain are allowed. Then, if
// the rest has no explanation, the whole has none. These may be removed:
// - everything after some answer: the beginning of a linearizable history is linearizable;
// - a read-only operation: an explanation stays valid without it;
// - the answer of any other operation: the operation may then have happened at any time after its
//   invocation, or never. The report still lists it among the other calls;
// - only the result of such an answer: the operation then happened while the call was under way;
// - everything before some moment, if the rest may start from any state. In an explanation of the
//   whole history, all calls answered before that moment precede all calls invoked after it, and
//   leave some state, from which the later calls can be explained.

import { anyResult, byAnswer, type Call } from "./history.ts";
import { isInert, type Model } from "./model.ts";
import { preparePart } from "./part.ts";
import { explain } from "./explain.ts";
import type { CheckerBudget, SearchOutcome } from "./search.ts";

/**
 * What a contradiction relies on besides its own answers:
 * - "nothing": it holds from any state, and whenever the other calls happened;
 * - "initial state": it holds whenever the other calls happened;
 * - "times": it also needs each other call to have happened between its invocation and its answer.
 */
export type Premise = "nothing" | "initial state" | "times";

/** The few calls that show why a history is not linearizable. `Verdict` explains the fields. */
export interface Clash {
  readonly premise: Premise;
  readonly clash: readonly Call[];
  readonly others: readonly Call[];
  readonly isSmallest: boolean;
}

/**
 * If a contradiction has more answers than this, a shorter one is sought with a stronger premise.
 */
const clashLengthWanted = 3;

/**
 * Finds a short contradiction in a part of a history that the search could not explain, with the
 * weakest premise that gives one. Returns undefined only if the finding was "unknown", and stays
 * so.
 *
 * @param budget The search counts down its steps.
 * @param attemptStepsMax The most steps to spend on each premise.
 */
export function findClash<S>(
  calls: readonly Call[],
  model: Model<S>,
  { explained, answers }: SearchOutcome,
  budget: CheckerBudget,
  attemptStepsMax: number,
): Clash | undefined {
  let best: Clash | undefined;
  for (const premise of ["nothing", "initial state", "times"] as const) {
    const steps = Math.min(budget.steps, attemptStepsMax);
    const left = { ...budget, steps };
    const found = premise === "nothing"
      ? latestClash(calls, model, answers, left)
      : smallestClash(calls, model, answers, left, premise);
    budget.steps -= steps - Math.max(left.steps, 0);
    if (lengthOf(found) < lengthOf(best)) best = found;
    // The other premises need a history that is known to have no explanation.
    if (explained === "unknown" || lengthOf(best) <= clashLengthWanted) break;
  }
  return best;
}

const lengthOf = (found: Clash | undefined): number => found?.clash.length ?? Infinity;

/**
 * Shrinks a part of a history that has no explanation.
 *
 * @param calls In the order of invocation.
 * @param explained How many answers, in the order in which they came, can be explained together.
 * @param budget Its steps are shared by all searches, and counted down; its limit of configurations
 * applies to each search.
 */
function smallestClash<S>(
  calls: readonly Call[],
  model: Model<S>,
  explained: number,
  budget: CheckerBudget,
  premise: Exclude<Premise, "nothing">,
): Clash {
  const shrinking = new Shrinking(calls, model, budget, premise);
  const answered = byAnswer(calls);
  let end = answered.length;
  for (let start = explained; end - start > 1;) {
    const middle = (start + end) >> 1;
    if (shrinking.explain(answered.slice(0, middle)) === "no") end = middle;
    else start = middle;
  }
  // Read-only calls go first: without them, everything that follows is quicker.
  const { read = [], write = [] } = Object.groupBy(
    answered.slice(0, end),
    (call) => isInert(call, model) ? "read" : "write",
  );
  return shrinking.shrink([...read, ...write]);
}

/** How many answers a search for a contradiction from any state looks at. */
const windowSizes = [32, 128];

/**
 * Looks for calls that contradict each other whatever happened before them. Such a contradiction is
 * easy to understand and easy to find, because the search looks only at these calls, and not at
 * everything that led to them. Returns undefined if it finds none: within the budget, in windows of
 * limited size, and only for models that tell which states each call leads from and to.
 *
 * @param calls In the order of invocation.
 * @param explained How many answers, in the order in which they came, can be explained together.
 * The search begins there.
 */
function latestClash<S>(
  calls: readonly Call[],
  model: Model<S>,
  explained: number,
  budget: CheckerBudget,
): Clash | undefined {
  if (!calls.every((call) => isInert(call, model) || isDescribedWithoutAnswer(call, model))) return;
  const fromUs = byAnswer(calls)[explained]?.returnUs ?? 0;
  const middle = calls.findIndex(({ invokeUs }) => invokeUs >= fromUs);
  for (const size of windowSizes) {
    const first = middle < 0 ? calls.length - size : middle - size;
    for (const { near, answered } of windowsOf(calls, size, Math.max(0, first))) {
      if (budget.steps <= 0) return undefined;
      const shrinking = new Shrinking(near, model, budget, "nothing");
      if (shrinking.explain(answered) === "no") return shrinking.shrink(answered);
    }
    if (size >= calls.length) break;
  }
  return undefined;
}

/**
 * Whether the model gives a call's passage even without its result. The search needs that, since it
 * drops most answers.
 */
function isDescribedWithoutAnswer<S>({ operation }: Call, model: Model<S>): boolean {
  const { from, to } = model.passage?.(operation, undefined) ?? { from: "some" };
  return from !== "some" && to !== undefined;
}

/**
 * Yields overlapping windows of consecutive calls, each with the earlier calls that may have taken
 * effect within it.
 */
function* windowsOf(calls: readonly Call[], size: number, first: number) {
  let pending = calls.slice(0, first);
  for (let start = first; start < calls.length; start += size / 2) {
    const from = calls[start]?.invokeUs ?? 0;
    pending = pending.filter(({ returnUs = from }) => returnUs >= from);
    const inside = calls.slice(start, start + size);
    // Ignore answers that come after the window ends, since later calls may have affected them.
    const until = calls[start + size]?.invokeUs ?? Infinity;
    const answered = inside.filter(({ returnUs = Infinity }) => returnUs < until);
    if (answered.length > 0) yield { near: [...pending, ...inside], answered };
    pending.push(...calls.slice(start, start + size / 2));
  }
}

/**
 * A search may cost `costFactor` times as much as the last one that found no explanation, plus
 * `costMin` steps. Some histories with few answers left are far harder than the full one; they are
 * not worth the time.
 */
const costFactor = 8;
const costMin = 100_000;

class Shrinking<S> {
  /**
   * The calls that mattered in the last attempt that found no explanation. Smaller attempts need no
   * others.
   */
  #calls: readonly Call[];
  readonly #model: Model<S>;
  readonly #budget: CheckerBudget;
  readonly #premise: Premise;
  #costMax = Infinity;

  constructor(
    calls: readonly Call[],
    model: Model<S>,
    budget: CheckerBudget,
    premise: Premise,
  ) {
    this.#calls = calls;
    this.#model = model;
    this.#budget = budget;
    this.#premise = premise;
  }

  /** Whether there is an explanation if only these answers count. */
  explain(answers: readonly Call[]): SearchOutcome["explained"] {
    if (this.#budget.steps <= 0) return "unknown";
    const weaker = this.#weaken(answers);
    const part = preparePart([...weaker.keys()], this.#model);
    const isFromAny = this.#premise === "nothing";
    if (isFromAny && !part.isFullyDescribed) return "unknown";
    const steps = Math.min(this.#budget.steps, this.#costMax);
    const budget = { ...this.#budget, steps };
    let explained: SearchOutcome["explained"] = "no";
    for (const initial of isFromAny ? part.initialCandidates() : [part.initial]) {
      budget.configurations = this.#budget.configurations;
      ({ explained } = explain({ ...part, initial }, budget));
      if (explained !== "no") break;
    }
    const cost = steps - Math.max(budget.steps, 0);
    this.#budget.steps -= cost + weaker.size;
    if (explained === "no") {
      this.#calls = [...weaker.values()];
      this.#costMax = cost * costFactor + costMin;
    }
    return explained;
  }

  /**
   * Removes answers that the contradiction does not need, the earliest first. `answers` must have
   * no explanation.
   */
  shrink(answers: readonly Call[]): Clash {
    let clash = answers;
    let isSmallest = true;
    // Remove large chunks first, then single answers until none can go. One pass is not enough:
    // once the earliest answer is gone, fewer other calls overlap the rest, so an answer that was
    // needed may become unneeded.
    for (let size = (clash.length + 1) >> 1; size >= 1;) {
      const { length } = clash;
      isSmallest = true;
      for (let start = 0; start < clash.length && this.#budget.steps > 0;) {
        const fewer = clash.toSpliced(start, size);
        const explained = this.explain(fewer);
        if (explained === "no") clash = fewer;
        else start += size;
        if (explained === "unknown") isSmallest = false;
      }
      if (size > 1 || clash.length === length) size >>= 1;
    }
    const weaker = this.#weaken(clash);
    const useful = new Set(preparePart([...weaker.keys()], this.#model).calls);
    const left = [...weaker].filter(([call]) => useful.has(call));
    return {
      premise: this.#premise,
      clash: left.flatMap(([call, original]) => call === original ? call : []),
      others: left.flatMap(([call, original]) => call === original ? [] : original),
      isSmallest: isSmallest && this.#budget.steps > 0,
    };
  }

  /**
   * A weaker history, in which only `answers` keep their results, and the other calls that may have
   * taken effect among them lose theirs. Maps each of its calls to the original.
   */
  #weaken(answers: readonly Call[]): Map<Call, Call> {
    const bound = new Set(answers);
    let from = this.#premise === "nothing" ? Infinity : 0;
    let until = 0;
    for (const { invokeUs, returnUs = 0 } of answers) {
      from = Math.min(from, invokeUs);
      until = Math.max(until, returnUs);
    }
    const weaker = new Map<Call, Call>();
    for (const call of this.#calls) {
      const { invokeUs, returnUs = from } = call;
      if (bound.has(call)) weaker.set(call, call);
      else if (returnUs >= from && invokeUs <= until && !isInert(call, this.#model)) {
        const isTimed = this.#premise === "times" && (call.returnUs ?? Infinity) <= until;
        const answer = isTimed ? { result: anyResult } : { result: undefined, returnUs: undefined };
        weaker.set({ ...call, ...answer }, call);
      }
    }
    return weaker;
  }
}
