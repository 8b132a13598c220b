// Changes to the text of a script before it is compiled. None moves a line.

import type { Node } from "./syntax.ts";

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
  for (const edit of edits.toSorted((a, b) => a.start - b.start || a.end - b.end)) {
    const lineEnds = text.slice(edit.start, edit.end).replaceAll(/./g, "");
    result += text.slice(at, edit.start) + edit.text + lineEnds;
    at = edit.end;
  }
  return result + text.slice(at);
}

/** Replaces the first `length` characters of a node, after `offset` others. */
export function atStart(node: Node, text: string, length = 0, offset = 0): Edit {
  const start = (node.start ?? 0) + offset;
  return { start, end: start + length, text };
}

export const atEnd = ({ end }: Node, text: string): Edit => (
  { start: end ?? 0, end: end ?? 0, text }
);
