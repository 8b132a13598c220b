// Records that must take effect together, and may not fit in one entry of a log. They travel as the pieces of one text,
// among other records. Each piece begins with a mark, with which no JSON begins.

import { oldPartLength } from "../protocol.ts";

const marks = { more: "+", last: "=" };

export function bundle(records: readonly string[]): string[] {
  const text = records.join("\n");
  const pieces: string[] = [];
  for (let at = 0; at < text.length; at += oldPartLength) {
    const end = at + oldPartLength;
    pieces.push((end < text.length ? marks.more : marks.last) + text.slice(at, end));
  }
  return pieces;
}

const isPiece = (text: string): boolean => text[0] === marks.more || text[0] === marks.last;

/** The records that some records and pieces complete. `reader.rest` keeps the beginning of the next bundle. */
export function unbundle(reader: { rest: string }, texts: readonly string[]): readonly string[] {
  if (!texts.some(isPiece)) return texts;
  return texts.flatMap((text) => {
    if (!isPiece(text)) return text;
    const whole = reader.rest + text.slice(1);
    reader.rest = text[0] === marks.last ? "" : whole;
    return text[0] === marks.last ? whole.split("\n") : [];
  });
}
