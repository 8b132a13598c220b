// The history of a run as its clients saw it: each request, its answer, and when. A linearizability
// checker may look at nothing else. It is written as JSON lines, so that other checkers can read
// it.

import { assert, messageOf } from "../../core/error.ts";
import { copyJson, type Json } from "../../core/data/data.ts";
import { readJson } from "../../core/data/json.ts";
import { describeIssues, validate } from "../../core/schema/schema.ts";
import { z } from "zod";
import { withoutByteOrderMark } from "../../core/text/byte_order_mark.ts";

/** One operation that a client asked for. */
export interface Call {
  /** The client that asked, by the name that the workload gave it. */
  readonly client: string;
  /** What was asked, as the model takes it. */
  readonly operation: Json;
  /** What the client was told; undefined without an answer. */
  readonly result: Json | undefined;
  /** When the client asked, in microseconds of virtual time. */
  readonly invokeUs: number;
  /**
   * When the answer came; undefined if none did. The operation may then have happened at any time
   * after `invokeUs`, or never.
   */
  readonly returnUs: number | undefined;
}

/**
 * The client of a call, without its suffix. A client that gives up a request continues under a new
 * name, `ann.1` after `ann.0`.
 */
export const personOf = ({ client }: Pick<Call, "client">): string => client.replace(/\.\d+$/, "");

/** The calls that have answers, in the order in which those came. */
export const byAnswer = (calls: readonly Call[]): Call[] =>
  calls.filter(({ returnUs }) => returnUs !== undefined)
    .sort((a, b) => (a.returnUs ?? 0) - (b.returnUs ?? 0));

/** A wildcard result: the call took effect before it returned, and any result is right. */
export const anyResult: Json = Object.freeze({});

/** How many calls a history holds by default. */
export const callsMaxDefault = 1_000_000;

type Entry = { -readonly [Part in keyof Call]: Call[Part] };

/**
 * Records the history of a run.
 *
 * @example
 * ```ts
 * import { History } from "./history.ts";
 *
 * const history = new History();
 * const put = history.invoke("c1", { kind: "put", key: "x", value: "1" }, 10);
 * history.answer(put, { kind: "stored" }, 25);
 * const lost = history.invoke("c2", { kind: "get", key: "x" }, 20);
 * history.fail(lost); // The client was told that it certainly did not happen.
 * console.log(history.calls().length); // 1
 * ```
 */
export class History {
  readonly #callsMax: number;
  readonly #entries = new Map<number, Entry>();
  #invocations = 0;

  /**
   * Makes an empty history, with a limit.
   *
   * @throws {RangeError} if `callsMax` is not a whole number from 1.
   */
  constructor(callsMax = callsMaxDefault) {
    if (!Number.isSafeInteger(callsMax) || callsMax < 1) {
      throw new RangeError(`Cannot keep a history of ${callsMax} calls, expected at least 1`);
    }
    this.#callsMax = callsMax;
  }

  /** How many calls the history holds. */
  get size(): number {
    return this.#entries.size;
  }

  /**
   * Records a client's request, and returns the id of the call.
   *
   * @throws {RangeError} if the history is full.
   */
  invoke(client: string, operation: Json, nowUs: number): number {
    assert(Number.isSafeInteger(nowUs) && nowUs >= 0, "the time of a call is whole microseconds");
    if (this.#entries.size >= this.#callsMax) {
      throw new RangeError(`Cannot keep more than ${this.#callsMax} calls in a history`);
    }
    const id = this.#invocations++;
    this.#entries.set(id, {
      client,
      operation: copyJson(operation),
      invokeUs: nowUs,
      result: undefined,
      returnUs: undefined,
    });
    return id;
  }

  /** Records the answer to a call. */
  answer(id: number, result: Json, nowUs: number): void {
    const entry = this.#open(id);
    assert(
      Number.isSafeInteger(nowUs) && nowUs >= entry.invokeUs,
      "an answer comes at a whole microsecond, not before its call",
    );
    entry.result = result === anyResult ? result : copyJson(result);
    entry.returnUs = nowUs;
  }

  /** Drops a call that certainly did not happen. */
  fail(id: number): void {
    this.#open(id);
    this.#entries.delete(id);
  }

  /** All calls so far, in the order of their invocation. Later changes do not affect them. */
  calls(): Call[] {
    return Array.from(this.#entries.values(), (entry) => ({ ...entry }));
  }

  #open(id: number): Entry {
    const entry = this.#entries.get(id);
    assert(entry !== undefined, "a call that ends was invoked, and did not fail before");
    assert(entry.returnUs === undefined, "a call ends once");
    return entry;
  }
}

/**
 * The lines of a written history, each with its line end: one JSON object per call, in the order of
 * invocation.
 */
export function* historyLines(calls: Iterable<Call>): Generator<string> {
  for (const { client, operation, result, invokeUs, returnUs } of calls) {
    yield JSON.stringify({ client, operation, result, invokeUs, returnUs }) + "\n";
  }
}

const time = z.int().min(0);
const callSchema = z.strictObject({
  client: z.string(),
  operation: z.custom<Json>((found) => found !== undefined, "expected any JSON"),
  result: z.custom<Json>().optional(),
  invokeUs: time,
  returnUs: time.optional(),
}).refine(({ invokeUs, returnUs = invokeUs }) => returnUs >= invokeUs, {
  error: "expected a time from invokeUs on",
  path: ["returnUs"],
}).refine(
  ({ result, returnUs }) => (result === undefined) === (returnUs === undefined),
  "expected both result and returnUs, or neither",
);

/**
 * Reads calls from JSON lines, as {@linkcode historyLines} writes them. Blank lines are skipped.
 *
 * @param name The name of the text in errors, such as its file name.
 * @throws {SyntaxError} if a line is not a call, with the number of the line.
 * @throws {RangeError} if there are more than `callsMax` calls.
 */
export function parseHistory(text: string, name: string, callsMax = callsMaxDefault): Call[] {
  const start = `Cannot read history ${JSON.stringify(name)}:`;
  const calls: Call[] = [];
  for (const [index, line] of withoutByteOrderMark(text).split("\n").entries()) {
    if (line.trim() === "") continue;
    if (calls.length >= callsMax) {
      throw new RangeError(`${start} it has more than ${callsMax} calls`);
    }
    let found: Json;
    try {
      // The copy rejects values that are nested too deep for later readers.
      found = copyJson(readJson(line) as Json);
    } catch (error) {
      throw new SyntaxError(`${start} line ${index + 1} is not JSON: ${messageOf(error)}`);
    }
    calls.push(readCall(found, line, (problem) => {
      throw new SyntaxError(`${start} line ${index + 1} ${problem}`);
    }));
  }
  return calls;
}

/** Validates a parsed value as a call. `text` is its JSON, which is checked for rounded numbers. */
export function readCall(found: Json, text: string, refuse: (problem: string) => never): Call {
  const verdict = validate(callSchema, found);
  if (!verdict.ok) return refuse(`is not a call: ${describeIssues(verdict.issues)}`);
  if (losesDigits(text)) {
    refuse("has a number with too many digits, which cannot be compared; write it as a string");
  }
  return { result: undefined, returnUs: undefined, ...verdict.value };
}

/** Matches JSON strings, so as to skip them, and integers so long that parsing may round them. */
const longNumbers = /"(?:[^"\\]|\\.)*"|(?<![\d.])-?\d{16,}(?![\d.eE])/g;

/**
 * Whether a whole number in a JSON text is rounded when it is read: two different ones may then be
 * equal.
 */
function losesDigits(text: string): boolean {
  const found = text.match(longNumbers) ?? [];
  return found.some((each) => !each.startsWith('"') && String(Number(each)) !== each);
}

export type JsonObject = { readonly [key: string]: Json | undefined };

export function isObject(value: Json): value is JsonObject {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
