// The short labels of messages in a picture. They are parsed from the event's text, which is all
// that a trace has.

import type { Json } from "../../core/data/data.ts";
import { columnsOf, shorten } from "../../sim/report/diagram/mermaid.ts";
import { valuesOf } from "./replay.ts";
import type { TraceEvent } from "./trace.ts";

const mailPattern = /^\S+ (?:->|x ) \S+ {2}(\S+) (\{.*\})?/;

/** The type of a message; empty for other events. */
export const typeOf = ({ kind, text }: TraceEvent): string =>
  kind === "mail" || kind === "note" ? mailPattern.exec(text)?.[1] ?? "" : "";

/** The agent that the text of an event is about, or else its box, and the ends of a message. */
export function agentsOf(
  text: string,
): { agent: string | undefined; sender?: string; receivers?: string[] } {
  const [, sender, to = ""] = /^(\S+) (?:->|x ) (\S+(?:, \S+)*) {2}(?!is [a-z])/.exec(text) ?? [];
  const receivers = to.split(", ");
  if (sender !== undefined) return { agent: receivers[0], sender, receivers };
  return { agent: /^\S+ wakes: .* of (\S+)$/.exec(text)?.[1] ?? text.split(" ", 1)[0] };
}

/**
 * A label omits the values if there are more than this, or two numbers, which would be unclear
 * without their field names.
 */
const valuesMax = 3;

/** The type of a message, and its values if they are few and fit: `add 2`. */
export function mailWords(event: TraceEvent, columnsMax: number): string {
  const [, type = "", body = "{}"] = mailPattern.exec(event.text) ?? [];
  const values = valuesOf(readBody(body));
  const words = [type, ...values].join(" ");
  const isPlain = values.length <= valuesMax && values.filter(isNumber).length <= 1;
  return isPlain && columnsOf(words) <= columnsMax ? words : shorten(type, 24);
}

const isNumber = (value: string) => /^-?[\d.]+$/.test(value);

/** The fields of a message; none if its text was cut short. */
export function readBody(text: string): Json {
  try {
    return JSON.parse(text);
  } catch {
    return {};
  }
}
