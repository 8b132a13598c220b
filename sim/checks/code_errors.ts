// Distinguishes a bug in an invariant's code from an error that it throws on purpose. The class
// alone does not tell: an invariant may well throw a RangeError for a negative balance.

import { fieldsOf } from "../../core/data/record.ts";

/** Thrown when an invariant misuses its view. */
export class ViewError extends TypeError {}

/** Matches the TypeErrors, RangeErrors and SyntaxErrors that V8 itself commonly throws. */
const engineMessages = new RegExp([
  "^Cannot (read|set|destructure|convert|mix|use|assign to|\\w+ property) ",
  " is not (a function|a constructor|an (entry )?object|iterable|callable|valid JSON)",
  "^Invalid (\\w+ length|time value|count value|value used|regular expression)",
  "^(Assignment to constant|Reduce of empty|Maximum call stack|Division by zero)",
  "^(Converting circular|Do not know how|The comparison function)",
  " (incompatible receiver|called on null|argument must be|a BigInt|JSON input|in JSON at|'new')",
].join("|"));

/** Whether the runtime or the view threw `error`, and not a `throw` in the invariant itself. */
export function isCodeError(error: unknown): boolean {
  if (error instanceof ViewError) return true;
  const { name, message } = fieldsOf(error);
  if (name === "ReferenceError" || name === "DataCloneError") return true;
  return /^(Type|Range|Syntax)Error$/.test(String(name)) && engineMessages.test(String(message));
}

/**
 * Says why a function of an invariant must not return `answer`; undefined if it may. An `always`
 * that returns its failure, and does not throw it, would let every run pass.
 */
export function validateAnswer(answer: unknown, part?: string): string | undefined {
  if (answer instanceof Promise) return "it returned a promise; it must finish at once";
  if (part === undefined || part === "eventually") return undefined;
  const isText = typeof answer === "string" && answer !== "";
  if (answer !== false && !isText && !(answer instanceof Error)) return undefined;
  const found = isText ? JSON.stringify(answer) : String(answer);
  return `${part}() returned ${found}; throw an Error to fail the run, and otherwise return nothing`;
}
