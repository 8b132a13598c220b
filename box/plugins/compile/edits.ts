// The changes to a script's text before it is compiled. None moves a line.

import type { Outline } from "./outline.ts";
import { dottedName, isCall, type Node } from "./syntax.ts";

/** Replaces the text from `start` up to `end`. */
export interface Edit {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

/** Applies edits that do not overlap. */
export function edited(text: string, edits: readonly Edit[]): string {
  let result = "";
  let at = 0;
  for (const edit of edits.toSorted((a, b) => a.start - b.start)) {
    const lineEnds = text.slice(edit.start, edit.end).replaceAll(/./g, "");
    result += text.slice(at, edit.start) + edit.text + lineEnds;
    at = edit.end;
  }
  return result + text.slice(at);
}

const insertion = (at: number, text: string): Edit => ({ start: at, end: at, text });

/**
 * Keeps the names of classes, which esbuild changes. Its `keepNames` would also put calls into
 * functions, whose text could then not run in a browser or a worker.
 */
export function classNameEdits({ classes }: Outline): Edit[] {
  return [...classes].flatMap(([node, name]) => {
    if (name === undefined || ("declare" in node && node.declare)) return [];
    // A static method or getter may be called `name` too.
    const isAutomatic =
      'typeof globalThis.Object.getOwnPropertyDescriptor(this, "name").value === "string"';
    const rename = `globalThis.Object.defineProperty(this, "name", { value: "${name}" })`;
    return insertion((node.body.start ?? 0) + 1, `static { if (${isAutomatic}) ${rename} }`);
  });
}

/**
 * Checks each decorator as it is applied, in a file with experimental ones. A standard decorator
 * would throw there, read a context that is not there, or return a function that is then ignored.
 */
export function decoratorCheckEdits(outline: Outline, text: string, config: string): Edit[] {
  const calleeOf = (node: Node): Node => isCall(node) ? calleeOf(node.callee) : node;
  const edits = outline.decorators.flatMap(({ expression, target }) => {
    const name = dottedName(calleeOf(expression));
    const advice =
      `If @${name} is a standard decorator, remove "experimentalDecorators" from ${config}`;
    return [
      insertion(expression.start ?? 0, "(ovid$checked("),
      insertion(expression.end ?? 0, `, ${!("key" in target)}, ${JSON.stringify(advice)}))`),
    ];
  });
  return edits.length === 0 ? [] : [...edits, insertion(text.length, `\n${checkedDecorator}`)];
}

// An experimental decorator gets a key. So one that only reads a context's fields from it is a standard one.
const checkedDecorator = String
  .raw`function ovid$checked(decorator: any, mayReturnAny: boolean, advice: string) {
  const [, pattern, name, body] = /^[^(=]*\(\s*\w+\s*,\s*(?:(\{)|(\w+)\s*\))(.*)/s.exec("" + decorator) ?? [];
  const uses = name ? body.split(new globalThis.RegExp("(?<![\\w.])" + name + "\\b")).slice(1) : [];
  const field = /^\??\.(?:kind|name|addInitializer|access|static|private|metadata)\b/;
  if (pattern || (uses.length > 0 && uses.every((rest) => field.test(rest)))) {
    throw new TypeError("A decorator expects a context, and would get a key. " + advice);
  }
  return decorator && ((...args: unknown[]) => {
    let result;
    try {
      result = decorator(...args);
    } catch (error) {
      if (error instanceof TypeError) error.message += ". " + advice;
      throw error;
    }
    if (mayReturnAny || typeof result !== "function" || result === args[0]) return result;
    throw new TypeError("A decorator has returned a function, and no descriptor. " + advice);
  });
}`;
