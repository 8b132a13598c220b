// The words of a text, as a search sees them. A text is first cut into chunks at spaces, punctuation
// and symbols, and only then folded, since folding turns some symbols into letters.
//
// An apostrophe or an invisible character may join words or separate them, so a chunk with one counts
// both ways. Some scripts have no spaces between words. A dictionary would split those differently
// from one platform to the next, so a run of their letters stays whole, and a search finds any part.

import { apostrophes, fold } from "./fold.ts";

/** Raise this whenever a text gets other words than before, so that stores index their texts again. */
export const wordsVersion = 2;

/** A word of a query. A `part` is a run of letters from a script without spaces. */
export interface SearchWord {
  readonly word: string;
  readonly match: "whole" | "prefix" | "part";
}

/**
 * One term of a search: a word, or alternatives of which a text must match one whole. An empty
 * `anyOf` matches no text.
 */
export type SearchTerm = SearchWord | { readonly anyOf: readonly (readonly SearchTerm[])[] };

/** Circled letters and the radicals of Han are symbols, but spell words. */
const letter = String.raw`\p{L}\p{N}\p{M}\p{Alphabetic}\p{Radical}`;

/** Korean has spaces, but attaches its particles to the words. */
const unspaced = String.raw`[\p{scx=Han}\p{scx=Hiragana}\p{scx=Katakana}\p{sc=Hangul}` +
  String.raw`\p{sc=Thai}\p{sc=Lao}\p{sc=Khmer}\p{sc=Myanmar}\p{sc=Tibetan}]`;

/** A flag, an emoji or another sign. */
const symbol = String.raw`\p{RI}{2}|(?![${letter}])[\p{So}\p{ExtPict}\p{Co}]`;

const inChunk = `${letter}${apostrophes}\\p{DI}`;
const chunks = new RegExp(`[${inChunk}]+|${symbol}`, "gu");
const betweenChunks = new RegExp(`[^${inChunk}\\p{RI}\\p{Cs}]`, "u");
const symbolStart = new RegExp(`^(?:${symbol})`, "u");
const anyApostrophe = new RegExp(`[${apostrophes}]`, "u");

/** A piece ends at an apostrophe, at an invisible character, and where letters meet such as ² or Ⓡ. */
const pieces = new RegExp(`[\\p{No}\\p{So}]+|[^\\p{No}\\p{So}\\p{Cf}${apostrophes}]+`, "gu");
const beyondLetters = new RegExp(`[\\p{No}\\p{So}\\p{Cf}\\p{ExtPict}\\p{Co}${apostrophes}]`, "u");

const runs = new RegExp(`(?:(?!${unspaced})[${letter}])+|(?:(?=${unspaced})[${letter}])+`, "gu");
const unspacedStart = new RegExp(`^${unspaced}`, "u");

/** Anything but ASCII, and its two apostrophes. */
const beyondPlain = /[^\t-&(-_a-~]/;

/**
 * A text is read in slices, which bounds the memory for folding it. Where a cut must split a chunk,
 * the slices overlap by more than the length of a query.
 */
const sliceLength = { least: 16_384, most: 32_768, overlap: 2000 };

export const isUnspaced = (word: string): boolean => word >= "\u0e00" && unspacedStart.test(word);

const runsIn = (folded: string): string[] => folded.match(runs) ?? [];

function* slicesOf(text: string): Generator<string, void> {
  const { least, most, overlap } = sliceLength;
  let at = 0;
  while (text.length - at > most) {
    const gap = text.slice(at + least, at + most).search(betweenChunks);
    const end = at + (gap < 0 ? most : least + gap);
    yield text.slice(at, end);
    at = gap < 0 ? end - overlap : end;
  }
  yield text.slice(at);
}

/** The words of a slice, and how many characters folding adds to it. */
interface SliceWords {
  readonly words: readonly string[];
  readonly growth: number;
}

function wordsOfSlice(slice: string): SliceWords {
  if (!beyondPlain.test(slice)) {
    return { words: slice.toLowerCase().match(/[a-z0-9]+/g) ?? [], growth: 0 };
  }
  const all = slice.match(chunks) ?? [];
  const symbols: string[] = [];
  const readings = new Set<string>();
  for (const chunk of new Set(all.filter((chunk) => beyondLetters.test(chunk)))) {
    if (symbolStart.test(chunk)) symbols.push(chunk);
    else addReadings(readings, chunk);
  }
  const joined = all.join(" ");
  const folded = fold(joined);
  const others = readings.size === 0 ? [] : runsIn(fold([...readings].join(" ")));
  const growth = Math.max(0, folded.length - joined.length);
  return { words: runsIn(folded).concat(others, symbols), growth };
}

/** Adds the other ways to read a chunk. So "O'Brien's" is also found by "brien" and by "obrien". */
function addReadings(readings: Set<string>, chunk: string): void {
  for (const piece of chunk.match(pieces) ?? []) readings.add(piece);
  let previous = "";
  for (const part of chunk.split(anyApostrophe)) {
    readings.add(part).add(previous + part);
    previous = part;
  }
}

/** The words and symbols of a text, slice by slice. A repeated slice comes without its words. */
export function* wordsIn(text: string): Generator<SliceWords, void> {
  const growths = new Map<string, number>();
  for (const slice of slicesOf(text)) {
    const growth = growths.get(slice);
    const found = growth === undefined ? wordsOfSlice(slice) : { words: [], growth };
    growths.set(slice, found.growth);
    yield found;
  }
}

/**
 * The distinct words and symbols of a text, each between spaces; "" if it has none. A run without
 * spaces begins with a tilde. Stores keep this form.
 */
export function formatWords(text: string): string {
  const distinct = new Set<string>();
  for (const { words } of wordsIn(text)) for (const word of words) distinct.add(word);
  const words = Array.from(distinct, (word) => isUnspaced(word) ? `~${word}` : word);
  return words.length === 0 ? "" : ` ${words.join(" ")} `;
}

/** The terms for the words of a query. Each is whole, unless it is the last and `isOpen`. */
export function termsOfWords(words: readonly string[], isOpen: boolean): SearchWord[] {
  const whole = new Set(isOpen ? words.slice(0, -1) : words);
  return Array.from(new Set(words), (word) => (
    { word, match: isUnspaced(word) ? "part" : whole.has(word) ? "whole" : "prefix" }
  ));
}

/**
 * The terms of a query; none only if it is blank. The last word may still be incomplete. Symbols
 * count only in a query without words.
 */
export function termsOf(query: string): SearchTerm[] {
  const symbols: string[] = [];
  const readings: [joined: string[], separate: string[]][] = [];
  for (const chunk of query.match(chunks) ?? []) {
    const joined = runsIn(fold(chunk));
    const separate = runsIn(fold(chunk.match(pieces)?.join(" ") ?? ""));
    if (symbolStart.test(chunk)) symbols.push(chunk);
    else if (joined.length > 0) readings.push([joined, separate]);
  }
  if (readings.length === 0 && symbols.length > 0) return termsOfWords(symbols, false);
  if (readings.length === 0) return query.trim() === "" ? [] : [{ anyOf: [] }];
  const terms = readings.flatMap((both, at) =>
    eitherOf(
      both.filter(({ length }) => length > 0).map((words) =>
        termsOfWords(words, at === readings.length - 1)
      ),
    )
  );
  return distinctOf(terms);
}

/** The terms that a text has if it has all terms of one of these alternatives. */
export function eitherOf(alternatives: readonly (readonly SearchTerm[])[]): readonly SearchTerm[] {
  const anyOf = distinctOf(alternatives);
  return anyOf.length === 1 ? anyOf.flat() : [{ anyOf }];
}

function distinctOf<T>(all: readonly T[]): T[] {
  return [...new Map(all.map((each) => [JSON.stringify(each), each])).values()];
}

/** How many different words a query has, if each term counts by its longest alternative. */
export function wordCountOf(terms: readonly SearchTerm[]): number {
  const longestOf = (term: SearchTerm): string[] =>
    "word" in term ? [term.word] : term.anyOf.map((each) => each.flatMap(longestOf))
      .reduce((a, b) => b.length > a.length ? b : a, []);
  return new Set(terms.flatMap(longestOf)).size;
}

/** The text that the result of {@linkcode formatWords} includes exactly if it has this word. */
export function patternOf({ word, match }: SearchWord): string {
  return match === "whole" ? ` ${word} ` : match === "prefix" ? ` ${word}` : word;
}

/** Whether a result of {@linkcode formatWords} has all of these terms. */
export function hasTerms(words: string, terms: readonly SearchTerm[]): boolean {
  return terms.every((term) =>
    "word" in term
      ? words.includes(patternOf(term))
      : term.anyOf.some((each) => hasTerms(words, each))
  );
}
