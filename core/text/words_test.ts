import { assert, assertEquals } from "@std/assert";
import { fold } from "./fold.ts";
import { formatWords, hasTerms, termsOf, wordCountOf } from "./words.ts";

const finds = (query: string, text: string) => hasTerms(formatWords(text), termsOf(query));

const characters = (pattern: RegExp) =>
  Array.from({ length: 0x1ffff }, (_, code) => String.fromCodePoint(code))
    .filter((each) => pattern.test(each));

Deno.test("formatWords() drops case, accents and punctuation, and keeps each word once", () => {
  assertEquals(
    formatWords(
      "Größe, GRÖSSE; Cafe\u0301 café ＡＢ İzmir ılık ΟΔΟΣ Łódź co\u00adop x_1 😀 iPhoneケース",
    ),
    " grosse cafe ab izmir ilik οδοσ lodz coop x 1 iphone ~けーす co op 😀 ",
  );
  assertEquals(formatWords("?! \u200b \0 \ud800"), "");
});

Deno.test("only the last word of a query is a prefix", () => {
  const queries = ["jam print", "print jam", "jam jam", "ja ja", "rinter", '"jam" OR'];
  assertEquals(queries.filter((query) => finds(query, "Printer jam")), ["jam print", "jam jam"]);
});

Deno.test("a run without spaces is found by any part, and its marks count", () => {
  const queries = ["京都", "東京都に", "都", "東都", "がき", "かき", "서울", "ไทย"];
  assertEquals(
    queries.filter((query) => !finds(query, "東京都に はがき 서울에서 ภาษาไทย")),
    ["東都", "かき"],
  );
});

Deno.test("a word is found however it was typed, in the text and in the query", () => {
  const spellings = [
    ["48213", "٤٨٢١٣", "۴۸۲۱۳", "४८२१३", "๔๘๒๑๓", "４８２１３"],
    ["مرحبا", "مرحبـــا", "مَرْحَبًا", "ﻣﺮﺣﺒﺎ"],
    ["کتابی", "كتابي", "كتابى"],
    ["میخواهم", "می\u200cخواهم"],
    ["м'яч", "м’яч", "мʼяч", "мяч"],
    ["O'Brien", "O’Brien", "O´Brien", "O`Brien", "obrien"],
    ["Oʻzbekiston", "O‘zbekiston", "O'zbekiston"],
    ["ភាសាខ្មែរ", "ភាសា\u200bខ្មែរ"],
    ["ภาษาไทย", "ภาษา\u200bไทย"],
    ["ज़रूर", "जरूर"],
    ["ケース", "ｹｰｽ", "けーす"],
    ["日本", "⽇本"],
    ["hello", "ⓗⓔⓛⓛⓞ", "𝐡𝐞𝐥𝐥𝐨", "hel\u00adlo"],
    ["m2", "m²"],
  ];
  for (const all of spellings) {
    for (const query of all) {
      const found = spellings.flat().filter((text) => finds(`${query} end`, `(${text}) the end`));
      assertEquals(found, all, query);
    }
  }
});

Deno.test("the words around an apostrophe or an invisible character are also found alone", () => {
  for (const query of ["brien", "o brien", "obrien car", "o'brien car", "obriens"]) {
    assert(finds(query, "O'Brien's car"), query);
  }
  assert(finds("o'brien", "O Brien") && !finds("o'brien", "Brien"));
  assert(finds("خواهم", "می\u200cخواهم") && finds("می\u200cخواهم", "می خواهم"));
  assert(finds("hyphen x", "l'hy\u00adphen x") && finds("note x", "note¹ x"));
  assertEquals(wordCountOf(termsOf("o'brien o and and")), 3);
});

Deno.test("no symbol or punctuation joins a word, whatever it is normalized to", () => {
  for (const sign of characters(/[\p{S}\p{P}]/u)) {
    assert(finds("acme 48213 x", `Acme${sign}48213 x`), sign);
  }
  assert(finds("заказ № 48213", "Заказ 48213") && finds("acme™", "Acme"));
  assert(finds("kg", "5㎏") && finds("株", "㈱山田"));
});

Deno.test("only a blank query has no terms, and one of symbols finds the texts with them", () => {
  assertEquals(["", " \t\n\u3000"].map(termsOf), [[], []]);
  for (const sign of characters(/[\p{S}\p{P}\p{M}\p{Lm}\p{Cf}\p{Cc}\p{Cs}]/u)) {
    assert(sign.trim() === "" || !["qq", "77"].every((text) => finds(sign, text)), sign);
  }
  const texts = ["shipped🎉", "❤\ufe0f", "👍🏽", "🇩🇪", "🇪🇩", "?!"];
  assertEquals(
    ["🎉", "❤", "👍", "🇩🇪", "🎉👍", "?!"].map((query) =>
      texts.filter((text) => finds(query, text))
    ),
    [["shipped🎉"], ["❤\ufe0f"], ["👍🏽"], ["🇩🇪"], [], []],
  );
});

Deno.test("fold() makes equal what ICU's search collation does, and the digits of all scripts", () => {
  const { compare } = new Intl.Collator("en", { usage: "search", sensitivity: "base" });
  // Unicode's own decomposition decides the others, and scripts without spaces keep their marks.
  const letters = characters(/(?!\p{sc=Hangul})[\p{L}\p{Nd}]/u)
    .filter((each) => each.normalize("NFKD") === each).sort(compare);
  const apart = letters.filter((each, at) =>
    at > 0 && compare(letters[at - 1], each) === 0 && fold(letters[at - 1]) !== fold(each)
  );
  assertEquals(apart, [], "run tools/letter_variants.ts, and raise wordsVersion");
  for (const digit of characters(/\p{Nd}/u)) {
    assert(/^\d$/.test(fold(digit)) && compare(digit, fold(digit)) === 0, digit);
  }
});

Deno.test("each part of a very long run is found", () => {
  const run = Array.from(
    { length: 50_000 },
    (_, at) => String.fromCharCode(0x4e00 + at * at % 20_011),
  )
    .join("");
  const words = formatWords(run);
  for (let at = 0; at < run.length; at += 499) {
    assert(hasTerms(words, termsOf(run.slice(at, at + 1000))), `${at}`);
  }
});

Deno.test("a long text has the same words as its lines", () => {
  const lines = Array.from({ length: 9000 }, (_, at) => `O'Brien${at},№${at}é🇩🇪東京${at}`);
  const wordsOf = (text: string) => formatWords(text).trim().split(" ");
  assertEquals(new Set(wordsOf(lines.join(";"))), new Set(lines.flatMap(wordsOf)));
});
