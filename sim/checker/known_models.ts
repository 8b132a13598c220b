// The models with which `ovid judge` checks the histories of other programs, and the translation of
// their calls into each model's operations. An operation is that of a built-in machine, or
// `{ f, value }`, as Jepsen writes it.

import type { z } from "zod";
import type { Json } from "../../core/data/data.ts";
import { assert } from "../../core/error.ts";
import { printable } from "../../core/text/escape.ts";
import { counterOperation, counterResult } from "../../agents/machine/counter.ts";
import { kvOperation, kvResult } from "../../agents/machine/kv.ts";
import { asInCode, type OptionNamer } from "../../core/text/option_name.ts";
import { type Call, isObject, type JsonObject } from "./history.ts";
import type { Verdict } from "./linearizable.ts";
import { counterModel, kvModel, type Model } from "./model.ts";
import { textModel, type TextOperation } from "./text_model.ts";
import { isEqual } from "../../core/data/equal.ts";

/** The part of a call that a model looks at. */
type ModelCall = Pick<Call, "operation" | "result"> & {
  /**
   * Set to undefined for a call whose answer says nothing about the state. The checker then treats
   * the call as a read that was never answered.
   */
  readonly returnUs?: undefined;
};

interface Reader {
  readonly name: string;
  readonly model: Model<unknown> | ((translated: readonly Call[]) => Model<unknown>);
  /**
   * Whether the reader is used only if its model is named, since another model would read the same
   * calls differently.
   */
  readonly isOnlyByName?: boolean;
  /**
   * Translates a call; undefined if the model does not know the operation, or the form of its
   * result.
   */
  read(operation: Json, result: Json | undefined): ModelCall | undefined;
}

/** A history translated into a model's operations. */
export interface Translation {
  readonly model: Model<unknown>;
  /** The translated calls, each with its original. */
  readonly calls: ReadonlyMap<Call, Call>;
}

/**
 * Translates a history for the model with this name; without a name, for the first that knows all
 * operations.
 *
 * @param whereIs Names the place of a call in its file.
 * @throws {SyntaxError} if the model does not know an operation, with the call.
 */
export function translate(
  history: readonly Call[],
  name?: string,
  whereIs?: (call: Call) => string,
  nameOption: OptionNamer = asInCode,
): Translation {
  const told = history.map(({ operation, result }) =>
    [inKeyOrder(operation), result === undefined ? undefined : inKeyOrder(result)] as const
  );
  let farthest = { calls: 0, name };
  for (const reader of readers) {
    if (name === undefined ? reader.isOnlyByName : reader.name !== name) continue;
    const calls = new Map<Call, Call>();
    for (const [index, call] of history.entries()) {
      const [operation = null, result] = told[index] ?? [];
      const translated = reader.read(operation, result);
      if (translated === undefined) break;
      calls.set({ ...call, ...translated }, call);
    }
    if (calls.size === history.length) {
      const { model } = reader;
      return { model: typeof model === "function" ? model([...calls.keys()]) : model, calls };
    }
    if (calls.size > farthest.calls) farthest = { calls: calls.size, name: reader.name };
  }
  const call = history[farthest.calls];
  assert(call !== undefined, "a history that no model knows has a call");
  const brief = (value: Json) => JSON.stringify(value).replace(/(?<=^.{100}).+/s, "...");
  const answer = call.result === undefined ? "" : ` and gets ${brief(call.result)}`;
  const known = [...operationsOf].filter(([each]) => each === (farthest.name ?? each))
    .map(([each, operations]) => `${each} has ${operations}`).join("; ");
  throw new SyntaxError(printable(
    `Cannot judge history by ${name === undefined ? "any known model" : `the model ${name}`}: ` +
      `client ${call.client} calls ${brief(call.operation)}${answer}` +
      `${whereIs === undefined ? "" : ` in ${whereIs(call)}`}. ` +
      `${
        name === undefined && farthest.name !== undefined
          ? `The calls before it fit ${farthest.name}, and `
          : "The model "
      }` +
      `${known}. For anything else, give a model of your own with ${nameOption("model", "FILE")}`,
  ));
}

/**
 * The same JSON with sorted keys. Two maps are equal in whatever order a program writes their keys.
 */
export function inKeyOrder(value: Json): Json {
  if (Array.isArray(value)) return value.map(inKeyOrder);
  if (!isObject(value) || JSON.isRawJSON(value)) return value;
  return Object.fromEntries(
    Object.keys(value).sort().map((key) => [key, inKeyOrder(value[key] ?? null)]),
  );
}

/** The verdict on a translated history, with the calls as they were before. */
export function inOriginal(verdict: Verdict, calls: Translation["calls"]): Verdict {
  if (verdict.kind !== "not linearizable") return verdict;
  const originals = (some: readonly Call[]) => some.map((call) => calls.get(call) ?? call);
  // A translated key is JSON text, so that the string "1" differs from the number 1. Strip its
  // quotes.
  const part = verdict.part.replace(/^"(.*)"$/, "$1");
  return { ...verdict, part, clash: originals(verdict.clash), others: originals(verdict.others) };
}

const operationsOf: ReadonlyMap<string, string> = new Map([
  ["kv", "read, write V and cas [OLD NEW] with a key, or get, put TEXT and append TEXT"],
  ["register", "read, write V and cas [OLD NEW], where V and NEW are not null"],
  ["counter", "add N and read, in whole numbers"],
  ["log", "append V, and read, which gives a list"],
  ["mutex", "acquire and release"],
]);

export const knownModels: readonly string[] = [...operationsOf.keys()];

const readers: readonly Reader[] = [
  {
    name: "kv",
    model: kvModel,
    read: readOwn(kvOperation, kvResult),
  },
  {
    name: "counter",
    model: counterModel,
    read: readOwn(counterOperation, counterResult),
  },
  // These come before the register readers, whose initial value is not the empty string.
  ...textReaders({ get: "get", put: "put", append: "append" }),
  { name: "register", model: kvModel, read: readOneRegister((value) => value === null) },
  { name: "kv", model: kvModel, read: readKeyed },
  // A read may be invoked with a placeholder, or with its answer. But a pair is more likely
  // `[key, value]`, so it counts as a register's value only if that model is named.
  { name: "register", model: kvModel, read: readOneRegister((value) => !isPair(value)) },
  { name: "register", model: kvModel, read: readOneRegister(() => true), isOnlyByName: true },
  { name: "kv", model: kvModel, read: readMaelstrom },
  accumulatorReader<number>("counter", {
    verb: "add",
    initial: 0,
    add: (total, amount) => total + Number(amount),
    // Accept only integers, since a sum of fractions depends on the order of the additions.
    fits: (_verb, value) => Number.isSafeInteger(value),
  }),
  accumulatorReader<readonly Json[]>("log", {
    verb: "append",
    initial: [],
    add: (list, value) => [...list, value],
    fits: (verb, value) => verb === "append" || Array.isArray(value),
  }),
  {
    name: "mutex",
    model: kvModel,
    read(operation, result) {
      const { f } = jepsenOperationOf(operation);
      const mutex = { key: "", value: "held" };
      if (f === "acquire") {
        return answered({ kind: "cas", expected: null, ...mutex }, result, { kind: "stored" });
      }
      if (f !== "release") return undefined;
      return answered({ kind: "delete", key: "" }, result, { kind: "deleted", existed: true });
    },
  },
  ...textReaders({ read: "get", write: "put", append: "append" }),
];

export const isPair = (value: Json | undefined): value is readonly [Json, Json] =>
  Array.isArray(value) && value.length === 2;

/** @param mayInvoke Whether a read may be invoked with this value, which is then ignored. */
function readOneRegister(mayInvoke: (value: Json) => boolean): Reader["read"] {
  return (operation, result) => {
    const fields = jepsenOperationOf(operation);
    return fields.f === "read" && !mayInvoke(fields.value)
      ? undefined
      : readRegister("", fields, result);
  };
}

function readKeyed(operation: Json, result: Json | undefined): ModelCall | undefined {
  const keyed = withoutKey(operation, result);
  return keyed && readRegister(keyed.key, jepsenOperationOf(keyed.operation), keyed.result);
}

/**
 * Splits the key from a call. The key is a field, or with Jepsen's independent keys the first half
 * of each value.
 */
function withoutKey(
  operation: Json,
  result: Json | undefined,
): { key: string; operation: JsonObject; result: Json | undefined } | undefined {
  const { key: name, ...fields } = isObject(operation) ? operation : {};
  if (name !== undefined) return { key: JSON.stringify(name), operation: fields, result };
  const { f, value } = jepsenOperationOf(operation);
  const isKeyAlone = f === "read" && value !== null && !Array.isArray(value);
  if (!isPair(value) && !isKeyAlone) return undefined;
  const [key, inner] = isPair(value) ? value : [value, null];
  const isKeyed = isPair(result) && isEqual(result[0], key);
  // An answer about another key, or a bare list, has no clear meaning.
  if (f === "read" && Array.isArray(result) && !isKeyed) return undefined;
  return {
    key: JSON.stringify(key),
    operation: { ...fields, value: inner },
    result: isKeyed ? result[1] : result,
  };
}

/**
 * Readers for calls on strings, with and without a key. Programs answer a get of a missing key with
 * "" or with null.
 */
function textReaders(verbs: Readonly<Record<string, TextOperation["verb"]>>): Reader[] {
  const known = new Map(Object.entries(verbs));
  const read = (hasKeys: boolean): Reader["read"] => (whole, answer) => {
    const verb = known.get(String(isObject(whole) && whole["f"]).toLowerCase());
    const keyed = hasKeys
      ? withoutKey(whole, answer)
      : { key: "", operation: whole, result: answer };
    if (keyed === undefined) return undefined;
    const { key, operation, result } = keyed;
    const { f: plain, value } = jepsenOperationOf(operation);
    if (verb === undefined || plain === null) return undefined;
    if (verb !== "get") {
      return typeof value === "string"
        ? answered({ verb, key, text: value }, result, null)
        : undefined;
    }
    if (result !== undefined && result !== null && typeof result !== "string") return undefined;
    return { operation: { verb, key, text: "" }, result: result === null ? "" : result };
  };
  return [true, false].map((hasKeys) => ({ name: "kv", model: textModel, read: read(hasKeys) }));
}

/** Reads calls of one of Ovid's own machines. */
function readOwn(operations: z.ZodType, results: z.ZodType): Reader["read"] {
  return (operation, result) => {
    const isKnown = operations.safeParse(operation).success &&
      (result === undefined || results.safeParse(result).success);
    return isKnown ? { operation, result } : undefined;
  };
}

/**
 * Parses an operation as Jepsen writes it. One with extra fields counts as unknown, since they
 * could matter.
 */
function jepsenOperationOf(
  operation: Json | JsonObject,
): { readonly f: Json; readonly value: Json } {
  const { f = null, value = null, ...rest } = isObject(operation) ? operation : {};
  if (typeof f !== "string" || Object.keys(rest).length > 0) return { f: null, value: null };
  return { f: verbOf(f), value };
}

/** The word that the models have for the `f` of an operation. */
export function verbOf(f: string): string {
  const word = f.toLowerCase();
  return synonyms.get(word) ?? word;
}

const synonyms: ReadonlyMap<string, string> = new Map([
  ["get", "read"],
  ["put", "write"],
  ["set", "write"],
  ["lock", "acquire"],
  ["unlock", "release"],
]);

/** A translated call, whose result is `done` if the original has any result. */
function answered(operation: Json, result: Json | undefined, done: Json): ModelCall {
  return { operation, result: result === undefined ? undefined : done };
}

function readRegister(
  key: string,
  { f, value }: { readonly f: Json; readonly value: Json },
  result: Json | undefined,
): ModelCall | undefined {
  const stored = { kind: "stored" };
  if (f === "write" && value !== null) {
    return answered({ kind: "put", key, value: JSON.stringify(value) }, result, stored);
  }
  // A cas with the result false is not accepted: a failed one should have ended with `:fail`.
  if (f === "cas" && result !== false && Array.isArray(value) && value.length === 2) {
    const [expected, next] = value.map((each) => each === null ? null : JSON.stringify(each));
    if (expected === undefined || typeof next !== "string") return undefined;
    return answered({ kind: "cas", key, expected, value: next }, result, stored);
  }
  if (f !== "read") return undefined;
  const found = result === null ? null : JSON.stringify(result);
  return answered({ kind: "get", key }, result, { kind: "value", value: found });
}

/** Reads a request of Maelstrom's workload lin-kv, and the answer. */
function readMaelstrom(operation: Json, result: Json | undefined): ModelCall | undefined {
  const { type, key = null, value = null, from = null, to = null } = isObject(operation)
    ? operation
    : {};
  const answer = result !== undefined && isObject(result) ? result : undefined;
  const name = JSON.stringify(key);
  if (answer?.["type"] === "error" && type !== undefined) {
    const isMissing = answer["code"] === 20 && type !== "write";
    // Any other error means that nothing happened, and says nothing about the value, so it becomes
    // an unanswered read.
    return isMissing
      ? readRegister(name, { f: "read", value: null }, null)
      : { operation: { kind: "get", key: name }, result: undefined, returnUs: undefined };
  }
  if (type === "read") {
    return readRegister(name, { f: "read", value: null }, answer && (answer["value"] ?? null));
  }
  const fields = type === "cas" ? { f: type, value: [from, to] } : { f: type ?? null, value };
  return fields.f === "write" || fields.f === "cas"
    ? readRegister(name, fields, answer)
    : undefined;
}

/**
 * A reader for a machine that accumulates values: `verb` adds one and returns nothing, and `read`
 * returns the whole state.
 */
function accumulatorReader<S extends Json>(
  name: string,
  { verb, initial, add, fits }: {
    readonly verb: string;
    readonly initial: S;
    readonly add: (state: S, value: Json) => S;
    /** Whether the value is valid as the argument of `verb`, or as the result of a read. */
    readonly fits: (verb: string, value: Json) => boolean;
  },
): Reader {
  const model: Model<S> = {
    initial: () => initial,
    apply(state, operation) {
      const { f, value } = jepsenOperationOf(operation);
      return f === "read" ? { state, result: state } : { state: add(state, value), result: null };
    },
    encode: (state) => JSON.stringify(state),
    isSum: typeof initial === "number",
    isRead: (operation) => jepsenOperationOf(operation).f === "read",
    passage(operation, result) {
      if (jepsenOperationOf(operation).f !== "read") return { from: "any" };
      if (result === undefined) return { from: "some" };
      const state = JSON.stringify(result);
      return { from: { only: state }, to: state };
    },
  };
  return {
    name,
    model,
    read(operation, result) {
      const { f, value } = jepsenOperationOf(operation);
      if (f === "read") {
        return result === undefined || fits(f, result) ? { operation, result } : undefined;
      }
      return f === verb && fits(f, value) ? answered(operation, result, null) : undefined;
    },
  };
}
