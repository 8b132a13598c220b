// Prunes the search for histories of a counter, in which each step adds its amount to a total, and
// an answer reveals the total. Which unanswered calls have happened is then a subset-sum problem. A
// search that ignores this tries every subset even after it has passed a total that it needs.

import type { HistoryPart, SearchCall } from "./part.ts";

/** What a step adds, and the least and the greatest total in which it can have its result. */
export interface Summand {
  readonly amount: number;
  readonly least: number;
  readonly most: number;
}

/** Gives the state after a step, and whether the step's result fits the state before it. */
export type Transition = (step: SearchCall, state: number) => { next: number; fits: boolean };

/** The limit on the number of subset sums that are computed. */
const totalsMax = 20_000;

/**
 * The summand of each step, relative to the initial state; undefined unless the model is certainly
 * a counter for this history. Either it has `isSum`, or it is tested at every total that the steps
 * can add up to.
 *
 * @param triesMax How often `outcome` may be called.
 */
export function findSummands<S>(
  part: HistoryPart<S>,
  outcome: Transition,
  triesMax: number,
): Summand[] | undefined {
  const { model, states, initial, steps } = part;
  const totalOf = (state: number) => numberIn(states.encodingOf(state));
  const start = totalOf(initial);
  const kinds = new Map(steps.map((step) => [step.signature, step]));
  if (states.get(initial) === undefined || kinds.size > triesMax) return undefined;
  const amounts = new Map(
    Array.from(kinds, ([kind, step]) => [kind, totalOf(outcome(step, initial).next) - start]),
  );
  const amountOf = ({ signature }: SearchCall) => amounts.get(signature) ?? NaN;
  const reach = steps.reduce((sum, step) => sum + Math.abs(amountOf(step)), Math.abs(start));
  if (!Number.isSafeInteger(reach) || ![...amounts.values()].every(Number.isInteger)) return;
  if (model.isSum === true && steps.every(({ answered, from }) => !answered || from !== "some")) {
    return steps.map((step) => {
      const total = step.answered && step.from === "only" ? totalOf(step.named) - start : undefined;
      return { amount: amountOf(step), least: total ?? -Infinity, most: total ?? Infinity };
    });
  }
  const totals = subsetSums(steps.map(amountOf), Math.min(totalsMax, triesMax / kinds.size));
  if (totals === undefined) return undefined;
  const found = new Map<number, Summand>();
  // A map also iterates over what is added meanwhile. Every order of steps stays among these
  // states, by induction.
  const stateAt = new Map([[0, initial]]);
  for (const [total, state] of stateAt) {
    for (const [kind, step] of kinds) {
      const amount = amountOf(step);
      // This total already includes the step, which cannot happen twice.
      if (!totals.has(total + amount)) continue;
      const { next, fits } = outcome(step, state);
      if (stateAt.getOrInsert(total + amount, next) !== next) return undefined;
      if (!fits) continue;
      const { least = total, most = total } = found.get(kind) ?? {};
      found.set(kind, { amount, least: Math.min(least, total), most: Math.max(most, total) });
    }
  }
  return steps.map((step) => {
    const amount = amountOf(step);
    // An unanswered step may never have happened, so it requires no total, even if only one would
    // fit.
    if (!step.answered) return { amount, least: -Infinity, most: Infinity };
    return found.get(step.signature) ?? { amount, least: Infinity, most: -Infinity };
  });
}

/** A guess at the total of a state, such as `{"count":5}`. */
function numberIn(encoding: string): number {
  const numbers = encoding.match(/-?\d+(\.\d+)?(e[+-]\d+)?/g) ?? [];
  return numbers.reduce((sum, each) => sum + Number(each), 0);
}

/** All sums of subsets of `amounts`; undefined if there are more than `sizeMax`. */
function subsetSums(amounts: readonly number[], sizeMax: number): Set<number> | undefined {
  const sums = new Set([0]);
  for (const amount of amounts) {
    if (amount !== 0) { for (const sum of [...sums]) sums.add(sum + amount); }
    if (sums.size > sizeMax) return undefined;
  }
  return sums;
}

/**
 * Whether the totals that the answers name leave a gap that the other steps cannot fill. If the
 * total only grows, or only falls, those answers come in the order of their totals. The search
 * would notice a late gap only after it has tried all ways to fill the earlier ones.
 */
export function hasGap(summands: readonly Summand[]): boolean {
  if (summands.some(({ least, most }) => least > most)) return true;
  const sign = summands.some(({ amount }) => amount < 0) ? -1 : 1;
  if (summands.some(({ amount }) => sign * amount < 0)) return false;
  const named = summands.filter(({ least, most }) => least === most)
    .sort((a, b) => sign * (a.least - b.least || a.amount - b.amount));
  const others = summands.filter(({ least, most }) => least < most);
  const fillings = subsetSums(others.map(({ amount }) => amount), totalsMax);
  let total = 0;
  return named.some(({ least, amount }) => {
    const gap = least - total;
    total = least + amount;
    return sign * gap < 0 || fillings?.has(gap) === false;
  });
}

/** Among the steps with an exact total: how many start at one total, end at it, or only read it. */
interface Visits {
  leaving: number;
  arriving: number;
  looking: number;
}

/** How often a total must be reached by a step that has no exact total. */
const lackOf = ({ leaving, arriving, looking }: Visits): number =>
  Math.max(0, Math.max(leaving, Math.sign(looking)) - arriving);

/** Tracks a counter's total during a search, and which totals the coming events can still reach. */
export class ReachableTotals {
  #total = 0;
  /** By total, the visits of the unplaced steps. */
  readonly #visits = new Map<number, Visits>();
  #lack = 0;
  #unnamed = 0;
  readonly #summands: readonly Summand[];
  /** For each step, what had certainly been added and subtracted when it was invoked. */
  readonly #addedBefore: Float64Array;
  readonly #subtractedBefore: Float64Array;
  #least = 0;
  #most = 0;
  #added = 0;
  #subtracted = 0;

  constructor(summands: readonly Summand[]) {
    this.#summands = summands;
    this.#addedBefore = new Float64Array(summands.length);
    this.#subtractedBefore = new Float64Array(summands.length);
    for (const step of summands.keys()) this.count(step, 1);
    this.#total = 0;
  }

  /** Updates the counts: -1 when a step is placed, 1 when the search backtracks. */
  count(step: number, by: 1 | -1): void {
    const { amount = 0, least = 0, most = 0 } = this.#summands[step] ?? {};
    this.#total -= by * amount;
    if (least !== most) this.#unnamed += by * Math.abs(Math.sign(amount));
    else if (amount === 0) this.#visit(least, "looking", by);
    else {
      this.#visit(least, "leaving", by);
      this.#visit(least + amount, "arriving", by);
    }
  }

  #visit(total: number, how: keyof Visits, by: number): void {
    const none = () => ({ leaving: 0, arriving: 0, looking: 0 });
    const visits = this.#visits.getOrInsertComputed(total, none);
    this.#lack -= lackOf(visits);
    visits[how] += by;
    this.#lack += lackOf(visits);
  }

  /** Whether the present total plus `amount` must be reached by a step that has no exact total. */
  isLacking(amount: number): boolean {
    const visits = this.#visits.get(this.#total + amount);
    return visits !== undefined && lackOf(visits) > 0;
  }

  /**
   * Whether enough steps without an exact total are left to reach the totals that no answer leads
   * to.
   */
  get hasEnough(): boolean {
    return this.#lack - Number(this.isLacking(0)) <= this.#unnamed;
  }

  amountOf(step: number): number {
    return this.#summands[step]?.amount ?? 0;
  }

  /** Begins a look-ahead. Then call `invoke` and `answer` in the order of events. */
  begin(): void {
    this.#least = this.#most = this.#total;
    this.#added = this.#subtracted = 0;
  }

  /** Notes a step's invocation: from here on, the step may have happened. */
  invoke(step: number): void {
    const amount = this.amountOf(step);
    if (amount < 0) this.#least += amount;
    else this.#most += amount;
    this.#addedBefore[step] = this.#added;
    this.#subtractedBefore[step] = this.#subtracted;
  }

  /**
   * Notes a step's answer: from here on, it has happened. Returns whether a total that fits its
   * result was reachable.
   */
  answer(step: number): boolean {
    const { amount = 0, least = 0, most = 0 } = this.#summands[step] ?? {};
    if (amount < 0) this.#subtracted += amount;
    else this.#added += amount;
    return this.#least - Math.min(amount, 0) + (this.#addedBefore[step] ?? 0) <= most &&
      this.#most - Math.max(amount, 0) + (this.#subtractedBefore[step] ?? 0) >= least;
  }
}
