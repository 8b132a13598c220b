// Writes a state as lines of JSON, and marks those in which it differs from another state.

import { dateAt, isFields, type Json } from "../../core/data/data.ts";
import { isEqual } from "../../core/data/equal.ts";
import { ownValue } from "../../core/data/record.ts";
import { withDates } from "../../core/text/index_time.ts";
import { parseMoment } from "../../core/text/moment.ts";

export interface StateLine {
  readonly text: string;
  readonly isChanged: boolean;
  /** For a time in milliseconds, its date. A Date is written as text, so its note is its type. */
  readonly note?: string | undefined;
}

/** A field or an element, and its counterpart in the other state. */
interface Part {
  readonly name?: string;
  readonly value: unknown;
  readonly other: unknown;
}

export function markedLines(state: Json, other: Json): StateLine[] {
  const lines: StateLine[] = [];
  /** @param field The name of the nearest field, which tells whether a number is a time. */
  function write({ name, value, other }: Part, field: string, indent: string, end: string): void {
    const start = name === undefined ? indent : `${indent}${JSON.stringify(name)}: `;
    const parts = partsOf(value, other);
    if (parts.length === 0) {
      const [shown, note] = describe(field, value);
      lines.push({
        text: start + JSON.stringify(shown) + end,
        isChanged: !isEqual(value, other),
        note,
      });
      return;
    }
    const isList = Array.isArray(value);
    const isChanged = isList ? !Array.isArray(other) : !isFields(other) || isDate(other);
    lines.push({ text: start + (isList ? "[" : "{"), isChanged });
    parts.forEach((part, at) =>
      write(part, part.name ?? field, `${indent}  `, at < parts.length - 1 ? "," : "")
    );
    lines.push({ text: indent + (isList ? "]" : "}") + end, isChanged });
  }
  write({ value: state, other }, "", "", "");
  return lines;
}

/** The parts that get lines of their own. */
function partsOf(value: unknown, other: unknown): Part[] {
  if (Array.isArray(value)) return elementsOf(value, Array.isArray(other) ? other : []);
  if (!isFields(value) || isDate(value)) return [];
  return Object.entries(value).map(([name, part]) => (
    { name, value: part, other: isFields(other) ? ownValue(other, name) : undefined }
  ));
}

/** Pairs the elements of two lists, so that an insertion or a removal marks no element behind it. */
function elementsOf(own: readonly unknown[], others: readonly unknown[]): Part[] {
  const shared = Math.min(own.length, others.length);
  let head = 0;
  while (head < shared && isEqual(own[head], others[head])) head++;
  let tail = 0;
  while (head + tail < shared && isEqual(own.at(-1 - tail), others.at(-1 - tail))) tail++;
  return own.map((value, at) => {
    if (at >= own.length - tail) return { value, other: value };
    return { value, other: at < others.length - tail ? others[at] : undefined };
  });
}

const isDate = (value: unknown): value is { readonly date: unknown } =>
  isFields(value) && value.$object === null && "date" in value;

/** A value as a correction takes it, and its note. */
function describe(field: string, value: unknown): readonly [shown: unknown, note?: string] {
  if (isDate(value) && typeof value.date === "number") {
    const text = dateAt(value.date).toISOString().replace(".000", "");
    // A year of more than four digits cannot be typed as a date.
    if (parseMoment(text) !== undefined) return [text, "Date"];
  }
  const date = withDates(field, value);
  return typeof value === "number" && typeof date === "string" ? [value, date] : [value];
}
