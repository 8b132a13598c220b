// Formats values, paths and choices for errors.

import { closestString, levenshteinDistance } from "@std/text";
import { printable } from "./escape.ts";
import { withoutUserinfo } from "./redact.ts";

/** A place in a JSON text: the keys and indices that lead to it. */
export type Path = readonly (string | number)[];

const shownLengthMax = 60;
const choicesMax = 24;
const searchedMax = 1000;
const relatedMax = 3;

/** A printable text in quotes, without the credentials of URLs, and shortened if it is long. */
export function quote(given: string): string {
  const text = withoutUserinfo(given);
  const shown = text.length > shownLengthMax ? `${text.slice(0, shownLengthMax)}...` : text;
  return printable(JSON.stringify(shown));
}

/** A word that a POSIX shell takes as it is. */
export function shellLiteral(text: string): string {
  return /^[\w=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}

/** A word of a command, quoted for a shell, on one line. */
export function shellWord(word: string): string {
  return shellLiteral(word.replaceAll(/\p{Cc}/gu, "?"));
}

/** A value as an error shows it: in full if it is short, else by its kind. */
export function show(value: unknown): string {
  if (typeof value === "string") return quote(value);
  if (Array.isArray(value)) return "an array";
  return typeof value === "object" && value !== null ? "an object" : String(value);
}

/** A path as it is written in errors: `agents.200.routes.2`, `10.attrs.contacts[1]`, `"a.b".type`. */
export function showPath(path: Path): string {
  let shown = "";
  for (const step of path) {
    if (typeof step === "number") {
      shown += `[${step}]`;
    } else {
      const plain = /^[^\s."[\]\p{Cc}\p{Cf}]+$/u.test(step) && step.length <= shownLengthMax;
      shown += `${shown === "" ? "" : "."}${plain ? step : quote(step)}`;
    }
  }
  return shown;
}

/** A number of things: `1 agent`, `20,000 agents`. */
export function count(amount: number, thing: string): string {
  return `${String(amount).replace(/\B(?=(\d{3})+$)/g, ",")} ${thing}${amount === 1 ? "" : "s"}`;
}

/** Like {@linkcode count}, but without thousands separators, for output that programs read too. */
export function plural(amount: number, one: string, many: string = `${one}s`): string {
  return `${amount} ${amount === 1 ? one : many}`;
}

/** Lists the allowed `choices`; a long list is shortened. */
export function oneOf(choices: readonly string[]): string {
  if (choices.length <= 1) return choices[0] ?? "nothing here";
  const shown = choices.slice(0, choicesMax).join(", ");
  const rest = choices.length - choicesMax;
  return `one of ${shown}${rest > 0 ? ` and ${count(rest, "other")}` : ""}`;
}

/**
 * Suggests what was probably meant by `given`, as a hint: the choices that contain it or are contained in it, or one
 * that differs by a third of its letters. Numbers have no likely neighbours.
 */
export function perhaps(given: string, choices: readonly string[]): string | undefined {
  if (/^\d*$/.test(given) || given.length > shownLengthMax) return undefined;
  if (choices.length === 0 || choices.length > searchedMax) return undefined;
  const related = choices.filter((choice) =>
    Math.min(given.length, choice.length) >= 3 && (choice.includes(given) || given.includes(choice))
  );
  if (related.length > 0 && related.length <= relatedMax) {
    return `Did you mean ${related.map(quote).join(" or ")}?`;
  }
  const nearest = closestString(given, related.length > 0 ? related : choices);
  const distance = levenshteinDistance(given.toLowerCase(), nearest.toLowerCase());
  const near = related.length > 0 || distance <= Math.ceil(given.length / 3);
  return near ? `Did you mean ${quote(nearest)}?` : undefined;
}

/** Rows as lines, with the cells of a column below each other. A column without any text takes no room. */
export function inColumns(rows: readonly (readonly string[])[]): string[] {
  const widths: number[] = [];
  const shown = rows.map((row) => row.map(printable));
  for (const row of shown) {
    row.forEach((cell, column) => widths[column] = Math.max(widths[column] ?? 0, cell.length));
  }
  return shown.map((row) => {
    const cells = row.map((cell, column) => cell.padEnd(widths[column] ?? 0));
    return cells.filter((cell) => cell !== "").join("  ").trimEnd();
  });
}

/** A large number for people: `12.3 M`, `45 k`. */
export function formatCount(count: number): string {
  if (count >= 1e7) return `${Math.round(count / 1e6)} M`;
  if (count >= 1e6) return `${(count / 1e6).toFixed(1)} M`;
  return count >= 1e4 ? `${Math.round(count / 1e3)} k` : String(Math.round(count));
}
