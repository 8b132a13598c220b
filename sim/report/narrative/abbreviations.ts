// Shortens the ids and long texts of a failure, so that different ones never look alike. Cutting
// after a fixed length would not do: generated UUIDs differ only at their end, and URLs or tokens
// anywhere.

/**
 * How many characters a text may have, and how many of its start and its end are shown if it has
 * more.
 */
export interface Truncation {
  readonly lengthMax: number;
  readonly start: number;
  readonly end: number;
  /**
   * The marker for an omitted part; default "…". A text of several values needs spaces around it,
   * or two values would read as one.
   */
  readonly gap?: string;
}

/** A range of positions in a text. `to` is exclusive. */
type Range = readonly [from: number, to: number];

/** UUIDs, and hexadecimal tokens and hashes. */
export const idPattern: RegExp = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|[\da-f]{32,}/gi;
const idCut: Truncation = { lengthMax: 0, start: 8, end: 4 };

const stringPattern = /"[^"\\]*(?:\\.[^"\\]*)*"/g;

/** The limits for a JSON string, including its quotes. */
export const stringCut: Truncation = { lengthMax: 50, start: 25, end: 15 };

/** The limits for the name of an entity in a title or above a state, which leave an id whole. */
export const nameCut: Truncation = { lengthMax: 100, start: 60, end: 30 };

/** How many characters are shown before and after the position at which two texts differ. */
const context = { before: 4, from: 8 };

/**
 * Returns a function that shortens each of these texts to a unique form, and leaves other texts as
 * they are.
 */
export function shortenerOf(texts: Iterable<string>, cut: Truncation): (text: string) => string {
  const shown = new Map<string, Range[]>();
  for (const text of texts) {
    const { length } = text;
    const isShort = length <= cut.lengthMax;
    shown.set(text, isShort ? [[0, length]] : [[0, cut.start], [length - cut.end, length]]);
  }
  const formOf = (text: string): string =>
    excerpt(text, shown.get(text) ?? [[0, text.length]], cut);
  while (true) {
    const alike = [...Map.groupBy(shown.keys(), formOf)].filter(([, { length }]) => length > 1);
    if (alike.length === 0) return formOf;
    for (const [form, group] of alike) {
      const at = firstDifference(group);
      for (const text of group) shown.get(text)?.push([at - context.before, at + context.from]);
      // Repetitive texts can look alike even around their first difference. Those are shown whole.
      if (group.some((text) => formOf(text) !== form)) continue;
      for (const text of group) shown.set(text, [[0, text.length]]);
    }
  }
}

/**
 * Returns a function that shortens the ids and the long strings in any of these texts, each always
 * in the same way.
 */
export function abbreviatorOf(texts: readonly string[]): (text: string) => string {
  const withShortIds = replacerOf(texts, idPattern, idCut);
  const withShortStrings = replacerOf(texts.map(withShortIds), stringPattern, stringCut);
  return (text) => withShortStrings(withShortIds(text));
}

function replacerOf(
  texts: readonly string[],
  pattern: RegExp,
  cut: Truncation,
): (text: string) => string {
  const shorten = shortenerOf(texts.flatMap((text) => text.match(pattern) ?? []), cut);
  return (text) => text.replaceAll(pattern, shorten);
}

/** The first position at which the texts differ. They must not all be equal. */
function firstDifference([first = "", ...others]: readonly string[]): number {
  let at = 0;
  while (others.every((other) => other[at] === first[at])) at++;
  return at;
}

/** These parts of a text, with an ellipsis for each gap. */
function excerpt(text: string, ranges: readonly Range[], { gap = "…" }: Truncation): string {
  // Do not split a surrogate pair.
  const boundary = (at: number): number => (text.codePointAt(at - 1) ?? 0) > 0xffff ? at + 1 : at;
  let result = "";
  let position = 0;
  for (const [from, to] of ranges.toSorted(([a], [b]) => a - b)) {
    if (from > position + 1) [result, position] = [result + gap, boundary(from)];
    const end = Math.max(position, boundary(to));
    result += text.slice(position, end);
    position = end;
  }
  return result;
}
