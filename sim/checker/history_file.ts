// Reads a history in any of the formats that `ovid judge` takes. The format is detected from the
// content, never from the file's name.

import type { Json } from "../../core/data/data.ts";
import { printable } from "../../core/text/escape.ts";
import { type Call, isObject, readCall } from "./history.ts";
import { type FileHistory, hasLostDigits, pairEvents, readColumns } from "./jepsen.ts";
import { type HistoryMap, readMaps, type Refuse } from "./maps.ts";

/**
 * Reads a history of Jepsen's events, Ovid's calls, or Porcupine's operations.
 *
 * @param name The name of the text in errors, such as its file name.
 * @throws {SyntaxError} with the line, what was found there, and what to do.
 */
export function parseHistoryFile(text: string, name: string): FileHistory {
  const refuse: Refuse = (line, problem) => {
    throw new SyntaxError(
      printable(`Cannot read history ${JSON.stringify(name)}: line ${line} ${problem}`),
    );
  };
  const entries = [...readColumns(text, refuse) ?? readMaps(text, refuse)];
  const { map: first = {} } = entries[0] ?? {};
  if ("Input" in first && "Call" in first) return readOperations(entries, refuse);
  if (!("invokeUs" in first) && !("operation" in first && "client" in first)) {
    return pairEvents(entries, refuse);
  }
  const calls = entries.map(({ line, map, json = JSON.stringify(map) }) => {
    const isRounded = entries[0]?.json === undefined && hasLostDigits(map);
    if (isRounded) refuse(line, "has a number beyond 2^53; write it as a string");
    return [readCall(map, json, (problem) => refuse(line, problem)), line] as const;
  });
  return { lines: new Map(calls), failed: 0 };
}

/** Reads Porcupine's `Operation` records, as Go writes them in JSON. */
function readOperations(entries: readonly HistoryMap[], refuse: Refuse): FileHistory {
  const operations = entries.map(({ line, map }) => {
    const { ClientId: client = 0, Input: input, Output: output = null, Call: from, Return: to } =
      map;
    if (input === undefined || typeof from !== "number" || typeof to !== "number" || to < from) {
      return refuse(
        line,
        "is no operation, expected Input, Output, and the times Call and Return in that order",
      );
    }
    if (hasLostDigits([input, output])) {
      refuse(line, "has a number beyond 2^53; write it as a string");
    }
    return {
      line,
      client: `c${JSON.stringify(client)}`,
      from,
      to,
      ...operationAndResultOf(input, output),
    };
  });
  // Convert the times, usually nanoseconds, to microseconds, keeping distinct times distinct.
  const times = [...new Set(operations.flatMap(({ from, to }) => [from, to]))].sort((a, b) =>
    a - b
  );
  let nowUs = -1;
  const inUs = new Map(times.map((time) => {
    nowUs = Math.max(nowUs + 1, Math.floor((time - (times[0] ?? 0)) / 1000));
    return [time, nowUs];
  }));
  const calls = operations.map(({ line, from, to, ...call }): [Call, number] => [
    { ...call, invokeUs: inUs.get(from) ?? 0, returnUs: inUs.get(to) },
    line,
  ]);
  return { lines: new Map(calls), failed: 0 };
}

/**
 * Translates the numbered operations of the key-value model of Porcupine and MIT 6.824. Any other
 * input stays as it is.
 */
function operationAndResultOf(input: Json, output: Json): Pick<Call, "operation" | "result"> {
  const { Op: code, Key: key, Value: value, ...rest } = isObject(input) ? input : {};
  const { Value: result, ...more } = isObject(output) ? output : {};
  const f = typeof code === "number" ? ["get", "put", "append"][code] : undefined;
  const isKnown = f !== undefined && key !== undefined &&
    Object.keys({ ...rest, ...more }).length === 0;
  if (!isKnown || (f === "get" && result === undefined)) {
    return { operation: input, result: output };
  }
  return {
    operation: f === "get" ? { f, key } : { f, key, value: value ?? "" },
    result: result ?? null,
  };
}
