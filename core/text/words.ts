// The words of a text, as a search sees them: without case and accents. Some scripts have no spaces
// between words. A dictionary would split those differently from one platform to the next, so a
// run of their letters stays whole, and a search finds any part of it.

/** A word of a query. A `part` is a run of letters from a script without spaces. */
export interface SearchTerm {
  readonly word: string;
  readonly match: "whole" | "prefix" | "part";
}

const letter = String.raw`[\p{L}\p{N}\p{M}]`;

/** Korean has spaces, but attaches its particles to the words. */
const unspaced = String.raw`[\p{scx=Han}\p{scx=Hiragana}\p{scx=Katakana}\p{sc=Hangul}` +
  String.raw`\p{sc=Thai}\p{sc=Lao}\p{sc=Khmer}\p{sc=Myanmar}\p{sc=Tibetan}]`;

const runs = new RegExp(`(?:(?!${unspaced})${letter})+|(?:(?=${unspaced})${letter})+`, "gu");
const unspacedStart = new RegExp(`^${unspaced}`, "u");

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

const beyondAscii = /[^\t-~]/;

function wordsIn(text: string): string[] {
  if (!beyondAscii.test(text)) return text.toLowerCase().match(/[a-z0-9]+/g) ?? [];
  return text.normalize("NFKD").toLowerCase().replace(ignored, "")
    .replace(otherLetters, (other) => plainLetters[other] ?? other).normalize().match(runs) ?? [];
}

const isUnspaced = (word: string): boolean => word >= "\u0e00" && unspacedStart.test(word);

/**
 * The distinct words of a text, each between spaces; "" if it has none. A run without spaces begins
 * with a tilde. Stores keep this form.
 */
export function formatWords(text: string): string {
  const words = Array.from(new Set(wordsIn(text)), (word) => isUnspaced(word) ? `~${word}` : word);
  return words.length === 0 ? "" : ` ${words.join(" ")} `;
}

/** The distinct words of a query. The last one may still be incomplete. */
export function termsOf(query: string): SearchTerm[] {
  const words = wordsIn(query);
  const whole = new Set(words.slice(0, -1));
  return Array.from(new Set(words), (word) => (
    { word, match: isUnspaced(word) ? "part" : whole.has(word) ? "whole" : "prefix" }
  ));
}

/** The text that the result of {@linkcode formatWords} includes exactly if it has this term. */
export function patternOf({ word, match }: SearchTerm): string {
  return match === "whole" ? ` ${word} ` : match === "prefix" ? ` ${word}` : word;
}
