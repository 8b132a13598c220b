// Formats the states of a protocol's agents at a failure. A long state is wrapped between its
// fields, since shortening it as a whole would drop the fields in its middle.

import { inColumns } from "../../core/text/wording.ts";
import { fieldsOf, isObject } from "../../core/data/record.ts";
import { printable } from "../../core/text/escape.ts";
import { timersField } from "../checks/shown_states.ts";
import { abbreviatorOf, shortenerOf, type Truncation } from "./narrative/abbreviations.ts";

const columnsMax = 90;
const fieldCut: Truncation = { lengthMax: 500, start: 200, end: 280, gap: " … " };

/**
 * The lines of these states, which are JSON. The first line of each has its name, and the last its
 * timers.
 */
export function stateLines(all: readonly (readonly [string, unknown])[]): string[] {
  const parts = all.map(([name, state]) => [name, ...splitTimers(state)] as const);
  const states = parts.map(([name, state]) => [name, state] as const);
  const abbreviate = abbreviatorOf(states.map((each) => JSON.stringify(each)));
  const isShort = states.every(([, state]) => JSON.stringify(state).length <= columnsMax);
  const texts = states.map(([, state]) =>
    (isShort ? [JSON.stringify(state)] : fieldTexts(state)).map(abbreviate)
  );
  const shorten = shortenerOf(texts.flat(), fieldCut);
  return inColumns(
    states.flatMap(([name], index) =>
      [...wrapped(texts[index]?.map(shorten) ?? []), ...timerLines(parts[index]?.[2] ?? [])]
        .map((text, row) => [`    ${row === 0 ? printable(name) : ""}`, printable(text)])
    ),
  );
}

function splitTimers(state: unknown): [state: unknown, timers: readonly string[]] {
  const { [timersField]: timers, ...others } = fieldsOf(state);
  return Array.isArray(timers) ? [others, timers] : [state, []];
}

function timerLines(timers: readonly string[]): string[] {
  if (timers.length === 0) return [];
  const texts = timers.map(shortenerOf(timers, fieldCut));
  return wrapped([
    "timers:",
    ...texts.map((text, at) => at < texts.length - 1 ? `${text},` : text),
  ]);
}

const hasFields = (value: unknown): value is object =>
  isObject(value) && !Array.isArray(value) && Object.keys(value).length > 0;

/** Each field as `role="leader"` or `durable.term=2`. */
function fieldTexts(state: unknown, prefix = ""): string[] {
  if (!hasFields(state)) return [JSON.stringify(state)];
  return Object.entries(state).flatMap(([name, value]) =>
    prefix + name === "durable" && hasFields(value)
      ? fieldTexts(value, "durable.")
      : `${prefix}${name}=${JSON.stringify(value)}`
  );
}

function wrapped(texts: readonly string[]): string[] {
  const lines: string[] = [];
  for (const text of texts) {
    const fits = (lines.at(-1)?.length ?? Infinity) + text.length < columnsMax;
    lines.push(fits ? `${lines.pop()} ${text}` : text);
  }
  return lines;
}
