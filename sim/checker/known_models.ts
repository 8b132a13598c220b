// The models by which `ovid judge` knows the histories of other programs, and how their calls read in the words of a
// model. An operation is one of Ovid's own machines, or `{ f, value }`, as Jepsen writes it.

import type { z } from "zod";
import type { Json } from "../../core/data.ts";
import { counterOperation, counterResult } from "../../agents/machine/counter.ts";
import { kvOperation, kvResult } from "../../agents/machine/kv.ts";
import { type Call, isObject, type JsonObject } from "./history.ts";
import type { Verdict } from "./linearizable.ts";
import { counterModel, kvModel, type Model } from "./model.ts";

/** The part of a call that a model looks at. */
type Words = Pick<Call, "operation" | "result"> & {
  /** For a call that tells nothing: without an answer, a read may have happened at any time, or never. */
  readonly returnUs?: undefined;
};

interface Reader {
  readonly name: string;
  readonly model: Model<unknown>;
  /** Translates a call; undefined if the model does not know the operation, or the form of its result. */
  read(operation: Json, result: Json | undefined): Words | undefined;
}

/** A history in the words of a model. */
export interface Translation {
  readonly model: Model<unknown>;
  /** The translated calls, each with its original. */
  readonly calls: ReadonlyMap<Call, Call>;
}

/**
 * Translates a history for the model with this name; without a name, for the first that knows all operations.
 *
 * @throws {SyntaxError} if the model does not know an operation, with the call.
 */
export function translate(history: readonly Call[], name?: string): Translation {
  const told = history.map(({ operation, result }) =>
    [inKeyOrder(operation), result === undefined ? undefined : inKeyOrder(result)] as const
  );
  let farthest = -1;
  for (const reader of readers) {
    if (name !== undefined && reader.name !== name) continue;
    const calls = new Map<Call, Call>();
    for (const [index, call] of history.entries()) {
      const [operation = null, result] = told[index] ?? [];
      const words = reader.read(operation, result);
      if (words === undefined) break;
      calls.set({ ...call, ...words }, call);
    }
    if (calls.size === history.length) return { model: reader.model, calls };
    farthest = Math.max(farthest, calls.size);
  }
  const { client, operation, result } = history[farthest] ?? {};
  const answer = result === undefined ? "" : ` and gets ${JSON.stringify(result).slice(0, 60)}`;
  throw new SyntaxError(
    `Cannot judge history by ${name === undefined ? "any known model" : `the model ${name}`}: ` +
      `client ${client} calls ${
        JSON.stringify(operation)
      }${answer}, see ovid judge --help for the operations`,
  );
}

/** The same JSON with sorted keys. Two maps are equal in whatever order a program writes their keys. */
function inKeyOrder(value: Json): Json {
  if (Array.isArray(value)) return value.map(inKeyOrder);
  if (!isObject(value)) return value;
  return Object.fromEntries(
    Object.keys(value).sort().map((key) => [key, inKeyOrder(value[key] ?? null)]),
  );
}

/** The verdict on a translated history, with the calls as they were before. */
export function inOriginal(verdict: Verdict, calls: Translation["calls"]): Verdict {
  if (verdict.kind !== "not linearizable") return verdict;
  const originals = (some: readonly Call[]) => some.map((call) => calls.get(call) ?? call);
  // A key is text in the words of a model: "x" in quotes, so that it is not taken for a number.
  const part = verdict.part.replace(/^"(.*)"$/, "$1");
  return { ...verdict, part, clash: originals(verdict.clash), others: originals(verdict.others) };
}

export const knownModels: readonly string[] = ["kv", "register", "counter", "log", "mutex"];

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
  {
    name: "register",
    model: kvModel,
    read: (operation, result) => readRegister("", wordsOf(operation), result),
  },
  {
    name: "kv",
    model: kvModel,
    read(operation, result) {
      const { key: name, ...words } = isObject(operation) ? operation : {};
      if (name !== undefined) return readRegister(JSON.stringify(name), wordsOf(words), result);
      // With Jepsen's independent keys, each value is a pair of the key and the value proper.
      const { f, value } = wordsOf(operation);
      if (!Array.isArray(value) || value.length !== 2) return undefined;
      const [key = null, inner = null] = value;
      const found = Array.isArray(result) ? result[1] : result;
      return readRegister(JSON.stringify(key), { f, value: inner }, found);
    },
  },
  { name: "kv", model: kvModel, read: readMaelstrom },
  gathering<number>("counter", {
    verb: "add",
    initial: 0,
    add: (total, amount) => total + Number(amount),
    // Sums of fractions depend on the order of the additions.
    fits: (_verb, value) => Number.isSafeInteger(value),
  }),
  gathering<readonly Json[]>("log", {
    verb: "append",
    initial: [],
    add: (list, value) => [...list, value],
    fits: (verb, value) => verb === "append" || Array.isArray(value),
  }),
  {
    name: "mutex",
    model: kvModel,
    read(operation, result) {
      const { f } = wordsOf(operation);
      const mutex = { key: "", value: "held" };
      if (f === "acquire") {
        return answered({ kind: "cas", expected: null, ...mutex }, result, { kind: "stored" });
      }
      if (f !== "release") return undefined;
      return answered({ kind: "delete", key: "" }, result, { kind: "deleted", existed: true });
    },
  },
];

/** Reads calls of one of Ovid's own machines. */
function readOwn(operations: z.ZodType, results: z.ZodType): Reader["read"] {
  return (operation, result) => {
    const isKnown = operations.safeParse(operation).success &&
      (result === undefined || results.safeParse(result).success);
    return isKnown ? { operation, result } : undefined;
  };
}

/** An operation as Jepsen writes it. One with other fields is unknown: they could matter. */
function wordsOf(operation: Json | JsonObject): { readonly f: Json; readonly value: Json } {
  const { f = null, value = null, ...rest } = isObject(operation) ? operation : {};
  return Object.keys(rest).length === 0 ? { f, value } : { f: null, value: null };
}

/** An operation that says no more than that it was done. */
function answered(operation: Json, result: Json | undefined, done: Json): Words {
  return { operation, result: result === undefined ? undefined : done };
}

function readRegister(
  key: string,
  { f, value }: { readonly f: Json; readonly value: Json },
  result: Json | undefined,
): Words | undefined {
  const stored = { kind: "stored" };
  if (f === "write" && value !== null) {
    return answered({ kind: "put", key, value: JSON.stringify(value) }, result, stored);
  }
  // A swap that failed should have been left out.
  if (f === "cas" && result !== false && Array.isArray(value) && value.length === 2) {
    const [expected, next] = value.map((each) => each === null ? null : JSON.stringify(each));
    if (expected === undefined || typeof next !== "string") return undefined;
    return answered({ kind: "cas", key, expected, value: next }, result, stored);
  }
  if (f !== "read" || value !== null) return undefined;
  const found = result === null ? null : JSON.stringify(result);
  return {
    operation: { kind: "get", key },
    result: result === undefined ? undefined : { kind: "value", value: found },
  };
}

/** Reads a request of Maelstrom's workload lin-kv, and the answer. */
function readMaelstrom(operation: Json, result: Json | undefined): Words | undefined {
  const { type, key = null, value = null, from = null, to = null } = isObject(operation)
    ? operation
    : {};
  const answer = result !== undefined && isObject(result) ? result : undefined;
  const name = JSON.stringify(key);
  if (answer?.["type"] === "error" && type !== undefined) {
    const isMissing = answer["code"] === 20 && type !== "write";
    // Any other error says that nothing has happened, and nothing of the value.
    return isMissing
      ? readRegister(name, { f: "read", value: null }, null)
      : { operation: { kind: "get", key: name }, result: undefined, returnUs: undefined };
  }
  if (type === "read") {
    return readRegister(name, { f: "read", value: null }, answer && (answer["value"] ?? null));
  }
  const words = type === "cas" ? { f: type, value: [from, to] } : { f: type ?? null, value };
  return words.f === "write" || words.f === "cas" ? readRegister(name, words, answer) : undefined;
}

/** A machine that gathers values, with an operation that adds one and answers nothing, and one that reads it all. */
function gathering<S extends Json>(
  name: string,
  { verb, initial, add, fits }: {
    readonly verb: string;
    readonly initial: S;
    readonly add: (state: S, value: Json) => S;
    /** Whether it can add this value, or answer it to a read. */
    readonly fits: (verb: string, value: Json) => boolean;
  },
): Reader {
  const model: Model<S> = {
    initial: () => initial,
    apply(state, operation) {
      const { f, value } = wordsOf(operation);
      return f === "read" ? { state, result: state } : { state: add(state, value), result: null };
    },
    encode: (state) => JSON.stringify(state),
    isSum: typeof initial === "number",
    isRead: (operation) => wordsOf(operation).f === "read",
    passage(operation, result) {
      if (wordsOf(operation).f !== "read") return { from: "any" };
      if (result === undefined) return { from: "some" };
      const state = JSON.stringify(result);
      return { from: { only: state }, to: state };
    },
  };
  return {
    name,
    model,
    read(operation, result) {
      const { f, value } = wordsOf(operation);
      if (f === "read") {
        return result === undefined || fits(f, result) ? { operation, result } : undefined;
      }
      return f === verb && fits(f, value) ? answered(operation, result, null) : undefined;
    },
  };
}
