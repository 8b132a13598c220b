// The terms of a query as release 0.7.0 made them. While a store indexes its texts again, some of its
// entities still have the words of that release, which only these terms are sure to find.

import { type SearchWord, termsOfWords } from "../../../text/words.ts";

const letter = String.raw`[\p{L}\p{N}\p{M}]`;

/** Korean has spaces, but attaches its particles to the words. */
const unspaced = String.raw`[\p{scx=Han}\p{scx=Hiragana}\p{scx=Katakana}\p{sc=Hangul}` +
  String.raw`\p{sc=Thai}\p{sc=Lao}\p{sc=Khmer}\p{sc=Myanmar}\p{sc=Tibetan}]`;

const runs = new RegExp(`(?:(?!${unspaced})${letter})+|(?:(?=${unspaced})${letter})+`, "gu");

/**
 * Accents, the vowel points of Hebrew and Arabic, and invisible characters such as a soft hyphen.
 * The marks of other scripts tell words apart, and stay. A zero-width space separates words.
 */
const ignored =
  /(?=\p{M})[\u0300-\u036f\u0591-\u05c7\u064b-\u0670\u1ab0-\u1aff\u1dc0-\u1dff\u20d0-\u20ff]|(?!\u200b)\p{DI}/gu;

/** The small letters that neither Unicode's decomposition nor its case mapping makes plain. */
const plainLetters: Readonly<Record<string, string>> = {
  "ß": "ss",
  "ς": "σ",
  "ı": "i",
  "ø": "o",
  "ł": "l",
  "đ": "d",
  "ħ": "h",
  "æ": "ae",
  "œ": "oe",
};
const otherLetters = new RegExp(`[${Object.keys(plainLetters).join("")}]`, "g");

export function format8TermsOf(query: string): SearchWord[] {
  const words = query.normalize("NFKD").toLowerCase().replace(ignored, "")
    .replace(otherLetters, (other) => plainLetters[other] ?? other).normalize().match(runs);
  return termsOfWords(words ?? [], true);
}
