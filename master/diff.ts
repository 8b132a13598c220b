// Compares two texts line by line, with the platform's diff, or by the conditions of a lab.

import { diff as editScript } from "node:util";
import { quote } from "../core/text/wording.ts";
import { strip } from "./script.ts";

/** A line of a comparison: in both texts, only in the expected one, or only in the actual one. */
export interface DiffLine {
  readonly side: "both" | "expected" | "actual";
  readonly text: string;
}

// The platform's diff (Myers) takes time and memory quadratic in the total number of lines: about
// 40 MB at this limit. Beyond it, all lines between the common prefix and suffix are shown as
// replaced.
const comparedLinesMax = 2000;

/**
 * The fewest removed and added lines that turn `expected` into `actual`.
 *
 * @example
 * ```ts
 * diffLines("a\nb", "a\nc"); // both a, expected b, actual c
 * ```
 */
export function diffLines(expected: string, actual: string): DiffLine[] {
  const left = linesOf(expected);
  const right = linesOf(actual);
  let before = 0;
  while (before < Math.min(left.length, right.length) && left[before] === right[before]) before++;
  let after = 0;
  while (
    after < Math.min(left.length, right.length) - before &&
    left[left.length - 1 - after] === right[right.length - 1 - after]
  ) after++;
  return [
    ...mark("both", left.slice(0, before)),
    ...diffMiddle(
      left.slice(before, left.length - after),
      right.slice(before, right.length - after),
    ),
    ...mark("both", left.slice(left.length - after)),
  ];
}

function linesOf(text: string): string[] {
  return text === "" ? [] : text.split("\n");
}

function mark(side: DiffLine["side"], lines: readonly string[]): DiffLine[] {
  return lines.map((text) => ({ side, text }));
}

function diffMiddle(left: readonly string[], right: readonly string[]): DiffLine[] {
  const parts: DiffLine[][] = [];
  let i = 0;
  let j = 0;
  for (const text of commonLines(left, right)) {
    const atLeft = left.indexOf(text, i);
    const atRight = right.indexOf(text, j);
    parts.push(mark("expected", left.slice(i, atLeft)), mark("actual", right.slice(j, atRight)));
    parts.push(mark("both", [text]));
    [i, j] = [atLeft + 1, atRight + 1];
  }
  return [...parts.flat(), ...mark("expected", left.slice(i)), ...mark("actual", right.slice(j))];
}

/** A longest common subsequence; empty if there are too many lines to compare. */
function commonLines(left: readonly string[], right: readonly string[]): string[] {
  // A line that only one text has cannot be common. Without those, even a flood of stray output is
  // cheap.
  const shared = new Set(left).intersection(new Set(right));
  const [one = [], other = []] = [left, right].map((lines) =>
    lines.filter((line) => shared.has(line))
  );
  // The platform's diff throws for two empty lists.
  if (shared.size === 0 || one.length + other.length > comparedLinesMax) return [];
  return editScript(one, other).filter(([change]) => change === 0).map(([, text]) => text);
}

/** A condition on the next `count` lines: they must all be equal, and pass `accepts`. */
interface Condition {
  readonly count: number;
  readonly accepts: (line: string) => boolean;
}

/**
 * Compares outputs like `diffLines`, but expected lines may be conditions. If any is, output after
 * the last expected line is ignored.
 *
 * @throws {Error} if a condition cannot be read.
 */
export function compareOutputs(expected: string, actual: string): DiffLine[] {
  const wanted = expected.split("\n");
  const conditions = wanted.map(readCondition);
  if (conditions.every((condition) => condition === undefined)) return diffLines(expected, actual);
  const lines = actual.split("\n");
  const diff: DiffLine[] = [];
  for (const [index, text] of wanted.entries()) {
    const { count, accepts } = conditions[index] ?? { count: 1, accepts: (line) => line === text };
    const next = lines.splice(0, count);
    const isMet = next.length === count && next.every((line) => line === next[0] && accepts(line));
    if (!isMet) diff.push({ side: "expected", text });
    for (const line of next) diff.push({ side: isMet ? "both" : "actual", text: line });
  }
  return diff;
}

/**
 * Describes what is wrong with a line that looks like a condition but would be ignored or read as
 * text; undefined if nothing is.
 */
export function conditionFlaw(line: string): string | undefined {
  const body = bodyOf(line);
  if (body === undefined) {
    const isMeant = /\{.*\bcount\b|\bcount\b.*\}/i.test(line);
    return isMeant ? `Cannot read condition ${quote(line)}, expected ${conditionForm}` : undefined;
  }
  const known = /^(count|mandatory|optional|log)$/i;
  const rest = body.replace(field, (all, _quote, key: string) => known.test(key) ? "" : all)
    .replace(/^[\s,]+/, "");
  return rest === "" ? undefined : `Cannot read ${quote(rest)}, expected ${conditionForm}`;
}

const conditionForm = "{'count': 2, 'mandatory': 'a,b', 'optional': 'c'}";
const field = /(['"])(\w+)\1\s*:\s*(?:(\d+)|'([^']*)'|"([^"]*)")/g;

function bodyOf(line: string): string | undefined {
  return /^(?:log\s*)?\{(.*)\}\s*$/i.exec(line)?.[1];
}

function readCondition(line: string): Condition | undefined {
  const body = bodyOf(line);
  if (body === undefined) return undefined;
  const fields = new Map<string, string>();
  for (const found of body.matchAll(field)) {
    fields.set(found[2]?.toLowerCase() ?? "", found[3] ?? found[4] ?? found[5] ?? "");
  }
  const count = fields.get("count");
  const log = fields.get("log");
  if (count === undefined || (log === undefined && !fields.has("mandatory"))) {
    throw new Error(`Cannot read condition ${quote(line)}, expected ${conditionForm}`);
  }
  if (log !== undefined) {
    const wanted = entriesOf(log);
    return { count: Number(count), accepts: (line) => entriesOf(line) === wanted };
  }
  // A message is one word, so white space around it is ignored.
  const setOf = (key: string) => new Set((fields.get(key) ?? "").split(",").map(strip));
  const mandatory = setOf("mandatory");
  const allowed = mandatory.union(setOf("optional"));
  const accepts = (line: string) => {
    const found = new Set(line.split(","));
    return found.isSupersetOf(mandatory) && found.isSubsetOf(allowed);
  };
  return { count: Number(count), accepts };
}

/**
 * The entries of a log in a fixed order, without the names in CREATE and RETIRE, which servers may
 * choose freely.
 */
function entriesOf(log: string): string {
  const entries = log.match(/\w+:\([^)]*\):\w+/g) ?? [];
  return entries.map((entry) => entry.replace(/^(CREATE|RETIRE):\([^)]*\)/, "$1")).sort().join();
}
