// Gives all spellings of a word the same letters: those that differ in case, in accents, in the script
// of their digits, or in variants of a letter. The marks of scripts without spaces tell words apart,
// and stay.

import { letterVariants } from "./letter_variants.ts";

const plainLetters: ReadonlyMap<string, string> = new Map(
  letterVariants.flatMap(([plain, codes]) =>
    codes.split(" ").flatMap((range) => {
      const [first = 0, last = first] = range.split("-").map((hex) => Number.parseInt(hex, 16));
      return Array.from(
        { length: last - first + 1 },
        (_, at) => [String.fromCodePoint(first + at), plain] as const,
      );
    })
  ),
);

/** What people type for an apostrophe, as part of a character class. Unicode counts some as letters. */
export const apostrophes: string = "'`\u00b4\u02b9-\u02bf\u05f3\u2018\u2019\uff07";

const replaced = new RegExp(`[${[...plainLetters.keys()].join("")}${apostrophes}\\p{DI}]`, "gu");

/**
 * Normalization sorts the marks of a letter, which takes the square of their number. So it gets at
 * most 30, as in Unicode's stream-safe format.
 */
const normalized = (text: string, form: "NFKD" | "NFC"): string =>
  text.replace(/([\p{M}\p{Gr_Ext}]{30})[\p{M}\p{Gr_Ext}]+/gu, "$1").normalize(form);

/** The plain spelling of a text, without apostrophes and invisible characters. */
export function fold(text: string): string {
  // Decomposition would turn an acute accent that stands alone into a space.
  const decomposed = normalized(text.replaceAll("\u00b4", ""), "NFKD").toLowerCase();
  return normalized(
    decomposed.replace(replaced, (letter) => plainLetters.get(letter) ?? ""),
    "NFC",
  );
}
