// One part of a history, prepared for the search: its calls in the order of events, the model's
// passage for each, and the states that are known so far.

import type { Json } from "../../core/data/data.ts";
import { anyResult, type Call } from "./history.ts";
import { barredBy, isInert, type Model, onlyIn, type Passage, passageOf } from "./model.ts";

/** In place of a state's number: the state is unknown, or none is named. */
export const nowhere = -1;

/** The `returnedAt` of an unanswered call, which is later than all events. */
export const never = 2 ** 31 - 1;

/** A call as the search sees it. States are identified by their number in {@linkcode StateTable}. */
export interface SearchCall {
  readonly operation: Json;
  readonly result: Json | undefined;
  readonly answered: boolean;
  /**
   * Equal for calls with the same operation and the same answer, or the same operation and none.
   */
  readonly signature: number;
  /** Whether the step leaves the state unchanged whenever it can have its result. */
  readonly inert: boolean;
  readonly from: "any" | "none" | "some" | "only" | "but";
  /** The state that `from` names. */
  readonly named: number;
  /** The state after the step, or {@linkcode nowhere} if several are possible. */
  readonly to: number;
  /**
   * The places of the step's two events in time order; `returnedAt` is {@linkcode never} without an
   * answer.
   */
  readonly invokedAt: number;
  readonly returnedAt: number;
  readonly returnUs: number | undefined;
  /**
   * Steps that come before this one although the order of events does not say so; see
   * {@linkcode orderEvents}.
   */
  readonly awaits: readonly number[];
}

/** States by number: those that a passage names, and those that the search finds. */
export class StateTable<S> {
  /**
   * The total length of the stored encodings, a measure of memory. `encoded` counts all encodings
   * made, a measure of time.
   */
  remembered = 0;
  encoded = 0;
  readonly #model: Model<S>;
  readonly #numbers = new Map<string, number>();
  readonly #encodings: string[] = [];
  readonly #states: ({ readonly state: S } | undefined)[] = [];

  constructor(model: Model<S>) {
    this.#model = model;
  }

  numberOf(encoding: string): number {
    const known = this.#numbers.get(encoding);
    if (known !== undefined) return known;
    const number = this.#states.length;
    this.remembered += encoding.length;
    this.#numbers.set(encoding, number);
    this.#encodings[number] = encoding;
    this.#states.push(undefined);
    return number;
  }

  /** The encoding of a state; empty for one from `addOther`. */
  encodingOf(number: number): string {
    return this.#encodings[number] ?? "";
  }

  add(state: S): number {
    const encoding = this.#model.encode(state);
    this.encoded += encoding.length;
    const number = this.numberOf(encoding);
    this.#states[number] ??= { state };
    return number;
  }

  /** Adds a placeholder for the states that no step names, and returns its number. */
  addOther(): number {
    return this.#states.push(undefined) - 1;
  }

  /** The state's value; undefined while only its encoding is known. */
  get(number: number): { readonly state: S } | undefined {
    return this.#states[number];
  }

  get size(): number {
    return this.#states.length;
  }
}

export interface HistoryPart<S> {
  readonly model: Model<S>;
  readonly states: StateTable<S>;
  readonly initial: number;
  readonly calls: readonly Call[];
  /** In the order of invocation, without the unanswered calls that cannot matter. */
  readonly steps: readonly SearchCall[];
  /** How many places the order of events has. */
  readonly places: number;
  /**
   * Whether the model gives each step's full passage: the states in which it is possible, and the
   * state after it.
   */
  readonly isFullyDescribed: boolean;
  /**
   * Initial states that stand for all others: each state that a step names, and one that none
   * names.
   */
  initialCandidates(): readonly number[];
}

export function preparePart<S>(calls: readonly Call[], model: Model<S>): HistoryPart<S> {
  const states = new StateTable(model);
  const initial = states.add(model.initial());
  const signatures = new Map<string, number>();
  const drafts = usefulDrafts(calls.map((call) => {
    const passage = passageOf(call, model);
    return { call, passage, inert: isInert(call, model, passage) };
  }));
  const useful = drafts.map(({ call }) => call);
  const events = orderEvents(useful);
  const steps = drafts.map(({ call, passage, inert }, index): SearchCall => {
    const { operation, result, returnUs } = call;
    const { from } = passage;
    const named = onlyIn(passage) ?? barredBy(passage);
    const text = JSON.stringify(
      returnUs === undefined ? [operation] : [operation, result, result === anyResult],
    );
    return {
      operation,
      result,
      answered: returnUs !== undefined,
      signature: signatures.getOrInsert(text, signatures.size),
      inert,
      from: typeof from !== "object" ? from : "only" in from ? "only" : "but",
      named: named === undefined ? nowhere : states.numberOf(named),
      to: passage.to === undefined ? nowhere : states.numberOf(passage.to),
      invokedAt: events.invokedAt[index] ?? 0,
      returnedAt: events.returnedAt[index] ?? never,
      returnUs,
      awaits: events.awaits[index] ?? [],
    };
  });
  return {
    model,
    states,
    initial,
    calls: useful,
    steps,
    places: events.places,
    isFullyDescribed: steps.every(({ from, to }) =>
      from === "none" || (from !== "some" && to !== nowhere)
    ),
    initialCandidates: () =>
      [...new Set([...steps.map(({ named }) => named), states.addOther()])]
        .filter((state) => state !== nowhere),
  };
}

/**
 * Orders the invocations and answers. The order of two events in the same microsecond is unknown,
 * so invocations are put before answers: such calls count as overlapping, and no false order is
 * claimed. The calls of one client are an exception, since it makes its next request after its
 * answer, often in the same microsecond. The later call then `awaits` the earlier one. This holds
 * within a part only: such orders that contradict each other across parts go unnoticed.
 *
 * @param calls In the order of invocation.
 */
function orderEvents(calls: readonly Call[]) {
  const events: { readonly us: number; readonly index: number; readonly isReturn: boolean }[] = [];
  calls.forEach(({ invokeUs, returnUs }, index) => {
    events.push({ us: invokeUs, index, isReturn: false });
    if (returnUs !== undefined) events.push({ us: returnUs, index, isReturn: true });
  });
  events.sort((a, b) =>
    a.us - b.us || Number(a.isReturn) - Number(b.isReturn) || a.index - b.index
  );
  const invokedAt: number[] = new Array(calls.length).fill(0);
  const returnedAt: number[] = new Array(calls.length).fill(never);
  events.forEach(({ index, isReturn }, place) => {
    if (isReturn) returnedAt[index] = place;
    else invokedAt[index] = place;
  });
  return { places: events.length, invokedAt, returnedAt, awaits: touchingCalls(calls) };
}

function touchingCalls(calls: readonly Call[]): number[][] {
  const answeredAt = new Map<string, number[]>();
  return calls.map(({ client, invokeUs, returnUs }, index) => {
    const awaits: number[] = [];
    const before = answeredAt.get(`${invokeUs} ${client}`) ?? [];
    for (let i = before.length - 1; i >= 0; i--) {
      const other = before[i] ?? 0;
      awaits.push(other);
      // A call that took no time awaits all calls before it, so they need not be named again.
      if (calls[other]?.invokeUs === invokeUs) break;
    }
    if (returnUs !== undefined) {
      answeredAt.getOrInsertComputed(`${returnUs} ${client}`, () => []).push(index);
    }
    return awaits;
  });
}

// Finds the calls without an answer that can help to explain the answers of others. The rest are
// dropped, since each would double the search space.
//
// Why this hides no explanation: take an explanation with the fewest unanswered calls, and in it an
// unanswered call U that leads to a state X that is not wanted (see `wantedStates`). After U comes
// a call C that could not follow without U; otherwise U could be left out. Which states can C
// follow?
// - All states: then C would not need U.
// - Only X: then X would be wanted, unless C is itself a call like U. In that case both can be left
//   out, or U alone.
// - All states but one, Y. Such a C is called an excluder. The state before U was Y, and X is not
//   Y.
// So U leads from Y, or from any state, to a state other than Y. Each excluder needs at most one
// such call before it. Of those that lead from any state, each is as good as the others if it was
// invoked by then.

/** A call and its passage in the model. */
interface Draft {
  readonly call: Call;
  readonly passage: Passage;
  /** Whether the call leaves the state unchanged whenever it can have its result. */
  readonly inert: boolean;
}

/**
 * The drafts that can matter, in their order: all that have answers, and those without that can
 * lead to a state in which some answer is possible that would not be otherwise.
 */
function usefulDrafts(drafts: readonly Draft[]): Draft[] {
  const effective = drafts.filter(({ call, inert }) => isAnswered(call) || !inert);
  const excluders = effective.filter(({ passage }) => barredBy(passage) !== undefined);
  const barred = new Set(excluders.map(({ passage }) => barredBy(passage)));
  // If the passages are too vague, any unanswered call may help, so keep all.
  if (barred.size > 1 || effective.some(isVague)) return effective;

  const wanted = wantedStates(effective);
  let helpers = 0;
  let lastInvokeUs = 0;
  return effective.filter(({ call, passage: { from, to } }) => {
    if (isAnswered(call) || wanted.has(to)) return true;
    // No call requires this call's state, so it can only help a call that excludes one state, by
    // leaving that state.
    if (barred.size === 0 || barred.has(to)) return false;
    if (from !== "any") return barred.has(onlyIn({ from }));
    // Calls that do so from every state are interchangeable, so keep only the first ones, one for
    // each call that excludes a state. Keep ties too, since the order within a microsecond is
    // unknown.
    if (helpers >= excluders.length) return call.invokeUs === lastInvokeUs;
    helpers++;
    lastInvokeUs = call.invokeUs;
    return true;
  });
}

const isAnswered = (call: Call): boolean => call.returnUs !== undefined;

function isVague({ call, passage }: Draft): boolean {
  const { from, to } = passage;
  if (from === "none") return false;
  return from === "some" || to === undefined ||
    (!isAnswered(call) && barredBy(passage) !== undefined);
}

/**
 * The states that an answered call requires, and those from which unanswered calls can lead to such
 * a state.
 */
function wantedStates(drafts: readonly Draft[]): ReadonlySet<string | undefined> {
  const wanted = new Set<string>();
  const sources = new Map<string, string[]>();
  for (const { call, passage } of drafts) {
    const source = onlyIn(passage);
    if (source === undefined) continue;
    if (isAnswered(call)) wanted.add(source);
    else if (passage.to !== undefined) {
      sources.getOrInsertComputed(passage.to, () => []).push(source);
    }
  }
  // A set also iterates over what is added meanwhile, so this ends with all of them.
  for (const state of wanted) {
    for (const source of sources.get(state) ?? []) wanted.add(source);
  }
  return wanted;
}
