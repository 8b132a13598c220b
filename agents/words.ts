// GoOvid's texts consist of words: the sender, the command, and the rest of the line.

import { printableEntry } from "../core/text/escape.ts";

/** Splits `text` into its first word and the rest, without the white space between. Either may be empty. */
export function splitWord(text: string): [word: string, rest: string] {
  const trimmed = text.trim();
  const end = trimmed.search(/\s/);
  return end < 0 ? [trimmed, ""] : [trimmed.slice(0, end), trimmed.slice(end).trimStart()];
}

/**
 * A text as it is shown, `alice > good morning`. GoOvid's agents put their name before the text. A single word has no
 * name before it, so `from` is shown instead.
 */
export function speech(text: string, from: string): string {
  const [sender, rest] = splitWord(text);
  return printableEntry(rest === "" ? `${from} > ${sender}` : `${sender} > ${rest}`);
}
