// Reads from the issues of a schema what values it accepts. Standard Schema gives only a message,
// so this also reads the fields that zod, valibot and arktype add.

import { fieldsOf } from "../../../core/data/record.ts";
import { unlessThrown } from "../../../core/error.ts";
import type { SchemaIssue } from "../../../core/schema/schema.ts";

/** The fields of an issue that say what was wanted, and those that hold further issues. */
const wanted = [
  "pattern",
  "requirement",
  "rule",
  "values",
  "options",
  "unit",
  "prefix",
  "suffix",
  "includes",
  "startsWith",
  "endsWith",
  "minimum",
  "maximum",
  "divisor",
];
const nested = ["errors", "issues", "unionErrors", "validation"];

/** How many hints of each kind are kept. A message may quote each value that was refused. */
const hintsMax = 12;

export class Hints {
  /** The patterns that a value may have to match, by their source text. */
  readonly patterns = new Map<string, RegExp>();
  /** Texts that a value may have to equal or to contain. */
  readonly words = new Set<string>();
  /** Bounds of a number, or of a length. */
  readonly numbers = new Set<number>();

  learn(issue: SchemaIssue): void {
    this.#read(issue, 0);
    // The rest of a message is about the value that was refused.
    const [message = ""] = String(issue.message).split(/\breceived\b|\(was /i);
    if (Reflect.get(issue, "pattern") !== undefined || /\/.+\//.test(message)) return;
    for (const [, , word = ""] of message.matchAll(/(["'])(.+?)\1/g)) this.#add("values", word);
    for (const [digits] of message.matchAll(/-?\d+(?:\.\d+)?/g)) this.#add("rule", Number(digits));
  }

  #read(part: unknown, depth: number): void {
    if (depth > 6) return;
    if (Array.isArray(part)) return part.forEach((each) => this.#read(each, depth + 1));
    const fields = fieldsOf(part);
    for (const name of wanted) {
      for (const value of [fields[name]].flat()) {
        this.#add(fields.code === "pattern" ? "pattern" : name, value);
      }
    }
    for (const name of nested) if (fields[name]) this.#read(fields[name], depth + 1);
  }

  #add(name: string, value: unknown): void {
    const { patterns, words, numbers } = this;
    if (name === "pattern" && typeof value === "string") {
      const [, source = value, flags] = /^\/(.*)\/([a-z]*)$/s.exec(value) ?? [];
      this.#add("rule", unlessThrown(() => new RegExp(source, flags)));
    } else if (value instanceof RegExp && patterns.size < hintsMax) {
      // Drop the flags g and y, with which each test would depend on the one before.
      patterns.set(value.source, new RegExp(value.source, value.flags.replace(/[gy]/g, "")));
    } else if (typeof value === "string" && words.size < hintsMax) words.add(value);
    else if (typeof value === "number" && numbers.size < hintsMax) numbers.add(value);
  }
}
