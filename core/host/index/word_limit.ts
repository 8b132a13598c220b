// Refuses a step that gives an entity's text too many different words, each of which costs the store
// a row. Only steps are checked. So an entity that was stored with more is still indexed whole, and
// may change as long as it does not grow.
//
// Counting takes a pass over the text, which would make a growing thread cost its square. So a step
// counts only what it adds, until the sum of these counts passes the limit.

import { searchLengthMax, type SearchText } from "../../contract/search_text.ts";
import { isObject } from "../../data/record.ts";
import { isUnspaced, wordsIn } from "../../text/words.ts";

interface TextSize {
  /**
   * How many distinct words the text has. In a run without spaces, each pair of neighbouring
   * characters is a word.
   */
  readonly words: number;
  /** The characters, with those that normalization adds. */
  readonly length: number;
}

const sizeMax: TextSize = { words: 100_000, length: searchLengthMax };

/**
 * A text up to this length cannot exceed a limit, since no character yields more than four words.
 */
const safeLength = sizeMax.words / 4;

/** Whether a text is long enough to need {@linkcode WordLimit.require}. */
export function isLongText(text: SearchText): boolean {
  if (typeof text === "string") return text.length > safeLength;
  let length = 0;
  for (const each of text) if ((length += each?.length ?? 0) > safeLength) return true;
  return false;
}

export class WordLimit {
  /** For a state, the last text that was accepted, and an upper bound of its size. */
  readonly #accepted = new WeakMap<object, { strings: readonly string[]; size: TextSize }>();

  /**
   * @param durable The state whose text this is.
   * @param before Gives the text from before the change. It is called only beyond the limit.
   * @throws {RangeError} if the text exceeds the limit, and is larger than before.
   */
  require(text: SearchText, durable: unknown, before: () => SearchText): void {
    const strings = stringsOf(text);
    const state = isObject(durable) ? durable : {};
    const last = this.#accepted.get(state);
    const added = addedTo(last?.strings ?? [], strings);
    if (last !== undefined && added.length === 0) return;
    let size = sizeOf(added, sizeMax);
    if (last !== undefined) {
      size = { words: last.size.words + size.words, length: last.size.length + size.length };
      if (!isWithin(size, sizeMax)) size = sizeOf(strings, sizeMax);
    }
    if (!isWithin(size, sizeMax)) size = requireNoGrowth(strings, before);
    this.#accepted.set(state, { strings, size });
  }
}

function stringsOf(text: SearchText): string[] {
  return typeof text === "string" ? [text] : text.filter((each) => typeof each === "string");
}

/** Parts of `strings` that have at least the words which `former` lacks. */
function addedTo(former: readonly string[], strings: readonly string[]): string[] {
  const shift = former.length - strings.length;
  const added: string[] = [];
  strings.forEach((each, at) => {
    const same = former[at] ?? "";
    if (each === same || each === former[at + shift]) return;
    // What is appended may go on with the last word.
    added.push(each.startsWith(same) ? each.slice(same.lastIndexOf(" ") + 1) : each);
  });
  return added;
}

function requireNoGrowth(strings: readonly string[], before: () => SearchText): TextSize {
  const former = sizeOf(stringsOf(before()), { words: Infinity, length: Infinity });
  const most = {
    words: Math.max(sizeMax.words, former.words),
    length: Math.max(sizeMax.length, former.length),
  };
  const size = sizeOf(strings, most);
  if (isWithin(size, most)) return size;
  const found = size.words > most.words
    ? `${sizeMax.words} different words`
    : `${sizeMax.length} characters once it is normalized`;
  throw new RangeError(
    `Cannot use the result of search(): it has more than ${found}. Return only a part of the text`,
  );
}

const isWithin = (size: TextSize, most: TextSize): boolean =>
  size.words <= most.words && size.length <= most.length;

/** The size of a text. Counting ends as soon as that exceeds `most`. */
function sizeOf(strings: readonly string[], most: TextSize): TextSize {
  const text = strings.join("\n");
  const distinct = new Set<string>();
  let { length } = text;
  for (const { words, growth } of wordsIn(text)) {
    for (const word of words) {
      if (!isUnspaced(word)) distinct.add(word);
      else [...word].forEach((each, at, all) => distinct.add(each + (all[at + 1] ?? "")));
    }
    length += growth;
    if (distinct.size > most.words || length > most.length) break;
  }
  return { words: distinct.size, length };
}
