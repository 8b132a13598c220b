// Finds what a wrong answer should have been. The checker only proves that no order of the calls
// gives all answers. This file follows every order at once, answer by answer, up to the first
// answer that no order gives. What the model would have answered there is the expected answer. It
// needs only `apply`, so it works for any model.

import type { Json } from "../../core/data/data.ts";
import { shortenerOf, type Truncation } from "../report/narrative/abbreviations.ts";
import { anyResult, byAnswer, type Call, isObject } from "./history.ts";
import type { Model } from "./model.ts";
import { isEqual } from "../../core/data/equal.ts";

/** What should have happened, and what did, in words. */
export interface Mismatch {
  /** The text after "expected", such as `total to be at least 6`. */
  readonly expected: string;
  /** The text after "got", such as `4`. */
  readonly seen: string;
}

/** An answer that cannot follow those before it. */
export interface WrongAnswer extends Mismatch {
  readonly call: Call;
  /** Every answer that would have been right; empty if there were too many orders to try. */
  readonly possible: readonly Json[];
}

/** The limit on calls of the model's `apply`, which take about a fifth of a second in all. */
const stepsMaxDefault = 100_000;

/** How many possible answers are listed, and how long each may be. */
const listedMax = 4;
const valueCut: Truncation = { lengthMax: 120, start: 80, end: 30 };

/**
 * The first wrong answer of a history that is not linearizable.
 *
 * @param clash The answers that the checker has found to contradict each other.
 */
export function findWrongAnswer<S>(
  history: readonly Call[],
  model: Model<S>,
  clash: readonly Call[],
  stepsMax = stepsMaxDefault,
): WrongAnswer | undefined {
  const last = byAnswer(clash).at(-1);
  if (last === undefined) return undefined;
  const partOf = ({ operation }: Call) => model.partition?.(operation);
  const calls = history.filter((call) => partOf(call) === partOf(last));
  const { call, possible } = new Orders(model, stepsMax).follow(calls) ??
    { call: last, possible: [] };
  return { call, possible, ...compareAnswers(possible, call.result ?? null) };
}

/** The outcome of one order of the calls so far. */
interface Order<S> {
  readonly state: S;
  /** By index, the results of calls that have taken effect but are not answered yet. */
  readonly owed: ReadonlyMap<number, Json>;
  /** The calls that have taken effect and never get an answer: a bit for each index. */
  readonly spent: bigint;
}

class Orders<S> {
  readonly #model: Model<S>;
  #stepsLeft: number;

  constructor(model: Model<S>, stepsMax: number) {
    this.#model = model;
    this.#stepsLeft = stepsMax;
  }

  /**
   * Finds the first answer that no order gives; undefined if all fit, or the steps run out.
   */
  follow(calls: readonly Call[]): Pick<WrongAnswer, "call" | "possible"> | undefined {
    const model = this.#model;
    const waiting = calls.filter(({ returnUs, operation }) =>
      returnUs !== undefined || model.isRead?.(operation) !== true
    ).sort((a, b) => a.invokeUs - b.invokeUs);
    const open = new Map<number, Call>();
    let invoked = 0;
    let orders: Order<S>[] = [{ state: model.initial(), owed: new Map(), spent: 0n }];
    for (const call of byAnswer(waiting)) {
      for (let next; (next = waiting[invoked]) && next.invokeUs <= (call.returnUs ?? 0);) {
        open.set(invoked++, next);
      }
      const [index = 0] = [...open].find(([, each]) => each === call) ?? [];
      const reached = this.#extend(orders, open, index);
      if (reached === undefined) return undefined;
      open.delete(index);
      orders = reached
        .filter(({ owed }) => call.result === anyResult || isEqual(owed.get(index), call.result))
        .map((order) => ({ ...order, owed: without(order.owed, index) }));
      if (orders.length > 0) continue;
      const results = reached.map(({ owed }) => owed.get(index) ?? null);
      return { call, possible: distinct(results) };
    }
    return undefined;
  }

  /** Applies the open calls in every order, until the call with this index has taken effect. */
  #extend(
    orders: readonly Order<S>[],
    open: ReadonlyMap<number, Call>,
    index: number,
  ): Order<S>[] | undefined {
    const known = new Map<string, bigint[]>();
    const queue = orders.filter((order) => this.#isNew(order, known));
    for (const order of queue) {
      if (order.owed.has(index)) continue;
      for (const [each, { operation, returnUs }] of open) {
        const bit = 1n << BigInt(each);
        if (order.owed.has(each) || (order.spent & bit) !== 0n) continue;
        if (this.#stepsLeft-- <= 0) return undefined;
        const { state, result } = this.#model.apply(order.state, operation);
        const next = returnUs === undefined
          ? { ...order, state, spent: order.spent | bit }
          : { ...order, state, owed: new Map(order.owed).set(each, result) };
        if (this.#isNew(next, known)) queue.push(next);
      }
    }
    return queue.filter(({ owed }) => owed.has(index));
  }

  /**
   * Whether an order is worth following. It is not if another reached the same state with a subset
   * of its unanswered calls, since those need never happen.
   */
  #isNew({ state, owed, spent }: Order<S>, known: Map<string, bigint[]>): boolean {
    const key = JSON.stringify([this.#model.encode(state), [...owed].sort(([a], [b]) => a - b)]);
    const others = known.getOrInsertComputed(key, () => []);
    this.#stepsLeft -= others.length >> 5;
    if (others.some((other) => (other & spent) === other)) return false;
    others.push(spent);
    return true;
  }
}

function without(owed: ReadonlyMap<number, Json>, index: number): Map<number, Json> {
  const rest = new Map(owed);
  rest.delete(index);
  return rest;
}

function distinct(values: readonly Json[]): Json[] {
  return [...new Map(values.map((value) => [JSON.stringify(value), value])).values()];
}

/**
 * Describes how an answer differs from all possible ones. If only one field differs, it names that
 * field.
 */
export function compareAnswers(
  possible: readonly Json[],
  seen: Json,
  path: readonly string[] = [],
): Mismatch {
  if (possible.length === 0) {
    return { expected: "an answer that agrees with the other calls", seen: show(seen) };
  }
  if (isObject(seen) && possible.every(isObject)) {
    const [field, ...others] = [...new Set([seen, ...possible].flatMap(Object.keys))]
      .filter((field) => possible.some((each) => !isEqual(each[field], seen[field])));
    const values = possible.map((each) => each[field ?? ""]).filter((each) => each !== undefined);
    const value = seen[field ?? ""];
    const isEverywhere = value !== undefined && values.length === possible.length;
    if (field !== undefined && others.length === 0 && isEverywhere) {
      return compareAnswers(distinct(values), value, [...path, field]);
    }
  }
  const subject = path.length === 0 ? "" : `${path.join(".")} to be `;
  const all = [seen, ...possible.slice(0, listedMax + 1)];
  return { expected: subject + describeValues(possible, seen), seen: show(seen, all) };
}

function describeValues(values: readonly Json[], seen: Json): string {
  if (!values.every((value) => typeof value === "number")) return listValues(values, seen);
  const sorted = values.toSorted((a, b) => a - b);
  const least = sorted[0] ?? 0;
  const most = sorted.at(-1) ?? 0;
  if (typeof seen !== "number" || least === most) return listValues(sorted, seen);
  if (seen < least) return `at least ${least}`;
  if (seen > most) return `at most ${most}`;
  if (sorted.length <= listedMax) return listValues(sorted, seen);
  const above = sorted.findIndex((value) => value > seen);
  return `one of ${sorted.length} values, of which ${sorted[above - 1]} and ${
    sorted[above]
  } are nearest`;
}

function listValues(values: readonly Json[], seen: Json): string {
  const first = values.slice(0, listedMax + 1);
  const listed = first.map((value) => show(value, [seen, ...first]));
  const more = values.length - listedMax;
  if (more > 1) listed[listedMax] = `one of ${more} others`;
  const last = listed.pop();
  return listed.length === 0 ? `${last}` : `${listed.join(", ")} or ${last}`;
}

/** Formats a value as abridged JSON that still differs from that of the other values in `all`. */
function show(value: Json, all: readonly Json[] = [value]): string {
  return shortenerOf(all.map((each) => JSON.stringify(each)), valueCut)(JSON.stringify(value));
}

/** Describes a wrong answer in one line. */
export function describeWrongAnswer({ call, expected, seen }: WrongAnswer): string {
  return `For ${show(call.operation)} of ${call.client}: expected ${expected}, got ${seen}`;
}
