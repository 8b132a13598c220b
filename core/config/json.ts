// Parses JSON into a tree that keeps the position of every value, the order of the text, and duplicate keys, all of
// which JSON.parse loses. Stricter than jsonc-parser, on which it is built: plain JSON only.

import { type JSONVisitor, printParseErrorCode, visit } from "jsonc-parser";
import { quote } from "../text/wording.ts";
import { Field, type ReportAt, withAdvice } from "./field.ts";

// Thrown to stop parsing at a problem that makes the rest of the text ambiguous.
class Unclear extends Error {}

// Faults that leave the meaning of the following text clear.
const harmless: readonly string[] = [
  "CommaExpected",
  "InvalidUnicode",
  "InvalidEscapeCharacter",
  "InvalidCharacter",
];

// What is expected for each problem of jsonc-parser; any other problem expects a value.
const wants: { readonly [code: string]: string } = {
  PropertyNameExpected: "a name in double quotes",
  ColonExpected: "a colon",
  CommaExpected: "a comma before it",
  CloseBraceExpected: 'a closing "}"',
  CloseBracketExpected: 'a closing "]"',
  EndOfFileExpected: "nothing after its end",
  UnexpectedEndOfComment: "plain JSON without comments",
  UnexpectedEndOfString: "a closing double quote on the same line",
  UnexpectedEndOfNumber: "a digit after it",
  InvalidUnicode: "four hexadecimal digits after each \\u",
  InvalidEscapeCharacter: 'one of " \\ / b f n r t u after each backslash',
  InvalidCharacter: "control characters written as \\u and four digits",
};
const wantValue = "a string in double quotes, a number, an object, an array, true, false or null";

/**
 * Parses `text`. Reports every problem up to the first that makes the rest ambiguous; then the result is undefined.
 * Throws nothing of its own.
 */
export function readJson(text: string, depthMax: number, report: ReportAt): Field | undefined {
  /** The objects and arrays that are not closed yet. */
  const open: Field[] = [];
  let root: Field | undefined;
  let name = { step: "", keyOffset: 0 };
  let comma: number | undefined;
  const refuse = (offset: number, found: string, wanted: string) =>
    report(open.at(-1)?.path ?? [], offset, { found, wanted });
  const advise = (offset: number, found: string, advice: string) =>
    report(open.at(-1)?.path ?? [], offset, withAdvice(found, advice));
  const add = (kind: Field["kind"], offset: number): Field => {
    const parent = open.at(-1);
    if (parent === undefined) return root = new Field(kind, offset, report);
    const place = parent.kind === "array" ? { step: parent.items.length, keyOffset: offset } : name;
    return new Field(kind, offset, report, { parent, ...place });
  };
  const begin = (kind: "object" | "array", offset: number) => {
    comma = undefined;
    if (open.length >= depthMax) {
      // Also protects the stack, since jsonc-parser is recursive.
      refuse(
        offset,
        "is nested too deeply",
        `at most ${depthMax} objects and arrays within each other`,
      );
      throw new Unclear();
    }
    open.push(add(kind, offset));
  };
  const end = (offset: number) => {
    // At the end of the text nothing is closed. The error for that comes next, and belongs inside.
    if (offset === text.length) return;
    if (comma !== undefined) {
      advise(comma, "has a comma after its last value", "Remove it, since JSON allows none there");
    }
    comma = undefined;
    open.pop();
  };
  const visitor: JSONVisitor = {
    onObjectBegin: (offset) => begin("object", offset),
    onArrayBegin: (offset) => begin("array", offset),
    onObjectEnd: end,
    onArrayEnd: end,
    onObjectProperty(key, offset) {
      comma = undefined;
      name = { step: key, keyOffset: offset };
    },
    onLiteralValue(value: Field["scalar"], offset, length) {
      comma = undefined;
      const huge = value === Infinity || value === -Infinity;
      if (huge) {
        refuse(offset, `has ${quote(text.slice(offset, offset + length))}`, "a smaller number");
      }
      // JSON data has no -0, since it would not survive being sent to another box.
      add("scalar", offset).scalar = huge || value === 0 ? 0 : value;
    },
    onSeparator: (sign, offset) => comma = sign === "," ? offset : undefined,
    onComment: (offset) => advise(offset, "has a comment", "Remove it, since JSON has no comments"),
    onError(code, offset, length) {
      const name = printParseErrorCode(code);
      refuse(offset, foundAt(name, text.slice(offset, offset + length)), wants[name] ?? wantValue);
      if (!harmless.includes(name)) throw new Unclear();
    },
  };
  try {
    visit(text, visitor, { allowTrailingComma: true });
  } catch (error) {
    if (error instanceof Unclear) return undefined;
    throw error;
  }
  return root;
}

/** Describes the text at a problem. */
function foundAt(code: string, token: string): string {
  if (code === "UnexpectedEndOfComment") return "has a comment without an end";
  if (code === "UnexpectedEndOfString") return "has a string without an end";
  if (token === "") return "ends too early";
  return token.startsWith('"')
    ? `has the string ${quote(token.slice(1, -1))}`
    : `has ${quote(token)}`;
}
