// Between two boxes, a long line travels in fragments, so that urgent lines can pass between them.
// On a slow link, one large value would otherwise delay a leader's heartbeats for seconds.
//
// A fragment is a line with a mark at its start. Only one long line is under way at a time. If the
// sender drops the rest of it, the first fragment of the next one discards what has arrived.

const marks = { first: "<", middle: "+", last: ">" } as const;

/** The most characters of a line in one fragment. */
export const fragmentLength = 1 << 15;

/**
 * Cuts the last line of `text` into fragments, each with a line feed. A trace line before it goes
 * into one string with the last fragment, so that no other message can come between the two.
 */
export function fragmentsOf(text: string): string[] {
  const start = text.indexOf("\n") + 1;
  const blocks: string[] = [];
  let at = start;
  do {
    // UTF-8 cannot encode half of a surrogate pair.
    const splitsPair = (text.codePointAt(at + fragmentLength - 1) ?? 0) > 0xffff;
    const end = at + fragmentLength - Number(splitsPair);
    blocks.push(`${at === start ? marks.first : marks.middle}${text.slice(at, end)}\n`);
    at = end;
  } while (text.length - at > fragmentLength);
  return [...blocks, `${text.slice(0, start)}${marks.last}${text.slice(at)}\n`];
}

/** Joins the fragments that arrive on one link. */
export class Reassembly {
  #text = "";

  /** How many characters of an incomplete line have arrived. */
  get length(): number {
    return this.#text.length;
  }

  /** Returns the whole lines among `lines`, and the long lines that they complete. */
  push(lines: readonly string[]): readonly string[] {
    let whole: string[] | undefined;
    for (let index = 0; index < lines.length; index++) {
      const line = lines[index] ?? "";
      const mark = line[0];
      if (mark !== marks.first && mark !== marks.middle && mark !== marks.last) {
        whole?.push(line);
        continue;
      }
      whole ??= lines.slice(0, index);
      const text = (mark === marks.first ? "" : this.#text) + line.slice(1);
      if (mark === marks.last) whole.push(text);
      this.#text = mark === marks.last ? "" : text;
    }
    return whole ?? lines;
  }
}
