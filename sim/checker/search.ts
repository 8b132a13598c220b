// Searches for an order of calls that explains one part of a history. This is the search of Wing
// and Gong, "Testing and Verifying Concurrent Objects" (1993), with the memoization of Lowe,
// "Testing for Linearizability" (2017), and without recursion.
//
// A step is placed once the order has it. A configuration is the placed steps and the state that
// they lead to. The next step must have been invoked before the first answer to an unplaced step.
// No configuration is tried twice. That alone is exponential in the number of overlapping steps, so
// rules prune the search. Each rule's comment says why it hides no explanation.
//
// Together, the rules hide no explanation either, although one rule may cut off a branch that
// another relies on. Some rules cut off only branches without an explanation. The others cut off a
// branch only if there is a lesser explanation: one with fewer unanswered steps; or with as many,
// from a configuration with fewer of them placed; or with as many from here, by a step that comes
// earlier in a fixed order. Suppose that all explanations were cut off. Of the expanded
// configurations that have one, take the one with the fewest answers left, then the fewest
// unanswered steps to come, then the fewest placed. The rule that cut off its explanation points to
// a lesser one: a contradiction.

import type { Json } from "../../core/data/data.ts";
import { assert, OvidError } from "../../core/error.ts";
import { EventRing } from "./event_ring.ts";
import { anyResult } from "./history.ts";
import type { Model, ModelTransition } from "./model.ts";
import { type HistoryPart, never, nowhere, type SearchCall } from "./part.ts";
import { ReachableTotals, type Summand, type Transition } from "./sums.ts";
import { describeThrown } from "../world/thrown.ts";
import { isEqual } from "../../core/data/equal.ts";

/** The remaining budget, which the search counts down. */
export interface CheckerBudget {
  /** How often the search may still look at a step in a configuration. */
  steps: number;
  /**
   * How many configurations and states may still be remembered: they take nearly all of the memory.
   */
  configurations: number;
}

/** The result of a search. */
export interface SearchOutcome {
  readonly explained: "yes" | "no" | "unknown";
  /** How many answers, in the order in which they came, the best attempt could explain. */
  readonly answers: number;
}

/**
 * How many transitions are cached. When the cache is full, it is cleared, and the model is asked
 * again.
 */
const transitionsMax = 1_000_000;

/**
 * A configuration costs one more unit of the budget for every this many steps that it records,
 * since a long one takes more memory.
 */
const stepsInConfiguration = 1024;

/**
 * The cost of a state's encoding: one configuration per `charactersInConfiguration` characters
 * stored, and one step per `charactersInStep` characters encoded.
 */
const charactersInConfiguration = 64;
const charactersInStep = 8;

/**
 * How many invocations and returns the search looks ahead, to see whether a counter can reach their
 * totals.
 */
const eventsAheadMax = 128;

/** Looking ahead at this many events costs as much as one step. */
const eventsInStep = 8;

/** Limits that make a search faster but incomplete: its "no" then proves nothing. */
export interface Haste {
  /** How many unanswered steps may follow each other. */
  readonly inRowMax?: number;
  /** How many sets of unanswered steps are tried for the same state and the same answered steps. */
  readonly waysMax?: number;
}

export interface SearchOptions extends Haste {
  /** The summand of each step, if the model is a counter. */
  readonly summands?: readonly Summand[] | undefined;
}

/** A configuration on the way to the current one, and what is still to be tried from it. */
interface Frame {
  readonly state: number;
  /** How many steps were placed. */
  readonly placed: number;
  readonly children: readonly number[];
  next: number;
}

/** One search for an order of the part's steps that explains all answers. */
export class LinearizationSearch<S> {
  readonly #haste: Haste;
  readonly #reach: ReachableTotals | undefined;
  readonly #part: HistoryPart<S>;
  readonly #steps: readonly SearchCall[];
  readonly #budget: CheckerBudget;
  readonly #needs: Needs;
  readonly #ring: EventRing;
  readonly #slots: Int32Array;
  /** The key of a configuration: the state, the first return, and the window's bits. */
  readonly #key: Uint16Array;
  readonly #window: number[] = [];
  /**
   * By state: how many read-only steps in the window require it, and the place of their first
   * return.
   */
  readonly #ready = new Map<number, { count: number; returnedAt: number }>();
  readonly #unanswered: readonly number[];
  /** The cost of a configuration. */
  readonly #weight: number;
  readonly #bits = new Map<number, bigint>();
  readonly #isPlaced: Uint8Array;
  readonly #isAwaited: Uint8Array;
  readonly #placed: number[] = [];
  readonly #frames: Frame[] = [];
  readonly #seen = new Map<string, bigint[]>();
  readonly #transitions = new Map<number, number>();
  #state: number;
  #answersLeft = 0;
  /** The unanswered steps that are placed. */
  #taken = 0n;
  #firstReturn = 0;
  #farthestReturn = 0;
  /** How much of the budget's `configurations` the entries of `#seen` have used up. */
  #remembered = 0;

  constructor(
    part: HistoryPart<S>,
    budget: CheckerBudget,
    { summands, ...haste }: SearchOptions = {},
  ) {
    const { steps, places } = part;
    this.#haste = haste;
    this.#reach = summands && new ReachableTotals(summands);
    this.#part = part;
    this.#steps = steps;
    this.#budget = budget;
    this.#needs = new Needs(part);
    this.#state = part.initial;
    this.#isPlaced = new Uint8Array(steps.length);
    this.#isAwaited = new Uint8Array(steps.length);
    this.#ring = new EventRing(steps, places);
    const unanswered: number[] = [];
    steps.forEach((step, index) => {
      for (const other of step.awaits) this.#isAwaited[other] = 1;
      if (step.answered) this.#answersLeft++;
      else this.#bits.set(index, 1n << BigInt(unanswered.push(index) - 1));
    });
    this.#unanswered = unanswered;
    this.#slots = new Int32Array(steps.length);
    this.#key = new Uint16Array(4 + this.#assignSlots());
    const told = unanswered.length + 16 * this.#key.length;
    this.#weight = 1 + Math.floor(told / stepsInConfiguration);
  }

  /**
   * Gives each answered step its own slot while it is under way, so that a few bits identify the
   * steps in a window.
   */
  #assignSlots(): number {
    const free: number[] = [];
    let slots = 0;
    const ring = this.#ring;
    for (let place = ring.after(ring.end); place !== ring.end; place = ring.after(place)) {
      const index = ring.stepAt(place);
      if (this.#stepOf(index).returnedAt === place) free.push(this.#slots[index] ?? 0);
      else this.#slots[index] = free.pop() ?? slots++;
    }
    return (slots + 15) >> 4;
  }

  /**
   * Searches with this share of the remaining budget. After "unknown", another call resumes the
   * search.
   */
  run(share = 1): SearchOutcome {
    const budget = this.#budget;
    const stepsKept = (1 - share) * Math.max(0, budget.steps);
    const configurationsKept = (1 - Math.sqrt(share)) * Math.max(0, budget.configurations);
    const isImpossible = this.#steps.some(({ answered, from }) => answered && from === "none");
    if (isImpossible || this.#needs.areHopeless(this.#part.initial)) return this.#conclude("no");
    while (true) {
      this.#placeInert();
      if (this.#answersLeft === 0) return this.#conclude("yes");
      if (budget.steps <= stepsKept || budget.configurations <= configurationsKept) {
        return this.#conclude("unknown");
      }
      const children = this.#isInReach() && this.#isNew() ? this.#children() : [];
      this.#frames.push({
        state: this.#state,
        placed: this.#placed.length,
        children,
        next: 0,
      });
      if (!this.#advance()) return this.#conclude("no");
    }
  }

  /** Ends the search, and gives its memory back to the budget. */
  forget(): void {
    this.#seen.clear();
    this.#budget.configurations += this.#remembered;
    this.#remembered = 0;
  }

  #conclude(explained: SearchOutcome["explained"]): SearchOutcome {
    const end = explained === "yes" ? never : this.#farthestReturn;
    return { explained, answers: this.#steps.filter((step) => step.returnedAt < end).length };
  }

  /** Moves to the next configuration to try. Returns whether there is one. */
  #advance(): boolean {
    for (let frame = this.#frames.at(-1); frame !== undefined; frame = this.#frames.at(-1)) {
      while (this.#placed.length > frame.placed) this.#takeBack();
      this.#state = frame.state;
      const child = frame.children[frame.next++];
      if (child !== undefined) {
        this.#place(child, this.#stateAfter(child, frame.state));
        return true;
      }
      this.#frames.pop();
    }
    return false;
  }

  #stepOf(index: number): SearchCall {
    const step = this.#steps[index];
    assert(step !== undefined, "the search speaks of steps of its part");
    return step;
  }

  #place(index: number, state: number): void {
    const step = this.#stepOf(index);
    this.#isPlaced[index] = 1;
    this.#placed.push(index);
    this.#needs.count(step, -1);
    this.#state = state;
    this.#reach?.count(index, -1);
    if (!step.answered) {
      this.#taken |= this.#bits.get(index) ?? 0n;
      return;
    }
    this.#answersLeft--;
    this.#ring.remove(step);
  }

  #takeBack(): void {
    const index = this.#placed.pop() ?? nowhere;
    const step = this.#stepOf(index);
    this.#isPlaced[index] = 0;
    this.#needs.count(step, 1);
    this.#reach?.count(index, 1);
    if (!step.answered) {
      this.#taken ^= this.#bits.get(index) ?? 0n;
      return;
    }
    this.#answersLeft++;
    this.#ring.restore(step);
  }

  /**
   * The state that the step leads to from `state`; {@linkcode nowhere} if it cannot have had its
   * result there.
   */
  #stateAfter(index: number, state: number): number {
    const step = this.#stepOf(index);
    const { from, named, to, signature } = step;
    if (from === "none") return nowhere;
    if (from === "only" && state !== named) return nowhere;
    if (from === "but" && state === named) return nowhere;
    const { states, isFullyDescribed } = this.#part;
    if (isFullyDescribed || (from !== "some" && to !== nowhere && states.get(to) !== undefined)) {
      return to;
    }
    const key = signature * 2 ** 32 + state;
    const remembered = this.#transitions.get(key);
    if (remembered !== undefined) return remembered;
    const { next } = this.#apply(step, state, false);
    if (this.#transitions.size >= transitionsMax) this.#transitions.clear();
    this.#transitions.set(key, next);
    return next;
  }

  /** Applies a step in the model, and charges the budget for it. */
  readonly outcome: Transition = (step, state) => {
    this.#budget.steps--;
    return this.#apply(step, state, true);
  };

  /** @param keepsMisfit Whether the next state is wanted even if the result does not fit. */
  #apply(step: SearchCall, state: number, keepsWrongResult: boolean): ReturnType<Transition> {
    const { model, states } = this.#part;
    const present = states.get(state);
    assert(present !== undefined, "a state that was reached is known");
    const applied = applyModel(model, present.state, step.operation);
    const fits = !step.answered || step.result === anyResult ||
      isEqual(applied.result, step.result);
    const { size, remembered: rememberedBefore, encoded } = states;
    const next = fits || keepsWrongResult ? states.add(applied.state) : nowhere;
    if (fits && next !== state && applied.state === present.state) {
      throw modelError(step.operation, "it changed the state in place\nIt must return a new one");
    }
    this.#budget.configurations -= states.size - size +
      (states.remembered - rememberedBefore) / charactersInConfiguration;
    this.#budget.steps -= (states.encoded - encoded) / charactersInStep;
    return { next, fits };
  }

  /**
   * For a counter, whether the totals of the next answers are still reachable. If not, this
   * configuration has no explanation.
   */
  #isInReach(): boolean {
    const reach = this.#reach;
    const ring = this.#ring;
    if (reach === undefined) return true;
    if (!reach.hasEnough) return false;
    reach.begin();
    let place = ring.after(ring.end);
    let lost = 0;
    for (let events = 0; place !== ring.end && events < eventsAheadMax; events++) {
      this.#budget.steps -= 1 / eventsInStep;
      for (; lost < this.#unanswered.length; lost++) {
        const index = this.#unanswered[lost] ?? nowhere;
        if (this.#stepOf(index).invokedAt > place) break;
        this.#budget.steps -= 1 / eventsInStep;
        if (this.#isPlaced[index] === 0) reach.invoke(index);
      }
      const index = ring.stepAt(place);
      if (this.#stepOf(index).invokedAt === place) reach.invoke(index);
      else if (!reach.answer(index)) return false;
      place = ring.after(place);
    }
    return true;
  }

  #isAvailable(step: SearchCall): boolean {
    return step.awaits.every((other) =>
      this.#isPlaced[other] === 1 || !this.#stepOf(other).answered
    );
  }

  /**
   * Places all steps that are possible now and never change a state. No alternative needs to be
   * tried: in an explanation that has such a step later, it may as well stand here.
   */
  #placeInert(): void {
    const ring = this.#ring;
    for (let place = ring.after(ring.end); place !== ring.end; place = ring.after(place)) {
      const index = ring.stepAt(place);
      const step = this.#stepOf(index);
      if (step.returnedAt === place) break;
      if (!step.inert || !this.#isAvailable(step)) continue;
      this.#budget.steps--;
      if (this.#stateAfter(index, this.#state) !== nowhere) this.#place(index, this.#state);
    }
  }

  /**
   * Fills the window with the answered steps that may come next. Returns whether it is worthwhile
   * to continue from here: not if the same state with the same answered steps was seen before, with
   * the same or fewer of the unanswered ones placed. Unanswered steps that are left are optional,
   * so more of them can only help.
   */
  #isNew(): boolean {
    const key = this.#key.fill(0);
    this.#window.length = 0;
    this.#ready.clear();
    const ring = this.#ring;
    let place = ring.after(ring.end);
    for (; place !== ring.end; place = ring.after(place)) {
      const index = ring.stepAt(place);
      const step = this.#stepOf(index);
      if (step.returnedAt === place) break;
      if (step.inert && step.from === "only" && this.#isAvailable(step)) {
        const none = () => ({ count: 0, returnedAt: never });
        const ready = this.#ready.getOrInsertComputed(step.named, none);
        ready.count++;
        ready.returnedAt = Math.min(ready.returnedAt, step.returnedAt);
      }
      this.#budget.steps--;
      const slot = this.#slots[index] ?? 0;
      const word = 4 + (slot >> 4);
      key[word] = (key[word] ?? 0) | (1 << (slot & 15));
      this.#window.push(index);
    }
    this.#firstReturn = place;
    this.#farthestReturn = Math.max(this.#farthestReturn, place);
    const state = this.#needs.isForgotten(this.#state) ? nowhere : this.#state;
    key.set([state & 0xffff, state >>> 16, place & 0xffff, place >>> 16]);
    const name = String.fromCharCode(...key);
    const takenBefore = this.#seen.get(name);
    if (takenBefore === undefined) this.#seen.set(name, [this.#taken]);
    else {
      if (takenBefore.length >= (this.#haste.waysMax ?? Infinity)) return false;
      this.#budget.steps -= takenBefore.length * this.#weight;
      if (takenBefore.some((taken) => (taken & this.#taken) === taken)) return false;
      takenBefore.push(this.#taken);
    }
    this.#budget.configurations -= this.#weight;
    this.#remembered += this.#weight;
    return true;
  }

  /** The steps to try next from this configuration, the most promising first. */
  #children(): number[] {
    const needs = this.#needs;
    let answered = this.#window.filter((index) => this.#isOffered(index));
    answered.sort((a, b) => this.#stepOf(a).returnedAt - this.#stepOf(b).returnedAt);
    const missed = needs.areFullyDescribed ? this.#missedStates() : undefined;
    const optional = this.#isRowFull() ? [] : this.#unanswered;
    let unanswered = optional.filter((index) => this.#isOffered(index, missed));
    this.#budget.steps -= optional.length;
    if (needs.letOverwrittenGoFirst) {
      // A step whose state nothing else needs may as well go before any other step that is possible
      // in all states, which overwrites it. So among such steps, try only this one.
      const first = answered.find((index) => {
        const step = this.#stepOf(index);
        return needs.isOverwritten(step, this.#ready.get(step.to)?.count);
      });
      const isChoice = (index: number) =>
        first === undefined || index === first || this.#stepOf(index).from !== "any";
      answered = answered.filter(isChoice);
      unanswered = unanswered.filter(isChoice);
    }
    const children = [
      ...this.#withoutEquivalents(answered),
      ...this.#withoutEquivalents(unanswered),
    ];
    const deadlines = new Map(
      children.map((index) => [index, this.#deadlineOf(this.#stepOf(index))]),
    );
    // Break ties by amount: first one that leads to a needed total, then large ones, since small
    // ones fit more of the remaining gaps.
    const sizeOf = (index: number) => {
      const amount = this.#reach?.amountOf(index) ?? 0;
      return this.#reach?.isLacking(amount) ? Number.MAX_SAFE_INTEGER : Math.abs(amount);
    };
    return children.sort((a, b) =>
      (deadlines.get(a) ?? never) - (deadlines.get(b) ?? never) || sizeOf(b) - sizeOf(a)
    );
  }

  /**
   * Whether the last `inRowMax` placed steps are all unanswered, so that no further one may follow.
   */
  #isRowFull(): boolean {
    const { inRowMax = Infinity } = this.#haste;
    return this.#placed.length >= inRowMax &&
      this.#placed.slice(-inRowMax).every((index) => !this.#stepOf(index).answered);
  }

  /**
   * The place by which a step should be in the order: its own return, or that of a read of its
   * state.
   */
  #deadlineOf({ to, returnedAt }: SearchCall): number {
    return Math.min(returnedAt, this.#ready.get(to)?.returnedAt ?? never);
  }

  /**
   * The states that would enable some step that is not possible in the present state;
   * {@linkcode nowhere} stands for all states but the present one.
   */
  #missedStates(): ReadonlySet<number> {
    const missed = new Set<number>();
    const visitStep = (index: number) => {
      const step = this.#stepOf(index);
      if (step.from === "only") missed.add(step.named);
      else if (step.from === "but" && step.named === this.#state) missed.add(nowhere);
    };
    this.#window.forEach(visitStep);
    this.#unanswered.forEach(visitStep);
    return missed;
  }

  /**
   * @param missed The result of {@linkcode LinearizationSearch.#missedStates}, if the model's passages allow
   * one.
   */
  #isOffered(index: number, missed?: ReadonlySet<number>): boolean {
    const step = this.#stepOf(index);
    if (this.#isPlaced[index] === 1 || step.invokedAt > this.#firstReturn) return false;
    if (!this.#isAvailable(step)) return false;
    this.#budget.steps--;
    const next = this.#stateAfter(index, this.#state);
    if (next === nowhere) return false;
    const needs = this.#needs;
    if (next !== this.#state && needs.forbidLeaving(this.#state, step)) return false;
    if (step.answered) return true;
    // An unanswered step that changes nothing is never worth placing.
    if (next === this.#state) return false;
    // In an explanation with the fewest unanswered steps, each is followed by a step that needs it.
    return missed === undefined || missed.has(next) || missed.has(nowhere);
  }

  /**
   * Of equivalent steps, keeps the one that returns first: in an explanation with another one here
   * and that one later, the two can be swapped. Only a step in between that awaits the other one
   * can prevent that.
   */
  #withoutEquivalents(indexes: readonly number[]): number[] {
    const firsts = new Map<number, SearchCall>();
    return indexes.filter((index) => {
      const step = this.#stepOf(index);
      const signature = this.#needs.isOverwritten(step) ? nowhere : step.signature;
      const first = firsts.getOrInsertComputed(signature, () => step);
      return first === step ||
        (this.#isAwaited[index] === 1 && first.returnUs === step.returnUs);
    });
  }
}

/**
 * For each state, counts the unplaced steps that require, exclude or produce it. The search prunes
 * by these counts.
 */
class Needs {
  /**
   * By state, the answered steps that require it. `#leavers` counts those of them that change it.
   */
  readonly #answeredRequirers: Int32Array;
  readonly #leavers: Int32Array;
  /**
   * By state, all steps that are possible only in it. `#excluders` counts those possible in all
   * states but it.
   */
  readonly #requirers: Int32Array;
  readonly #excluders: Int32Array;
  /** By state, the steps that produce it. */
  readonly #producers: Int32Array;
  /** The steps that produce a state which the model does not name. */
  #anyProducers = 0;
  /**
   * The steps for which the model does not say in which states they are possible, or which state
   * they produce.
   */
  #vague = 0;
  #allExcluders = 0;

  constructor(part: HistoryPart<unknown>) {
    const { size } = part.states;
    this.#answeredRequirers = new Int32Array(size);
    this.#leavers = new Int32Array(size);
    this.#requirers = new Int32Array(size);
    this.#excluders = new Int32Array(size);
    this.#producers = new Int32Array(size);
    for (const step of part.steps) this.count(step, 1);
  }

  /** Adds a step with 1, removes it with -1. */
  count(step: SearchCall, by: 1 | -1): void {
    const { from, named, to, answered, inert } = step;
    if (from === "only") {
      add(this.#requirers, named, by);
      if (answered) {
        add(this.#answeredRequirers, named, by);
        if (!inert) add(this.#leavers, named, by);
      }
    } else if (from === "but") {
      add(this.#excluders, named, by);
      this.#allExcluders += by;
    }
    if (!inert) {
      if (to === nowhere) this.#anyProducers += by;
      else add(this.#producers, to, by);
    }
    if (from === "some" || to === nowhere) this.#vague += by;
  }

  /** Whether some state is required more often than it can occur, so that a search is pointless. */
  areHopeless(initial: number): boolean {
    return this.#answeredRequirers.some((requirers, state) => {
      const visits = (this.#producers[state] ?? 0) + this.#anyProducers +
        (state === initial ? 1 : 0);
      return (this.#leavers[state] ?? 0) > visits || (requirers > 0 && visits === 0);
    });
  }

  /**
   * Whether `step` must not leave `state`, because a later step requires that state and too few
   * steps can produce it again.
   */
  forbidLeaving(state: number, step: SearchCall): boolean {
    const mine = step.answered && step.from === "only" && step.named === state ? 1 : 0;
    const producers = (this.#producers[state] ?? 0) + this.#anyProducers -
      (step.to === nowhere ? 1 : 0);
    // Each other step that leaves the state needs it to be produced once more.
    if ((this.#leavers[state] ?? 0) - mine > producers) return true;
    return producers === 0 && (this.#answeredRequirers[state] ?? 0) - mine > 0;
  }

  /**
   * Whether no unplaced step requires or excludes this state. All such states are equivalent from
   * here on: the same steps lead from them to the same states.
   */
  isForgotten(state: number): boolean {
    return this.#vague === 0 && (this.#requirers[state] ?? 0) === 0 &&
      (this.#excluders[state] ?? 0) === 0;
  }

  /**
   * Whether the step is possible in all states, and only `ready` read-only steps require the state
   * that it produces. If those are placed right after it, nothing needs that state any more.
   */
  isOverwritten(step: SearchCall, ready = 0): boolean {
    return step.from === "any" && step.to !== nowhere && this.#vague === 0 &&
      (this.#requirers[step.to] ?? 0) === ready && (this.#excluders[step.to] ?? 0) === 0;
  }

  /**
   * Whether the model says for each unplaced step in which states it is possible, and which state
   * it produces.
   */
  get areFullyDescribed(): boolean {
    return this.#vague === 0;
  }

  /**
   * Whether a step that `isOverwritten` can move, with its reads, before any other step that is
   * possible in all states. That holds if only such a step could follow it in its old position.
   */
  get letOverwrittenGoFirst(): boolean {
    return this.#vague === 0 && this.#allExcluders === 0;
  }
}

function add(counts: Int32Array, index: number, by: number): void {
  counts[index] = (counts[index] ?? 0) + by;
}

/**
 * Calls the model's `apply`, and blames the model for any error, which would otherwise look like
 * one of the system under test.
 */
function applyModel<S>(model: Model<S>, state: S, operation: Json): ModelTransition<S> {
  try {
    return model.apply(state, operation);
  } catch (error) {
    throw modelError(
      operation,
      `${describeThrown(error)}\n` +
        "It must have a result for each operation in every state, since many orders are tried",
    );
  }
}

function modelError(operation: Json, problem: string): OvidError {
  return new OvidError("sim.model", `The model fails at ${JSON.stringify(operation)}: ${problem}`);
}
