// Reads the histories that Jepsen, Maelstrom and Knossos write: `history.edn`, one map for each event. Other programs
// may write the same events as JSON.

import { parseEDNString } from "edn-data";
import { copyJson, type Json } from "../../core/data.ts";
import { messageOf } from "../../core/error.ts";
import { readJson } from "../../core/json.ts";
import { type Call, isObject } from "./history.ts";

interface JepsenEvent {
  readonly type: string;
  /** A client's number or name; for the events of a fault injector, its name, such as `nemesis`. */
  readonly process: Json;
  readonly f: string;
  readonly key: Json | undefined;
  readonly value: Json;
  readonly time: Json | undefined;
}

/** Whether a text that is no EDN has events as JSON, and not the calls that `parseHistory` reads. */
export function hasJsonEvents(text: string): boolean {
  return /^\s*(\[|(?!.*"invokeUs").*"process"\s*:)/.test(text);
}

/**
 * Reads calls from a `history.edn`, or from the same events as JSON. The operation of a call is `{ f, key, value }` as it
 * was invoked, without a value that is nil; its result is the value with which it ended. A call that ended with `:fail`
 * certainly did not happen, and is left out; one that ended with `:info` has no answer. Only the order of the events
 * counts: events in the same microsecond are moved apart.
 *
 * @param name The name of the text in errors, such as its file name.
 * @param onFail Called for each call that is left out.
 * @throws {SyntaxError} if a line is not an event, with the number of the line.
 */
export function parseJepsen(
  text: string,
  name: string,
  onFail: (call: Call) => void = () => {},
): Call[] {
  const calls = new Set<Call>();
  const open = new Map<Json, Call>();
  let nowUs = -1;
  for (const { where, event } of readEvents(text, name)) {
    const { type, process, f, key, value, time } = event;
    // A fault injector says what it does, and invokes nothing.
    if (typeof process !== "number" && type === "info" && !open.has(process)) continue;
    if (hasLostDigits(value)) refuse(where, "has a number beyond 2^53, which cannot be compared");
    nowUs = Math.max(nowUs + 1, typeof time === "number" ? Math.floor(time / 1000) : 0);
    const call = open.get(process);
    if (type === "invoke") {
      if (call !== undefined) refuse(where, `invokes a second call of process ${process}`);
      const invoked: Call = {
        client: `process ${process}`,
        operation: { f, ...key === undefined ? {} : { key }, ...value === null ? {} : { value } },
        result: undefined,
        invokeUs: nowUs,
        returnUs: undefined,
      };
      calls.add(invoked);
      open.set(process, invoked);
      continue;
    }
    if (call === undefined) {
      refuse(where, `ends a call of process ${process}, which has invoked none`);
    }
    open.delete(process);
    if (type === "ok") Object.assign(call, { result: value, returnUs: nowUs });
    else if (type === "fail") {
      calls.delete(call);
      onFail(call);
    } else if (type !== "info") {
      refuse(where, `has the type ${JSON.stringify(type)}, expected invoke, ok, fail or info`);
    }
  }
  return [...calls];
}

/** The signs that decide where an event ends. Texts, characters and comments may have brackets of their own. */
const signs = /"(?:[^"\\]|\\.)*"|\\.|;[^\n]*|[[({]|[\])}]/gs;

/** Each event is a map. Older histories are one vector of them. */
function* readEvents(text: string, name: string): Generator<{ where: string; event: JepsenEvent }> {
  // How many brackets are open between two events.
  const outside = /^(?:\s|;[^\n]*\n)*[[(]/.test(text) ? 1 : 0;
  let [depth, start, line, counted] = [0, 0, 1, 0];
  const whereIs = (index: number) => {
    for (; counted < index; counted++) if (text[counted] === "\n") line++;
    return `Cannot read history ${JSON.stringify(name)}: line ${line}`;
  };
  const next = () => start + text.slice(start).search(/[^\s,]|$/);
  for (const { 0: sign, index } of text.matchAll(signs)) {
    if ("[({".includes(sign)) depth++;
    else if ("])}".includes(sign)) depth--;
    else if (depth > outside || !sign.startsWith(";")) continue;
    if (depth < 0) refuse(whereIs(index), `has a ${sign} too many`);
    if (depth > outside) continue;
    const end = index + sign.length;
    if (depth === outside && "])}".includes(sign)) {
      const where = whereIs(next());
      yield { where, event: asEvent(parse(text.slice(next(), end), where), where) };
    }
    start = end;
  }
  if (next() < text.length) refuse(whereIs(next()), "is not complete");
}

function parse(text: string, where: string): Json {
  // No map of EDN has a colon after its first key.
  if (/^\s*\[?\s*\{\s*"[^"]*"\s*:/.test(text)) return parseJson(text, where);
  try {
    const found = parseEDNString(text, {
      mapAs: "object",
      keywordAs: "string",
      listAs: "array",
      setAs: "array",
      charAs: "string",
    });
    return copyJson(withoutBigints(found)) as Json;
  } catch (error) {
    return refuse(where, `is not EDN: ${messageOf(error)}`);
  }
}

/** Databases count in large integers: Clojure writes 5 as 5N then, and takes both for equal. */
function withoutBigints(value: unknown): unknown {
  if (typeof value === "bigint") return Number(value);
  if (Array.isArray(value)) return value.map(withoutBigints);
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, part]) => [key, withoutBigints(part)]),
  );
}

function parseJson(text: string, where: string): Json {
  try {
    return copyJson(readJson(text) as Json);
  } catch (error) {
    return refuse(where, `is not JSON: ${messageOf(error)}`);
  }
}

function asEvent(found: Json, where: string): JepsenEvent {
  // Newer versions of Jepsen write a record, which has a tag before its map.
  const map = isObject(found) && "tag" in found ? found["val"] ?? null : found;
  if (!isObject(map)) return refuse(where, "is not a map, which an event must be");
  const { type, process, f, key, value = null, time } = map;
  if (typeof type !== "string" || typeof f !== "string" || process === undefined) {
    return refuse(where, "is no event, expected type, f and process");
  }
  return { type, process, f, key, value, time };
}

/** Numbers beyond 2^53 are rounded when they are read, and two different ones may then be equal. */
function hasLostDigits(value: Json | undefined): boolean {
  if (typeof value === "number") return Number.isInteger(value) && !Number.isSafeInteger(value);
  return typeof value === "object" && value !== null && Object.values(value).some(hasLostDigits);
}

function refuse(where: string, fault: string): never {
  throw new SyntaxError(`${where} ${fault}`);
}
