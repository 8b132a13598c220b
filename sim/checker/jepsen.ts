// Turns the events that Jepsen, Maelstrom and Knossos write into calls. They come as maps, in
// `history.edn` or as JSON, or as columns, in `history.txt` and `jepsen.log`.

import type { Json } from "../../core/data/data.ts";
import type { Call, JsonObject } from "./history.ts";
import { excerpt, type HistoryMap, readValue, type Refuse } from "./maps.ts";
import { isEqual } from "../../core/data/equal.ts";

/** The calls of a file, in the order of invocation, each with the line in which it begins. */
export interface FileHistory {
  readonly lines: ReadonlyMap<Call, number>;
  /** How many calls were dropped because they certainly did not happen. */
  readonly failed: number;
  /** The first line whose invocation has an earlier time than an answer above it. */
  readonly unsortedLine?: number | undefined;
  /** Whether the file has an event for each invocation and each completion. */
  readonly hasEvents?: boolean;
  /** The first line whose call has got another value from its completion. */
  readonly replacedLine?: number | undefined;
}

/**
 * Other names that a program may give to the field `value`. An event with one is refused, so that
 * its value is not mistaken for nil.
 */
const valueNames = ["result", "output", "val", "ret", "return", "values"];

/**
 * Pairs invocations with completions. A call's operation is `{ f, key, value }` as invoked,
 * omitting a nil value; its result is the completion's value. A call that ended with `:fail`
 * certainly did not happen, and is dropped; one that ended with `:info` has no answer. Only the
 * order of the events counts: events in the same microsecond are moved apart.
 */
export function pairEvents(entries: Iterable<HistoryMap>, refuse: Refuse): FileHistory {
  const lines = new Map<Call, number>();
  const open = new Map<string, { readonly call: Call; readonly event: JepsenEvent }>();
  let nowUs = -1;
  let failed = 0;
  let answerTime = -Infinity;
  let unsortedLine: number | undefined;
  for (const { line, map } of entries) {
    const event = asEvent(map, (problem) => refuse(line, problem));
    const { type, process, f, key, value, time } = event;
    const name = typeof process === "string" ? process : JSON.stringify(process);
    const { call, event: invoked } = open.get(name) ?? {};
    // Skip the events of a fault injector (Jepsen's nemesis), which are no calls.
    if (/^:?nemesis$/i.test(name) || (typeof process !== "number" && type === "info" && !call)) {
      continue;
    }
    if (hasLostDigits([key ?? null, value])) {
      refuse(line, "has a number beyond 2^53, which cannot be compared; write it as a string");
    }
    nowUs = Math.max(nowUs + 1, typeof time === "number" ? Math.floor(time / 1000) : 0);
    if (typeof time === "number" && type === "ok") answerTime = Math.max(answerTime, time);
    if (type === "invoke") {
      if (typeof time === "number" && time < answerTime) unsortedLine ??= line;
      if (call !== undefined) {
        const advice = `end the one of line ${lines.get(call)} with ok, fail or info first`;
        refuse(line, `invokes a second call of process ${name}; ${advice}`);
      }
      const begun: Call = {
        client: `process ${name}`,
        operation: { f, ...key === undefined ? {} : { key }, ...value === null ? {} : { value } },
        result: undefined,
        invokeUs: nowUs,
        returnUs: undefined,
      };
      lines.set(begun, line);
      open.set(name, { call: begun, event });
      continue;
    }
    if (call === undefined || invoked === undefined) {
      return refuse(
        line,
        `ends a call of process ${name}, which has invoked none; add its invoke before`,
      );
    }
    open.delete(name);
    if (type === "fail") {
      lines.delete(call);
      failed++;
    }
    if (type !== "ok") continue;
    const isOtherKey = key !== undefined && key !== null && invoked.key !== undefined &&
      !isEqual(key, invoked.key);
    if (isOtherKey || f.toLowerCase() !== invoked.f.toLowerCase()) {
      const what = (each: JepsenEvent) => JSON.stringify({ f: each.f, key: each.key });
      const before = `process ${name} has invoked ${what(invoked)} in line ${lines.get(call)}`;
      refuse(line, `ends ${what(event)}, but ${before}; give each client a process of its own`);
    }
    Object.assign(call, { result: value, returnUs: nowUs });
  }
  return { lines, failed, unsortedLine, hasEvents: true };
}

interface JepsenEvent {
  readonly type: string;
  /** A client's number or name; for the events of a fault injector, its name, such as `nemesis`. */
  readonly process: Json;
  readonly f: string;
  readonly key: Json | undefined;
  readonly value: Json;
  readonly time: Json | undefined;
}

function asEvent(map: JsonObject, refuse: (problem: string) => never): JepsenEvent {
  // Go writes the names of fields with a capital, and some converters keep the colon of a keyword.
  const plain = (word: string) => word.replace(/^:/, "").toLowerCase();
  const fields = Object.fromEntries(Object.entries(map).map(([name, part]) => [plain(name), part]));
  const { type, process, f, key, value = null, time } = fields;
  if (type === undefined || f === undefined || process === undefined) {
    return refuse(
      `is no event, expected type, f and process, found ${excerpt(Object.keys(map).join(", "))}`,
    );
  }
  if (typeof f !== "string") {
    return refuse(`has the f ${JSON.stringify(f)}, expected a word such as read`);
  }
  if (typeof type !== "string" || !["invoke", "ok", "fail", "info"].includes(plain(type))) {
    return refuse(`has the type ${excerpt(String(type))}, expected invoke, ok, fail or info`);
  }
  const other = valueNames.find((name) => name in fields);
  if (other !== undefined && !("value" in fields) && plain(type) === "ok") {
    refuse(`has the field ${other} but no value; rename it to value`);
  }
  return { type: plain(type), process, f: f.replace(/^:/, ""), key, value, time };
}

/**
 * Whether a value has an integer beyond 2^53. Parsing rounds those, so two different ones may be
 * equal.
 */
export function hasLostDigits(value: Json | undefined): boolean {
  if (typeof value === "number") return Number.isInteger(value) && !Number.isSafeInteger(value);
  return typeof value === "object" && value !== null && Object.values(value).some(hasLostDigits);
}

/** What the logger writes before an event, in any of Jepsen's versions. */
const logger = /^(?![ \t]*[{;])[^\n"]{0,200}?\bjepsen\.(?:util|print|core)\b[-: \t]*/;
/**
 * Some forks of Jepsen write an event's time before it, in nanoseconds:
 * `[ 4875494987 ] 9 :ok :read 0`.
 */
const stamp = /^[ \t]*\[[ \t]*(\d+)[ \t]*\][ \t]*/;
const columns =
  /^[ \t]*(\d+|:[\w-]+)[ \t]+:(invoke|ok|fail|info)[ \t]+:?([^\s:]\S*)(?:[ \t]+(.*))?$/is;

/**
 * The events of a text that has them in columns: process, type, f and value. Undefined for any
 * other text.
 */
export function readColumns(text: string, refuse: Refuse): Iterable<HistoryMap> | undefined {
  if (/^\s*(?:[[(]\s*)?(?:#[\w.]+\s*)?\{/.test(text)) return undefined;
  const stamped = text.split("\n").map((row) => row.replace(logger, ""));
  const rows = stamped.map((row) => row.replace(stamp, ""));
  const isEvent = (row: string) => /^\s*(?:\d|:nemesis\b)/.test(row) && columns.test(row);
  if (!rows.some(isEvent)) return undefined;
  const isLog = new RegExp(logger, "m").test(text);
  return rows.flatMap((row, index): HistoryMap[] => {
    const line = index + 1;
    const [, process, type = "", f, rest = ""] = columns.exec(row) ?? [];
    if (process === undefined) {
      // Skip the other lines of a log, but refuse any line that begins like an event.
      const isOther = isLog ? !/^\s*\d+\s+:/.test(row) : /^\s*(?:$|;|#|\/\/)/.test(row);
      if (isOther) return [];
      refuse(line, `is ${excerpt(row)}, expected process, type, f and value, as in 0 :ok :read 5`);
    }
    if (process.startsWith(":")) return [];
    // What follows fail and info is often an error, which need not be EDN.
    const value = /fail|info/i.test(type)
      ? null
      : readValue(rest, (problem) => refuse(line, problem));
    const [, time] = stamp.exec(stamped[index] ?? "") ?? [];
    const map = { process: Number(process), type, f, value };
    return [{ line, map: time === undefined ? map : { ...map, time: Number(time) } }];
  });
}
