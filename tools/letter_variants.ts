// Writes core/text/letter_variants.ts from the Unicode and ICU data of this Deno. A box does not ask
// ICU itself, since it must find the same words under Node, in a browser and in the simulator.

import process from "node:process";
import { join } from "@std/path";
import { unicodeEscape } from "../core/text/escape.ts";
import { readArguments } from "./arguments.ts";
import { ROOT, runDeno } from "./files.ts";

type Compare = (a: string, b: string) => number;

const search: Compare = new Intl.Collator("en", { usage: "search", sensitivity: "base" }).compare;

/** Only the collation of Persian knows that its kaf and yeh are those of Arabic. */
const persian: Compare = new Intl.Collator("fa", { sensitivity: "base" }).compare;

/**
 * The marks of scripts without spaces tell words apart, and Korean letters must compose again. Some
 * Latin accents are also used with Han.
 */
const kept =
  /\p{sc=Hangul}|〇|(?=\p{M})(?![\p{scx=Latin}\p{DI}])[\p{scx=Han}\p{scx=Kana}\p{sc=Thai}\p{sc=Lao}\p{sc=Khmer}\p{sc=Myanmar}\p{sc=Tibetan}]/u;

const codeOf = (character: string): number => character.codePointAt(0) ?? 0;

/** For each letter, digit and mark that a search must replace: what it stands for, which may be "". */
function findVariants(): Map<string, string> {
  const all = Array.from({ length: 0x110000 }, (_, code) => String.fromCodePoint(code))
    .filter((each) => /[\p{L}\p{N}\p{M}\p{Radical}]/u.test(each));
  const letters = all.filter((each) =>
    each.normalize("NFKD").toLowerCase() === each && !kept.test(each)
  );
  const ignored = new Set(letters.filter((each) => search(each, "") === 0));
  const others = letters.filter((each) => !ignored.has(each));
  const plain = plainLettersOf(others, all);
  const bases = [...new Set(plain.values())].sort(search);
  const variants = new Map<string, string>();
  for (const letter of letters) {
    const base = plain.get(letter);
    const spelling = base === undefined ? "" : spellingOf(base, bases);
    if (spelling !== letter) variants.set(letter, spelling);
  }
  return variants;
}

/** Picks one of each set of equal letters: the first, unless another composes with marks. */
function plainLettersOf(letters: readonly string[], all: readonly string[]): Map<string, string> {
  const sets = new Map(letters.map((letter) => [letter, [letter]]));
  const unite = (a: string, b: string): void => {
    const first = sets.get(a);
    const second = sets.get(b);
    if (first === undefined || second === undefined || first === second) return;
    first.push(...second);
    for (const letter of second) sets.set(letter, first);
  };
  const arabic = letters.filter((each) => /\p{sc=Arabic}/u.test(each));
  for (const [compare, own] of [[search, letters], [persian, arabic]] as const) {
    own.toSorted(compare).reduce((a, b) => (compare(a, b) === 0 && unite(a, b), b));
  }
  for (const letter of letters) unite(letter, letter.toUpperCase().toLowerCase());
  const composing = new Set(all.flatMap((each) => {
    const [base = "", mark] = each.normalize("NFD");
    return mark !== undefined && kept.test(mark) ? [base] : [];
  }));
  const rankOf = (letter: string): number => {
    const isUsual = !/\p{Radical}/u.test(letter) && letter.toUpperCase().toLowerCase() === letter;
    return codeOf(letter) + 0x110000 * (composing.has(letter) ? 0 : isUsual ? 1 : 2);
  };
  return new Map(
    Array.from(
      sets,
      ([letter, set]) => [letter, set.reduce((a, b) => rankOf(b) < rankOf(a) ? b : a)],
    ),
  );
}

/** The letters that a ligature such as "æ" equals, or else the letter itself. `bases` are sorted. */
function spellingOf(letter: string, bases: readonly string[]): string {
  for (let spelling = ""; spelling.length < 8;) {
    let low = 0;
    let high = bases.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      const order = search(spelling + bases[middle], letter);
      if (order < 0 || (order === 0 && spelling !== "")) low = middle + 1;
      else high = middle;
    }
    // U+FFFF sorts last, so this finds the shortest letter with which the rest begins.
    let next: string | undefined;
    for (let at = low - 1; at >= Math.max(0, low - 32); at--) {
      if (search(`${spelling}${bases[at]}\uffff`, letter) > 0) next = bases[at];
    }
    if (next === undefined) break;
    if (search(spelling += next, letter) === 0) return spelling;
  }
  return letter;
}

function rangesOf(letters: readonly string[]): string {
  const codes = letters.map(codeOf);
  return codes.map((code, at) => {
    const isContinued = codes[at - 1] === code - 1;
    if (isContinued && codes[at + 1] === code + 1) return "";
    return `${isContinued ? "-" : " "}${code.toString(16)}`;
  }).join("").trim();
}

if (import.meta.main) {
  readArguments("");
  const groups = Map.groupBy(findVariants(), ([, plain]) => plain);
  const rows = Array.from(groups, ([plain, group]) => {
    const key = plain.replace(/[^ -~]/g, unicodeEscape);
    return `["${key}", "${rangesOf(group.map(([letter]) => letter))}"],`;
  });
  const { unicode, icu } = process.versions;
  const source =
    `// Written by tools/letter_variants.ts, from Unicode ${unicode} and ICU ${icu}. Do not edit it.
    // The data are Copyright Unicode, Inc., under the Unicode License v3.

    /** Each plain spelling, with the hexadecimal code points that a search takes for it. */
    export const letterVariants: readonly (readonly [plain: string, codes: string])[] = [
    ${rows.join("\n")}
    ];`;
  const text = await runDeno(["fmt", "--ext=ts", "--line-width=100", "-"], source);
  await Deno.writeTextFile(join(ROOT, "core/text/letter_variants.ts"), text);
}
