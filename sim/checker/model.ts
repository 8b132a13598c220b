// The sequential model that a linearizability checker needs of a replicated machine, and the models
// of Ovid's own machines. Of the optional methods, `passage` keeps a history with many concurrent
// calls on one key decidable.

import { counter, type CounterOperation } from "../../agents/machine/counter.ts";
import { kv, type KvOperation } from "../../agents/machine/kv.ts";
import type { AnyMachine } from "../../agents/machine/machine.ts";
import { fieldsOf } from "../../core/data/record.ts";
import { anyResult, type Call } from "./history.ts";
import { decodeData, encodeData, type Json } from "../../core/data/data.ts";
import { isEqual } from "../../core/data/equal.ts";

/**
 * A sequential machine: what operations do and answer, one after the other. It must be
 * deterministic and must not change a state in place.
 */
export interface Model<S> {
  /** The state before the first operation. */
  initial(): S;
  /** Carries out one operation: the next state, and what the client must be told. */
  apply(state: S, operation: Json): { readonly state: S; readonly result: Json };
  /**
   * Encodes a state. Equal states must give equal texts, and states that any operation can tell
   * apart must give different ones.
   */
  encode(state: S): string;
  /**
   * The only part of the state that the operation concerns. A history is linearizable if that of
   * each part is (Herlihy and Wing call it locality), so parts are checked one by one, each from
   * the initial state.
   */
  partition?(operation: Json): string;
  /** Whether the operation is read-only. */
  isRead?(operation: Json): boolean;
  /**
   * What an operation with this result tells about the states before and after it; see
   * {@linkcode Passage}.
   */
  passage?(operation: Json, result: Json | undefined): Passage;
  /**
   * Whether the model is a counter: a state is encoded as a whole number, and an operation adds the
   * same amount to every state. With small amounts, the checker detects this by itself.
   */
  readonly isSum?: boolean;
}

/**
 * The precondition and postcondition of an operation with a given result, as encoded states. It
 * must be true; `{ from: "some" }` always is. For an unanswered operation the result is undefined,
 * and `from` describes the states that the operation would change.
 */
export interface Passage {
  /**
   * The states in which the operation can have this result: any state, none, exactly one, any but
   * one, or some that are hard to describe.
   */
  readonly from: "any" | "none" | "some" | { readonly only: string } | { readonly but: string };
  /** The state after the operation; undefined if several are possible. */
  readonly to?: string;
}

export function validateModel(value: unknown): string | undefined {
  if (typeof value !== "object" || value === null) return "it is not an object";
  const { initial, apply, encode, partition, isRead, passage } = value as Partial<Model<unknown>>;
  for (const [name, part] of Object.entries({ initial, apply, encode })) {
    if (typeof part !== "function") return `${name} is not a function`;
  }
  for (const [name, part] of Object.entries({ partition, isRead, passage })) {
    if (part !== undefined && typeof part !== "function") return `${name} is not a function`;
  }
  return undefined;
}

export function passageOf<S>({ operation, result }: Call, model: Model<S>): Passage {
  if (result !== anyResult) return model.passage?.(operation, result) ?? some;
  // With a wildcard result, the unanswered call's passage holds only if it is from "any": otherwise
  // it omits the states that the call would not change.
  const unanswered = model.passage?.(operation, undefined);
  return unanswered?.from === "any" ? unanswered : some;
}

/** The one state that a passage requires, if it names one. */
export function onlyIn({ from }: Passage): string | undefined {
  return typeof from === "object" && "only" in from ? from.only : undefined;
}

/** The one state that a passage excludes, if it names one. */
export function barredBy({ from }: Passage): string | undefined {
  return typeof from === "object" && "but" in from ? from.but : undefined;
}

/**
 * Whether a call leaves the state unchanged whenever it can have its result, as far as the model
 * tells.
 */
export function isInert<S>(call: Call, model: Model<S>, passage = passageOf(call, model)): boolean {
  if (model.isRead?.(call.operation) === true) return true;
  return passage.to !== undefined && onlyIn(passage) === passage.to;
}

const some: Passage = { from: "some" };
const none: Passage = { from: "none" };

/** The best model of a replicated machine. The built-in machines have their own, with `passage`. */
export function modelOf(machine: AnyMachine): Model<string> {
  if (machine === kv) return kvModel;
  if (machine === counter) return counterModel;
  return machineModel(machine);
}

/** A model of any replicated machine. With a machine's `key`, histories are checked key by key. */
export function machineModel(machine: AnyMachine): Model<string> {
  const { key } = machine;
  return {
    initial: () => encodeData(machine.initial()),
    apply(encoded, operation) {
      const state = decodeData(encoded);
      const result = machine.apply(state, operation);
      return { state: encodeData(state), result };
    },
    encode: (encoded) => encoded,
    isRead: (operation) => machine.isRead(operation),
    ...(key === undefined ? {} : { partition: (operation) => key(operation) }),
  };
}

// Histories come from machines that have checked their operations against these schemas.
const kvCall = (operation: Json): KvOperation => operation as KvOperation;
const counterCall = (operation: Json): CounterOperation => operation as CounterOperation;

type Value = string | null;

/** What a model's `apply` returns: the next state, and the result. */
export type ModelTransition<S> = ReturnType<Model<S>["apply"]>;

function applyToValue(found: Value, call: KvOperation): ModelTransition<Value> {
  switch (call.kind) {
    case "get":
      return { state: found, result: { kind: "value", value: found } };
    case "put":
      return { state: call.value, result: { kind: "stored" } };
    case "delete":
      return { state: null, result: { kind: "deleted", existed: found !== null } };
    case "cas":
      return found === call.expected
        ? { state: call.value, result: { kind: "stored" } }
        : { state: found, result: { kind: "differs", value: found } };
  }
}

// JSON, so that the text "null" is not mistaken for an absent value.
const encodeValue = (value: Value): string => JSON.stringify(value);

function kvPassage(call: KvOperation, result: Json | undefined): Passage {
  // A broken machine may answer any JSON, so its result is compared with the model's.
  const isAnswerAt = (value: Value) => isEqual(applyToValue(value, call).result, result);
  const absent = encodeValue(null);
  switch (call.kind) {
    case "get":
      return result === undefined ? some : readPassage(valueIn(result), isAnswerAt);
    case "put":
      if (result !== undefined && !isAnswerAt(null)) return none;
      return { from: "any", to: encodeValue(call.value) };
    case "delete":
      if (result === undefined) return { from: "any", to: absent };
      return isAnswerAt("") ? { from: { but: absent }, to: absent } : readPassage(null, isAnswerAt);
    case "cas":
      if (result !== undefined && !isAnswerAt(call.expected)) {
        return readPassage(valueIn(result), isAnswerAt);
      }
      return { from: { only: encodeValue(call.expected) }, to: encodeValue(call.value) };
  }
}

function valueIn(result: Json): Value | undefined {
  const { value } = fieldsOf(result);
  return typeof value === "string" || value === null ? value : undefined;
}

/** The passage of a read-only operation that saw `value`. */
function readPassage(value: Value | undefined, isAnswerAt: (value: Value) => boolean): Passage {
  if (value === undefined || !isAnswerAt(value)) return none;
  const state = encodeValue(value);
  return { from: { only: state }, to: state };
}

/**
 * The key-value machine, key by key: each key is a register with put, delete and compare-and-swap.
 * The model does not cover the answers of a full store. Checking is quick if each value is put only
 * once.
 */
export const kvModel: Model<string> = {
  initial: () => encodeValue(null),
  apply(encoded, operation) {
    const { state, result } = applyToValue(JSON.parse(encoded) as Value, kvCall(operation));
    return { state: encodeValue(state), result };
  },
  encode: (encoded) => encoded,
  partition: (operation) => kvCall(operation).key,
  isRead: (operation) => kvCall(operation).kind === "get",
  passage: (operation, result) => kvPassage(kvCall(operation), result),
};

/** The model of the built-in counter machine. */
export const counterModel: Model<string> = {
  initial: () => "0",
  apply(encoded, operation) {
    const { state, result } = addTo(Number(encoded), amountOf(operation));
    return { state: String(state), result };
  },
  encode: (encoded) => encoded,
  isRead: (operation) => counterCall(operation).kind === "read",
  isSum: true,
  passage(operation, result) {
    const amount = amountOf(operation);
    if (result === undefined) return amount === 0 ? some : { from: "any" };
    // The answer contains the total, so at most one state can have given it.
    const { total } = fieldsOf(result);
    if (typeof total !== "number") return none;
    for (const from of [total - amount, total]) {
      const after = addTo(from, amount);
      if (!Number.isSafeInteger(from) || !isEqual(after.result, result)) continue;
      return { from: { only: String(from) }, to: String(after.state) };
    }
    return none;
  },
};

function amountOf(operation: Json): number {
  const call = counterCall(operation);
  return call.kind === "add" ? call.amount : 0;
}

function addTo(state: number, amount: number): ModelTransition<number> {
  const total = state + amount;
  return Number.isSafeInteger(total)
    ? { state: total, result: { kind: "total", total } }
    : { state, result: { kind: "overflow", total: state } };
}
