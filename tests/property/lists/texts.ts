// Texts and queries for `search`, whose words are known by construction. A text is spelled from
// words without case and accents, so the model needs no code that splits or folds.

import { pick, type Random, randomInteger } from "../../../core/random.ts";

/**
 * A word without case and accents, or a run in a script without spaces. One with `parts` is
 * written with an apostrophe or an invisible character between them.
 */
type Term = ({ readonly word: string } | { readonly run: string }) & { readonly parts?: string[] };

export interface Phrase {
  readonly text: string;
  readonly terms: readonly Term[];
}

/** Many are prefixes of others, or operators in a query language. */
const words = [
  ..."a an and or not near no print printer printers jam cafe strasse ilik istanbul".split(" "),
  ..."οδοσ οδοσημα елка كتاب كي 7 77 007 a7 7a 2027".split(" "),
];

/** They differ only at their ends. The last one is too long for a query. */
const longWords = [70, 300].flatMap((length) => ["a", "ab", "b"].map((end) => long(length) + end))
  .concat(long(40_000));

function long(length: number): string {
  return "w".repeat(length);
}

const spellings = {
  a: ["á", "a\u0301", "Ä", "A\u030a"],
  c: ["ç", "C\u0327"],
  e: ["é", "e\u0301", "Ệ", "e\u0323\u0302"],
  i: ["İ", "ı", "I", "I\u0307", "ï"],
  n: ["ñ", "N\u0303"],
  ss: ["ß", "ẞ", "SS"],
  σ: ["ς", "Σ"],
  ο: ["ό", "Ο\u0301"],
  е: ["ё", "Е\u0308"],
  が: ["か\u3099", "ガ"],
  タ: ["た", "ﾀ"],
  ك: ["ک", "كـ", "كَ"],
  ي: ["ی", "ى"],
  7: ["٧", "۷", "७", "๗", "７"],
};

/** With so few characters, many texts have all pairs of a query's run, but not the run. */
const scripts = [["東", "京", "都", "𠮷", "が", "タ"], ["ก", "า", "ข้"]];

const separators = [
  ...[" ", " ", " ", " ", ", ", "\n", "\t", "\u00a0", "。", "—", "' ", "_", "%", "\\", "/", "."],
  ...['"', '" "', "* ", " -", "-", ":", " (", ") ", " ^", " + ", "{", "}"],
  ...["\0", "\ud83d", "\ude00", "😀", "❤\ufe0f"],
];

const symbols = ["😀", "❤"];

/** Each joins two words, or separates them. */
const joints = ["'", "’", "\u02bc", "\u00ad", "\u200b", "\u200c"];

function spell(random: Random, plain: string): string {
  if (plain.length > 50) return random() < 0.5 ? plain : plain.toUpperCase();
  const style = random();
  if (style < 0.3) return plain;
  if (style < 0.5) return plain.toUpperCase();
  return plain.replace(/ss|./gu, (letter) => pick(random, [letter, ...spellings[letter] ?? []]));
}

function drawTerm(random: Random, runMax: number): Term {
  const chance = random();
  if (chance < 0.03) return { run: "กาข้", parts: ["กา", "ข้"] };
  if (chance < 0.1) {
    const parts = pick(random, [["print", "er"], ["a", "n"], ["no", "jam"], ["елка", "елка"]]);
    return { word: parts.join(""), parts };
  }
  if (chance < 0.7) return { word: pick(random, words) };
  if (chance < 0.74) return { word: pick(random, longWords.slice(0, -1)) };
  const script = pick(random, scripts);
  const length = randomInteger(random, 1, runMax);
  return { run: Array.from({ length }, () => pick(random, script)).join("") };
}

function phraseOf(random: Random, terms: readonly Term[]): Phrase {
  const edge = () => random() < 0.2 ? pick(random, separators) : "";
  let text = edge();
  for (const [at, term] of terms.entries()) {
    // A word and a run need no separator.
    const before = terms[at - 1];
    const mayTouch = at === 0 ||
      ("run" in term !== "run" in before && !term.parts && !before.parts && random() < 0.5);
    const parts = (term.parts ?? [term.word ?? term.run]).map((part) => spell(random, part));
    text += (mayTouch ? "" : pick(random, separators)) + parts.join(pick(random, joints));
  }
  return { text: text + edge(), terms };
}

export function drawPhrase(random: Random): Phrase {
  const terms = Array.from({ length: randomInteger(random, 0, 5) }, () => drawTerm(random, 6));
  if (random() < 0.003) terms.push({ word: longWords.at(-1) });
  return phraseOf(random, terms);
}

/** Some 150,000 characters of different words. Only the last word is one that queries have. */
export function longPhrase(last: string): Phrase {
  const filler = Array.from({ length: 20_000 }, (_, at) => `zq${at}`);
  return { text: [...filler, last].join(" "), terms: [{ word: last }] };
}

/** A query, mostly for parts of these terms of one entity. */
export function drawSearch(random: Random, own: readonly Term[]): Phrase {
  const length = pick(random, [0, 1, 1, 1, 1, 2, 2, 2, 3]);
  const terms = Array.from({ length }, (_, at): Term => {
    const term = (random() < 0.8 ? pick(random, own) : undefined) ?? drawTerm(random, 3);
    if (term.parts && random() < 0.4) return term;
    if ("run" in term) {
      const characters = term.run.match(/.\p{M}?/gu);
      const from = randomInteger(random, 0, characters.length - 1);
      return { run: characters.slice(from, from + randomInteger(random, 1, 4)).join("") };
    }
    if (term.parts) return { word: pick(random, [term.word, term.parts[1]]) };
    const word = term.word.slice(0, 310);
    // A part of a word must find nothing, unless it is the last word.
    const isCut = random() < (at === length - 1 ? 0.5 : 0.1);
    return { word: isCut ? word.slice(0, randomInteger(random, 1, word.length)) : word };
  });
  return phraseOf(random, terms);
}

/** Whether a query finds a text that is made of these phrases. */
export function finds(query: Phrase, phrases: readonly Phrase[]): boolean {
  if (query.text.trim() === "") return true;
  if (query.terms.length === 0) {
    const wanted = symbols.filter((symbol) => query.text.includes(symbol));
    return wanted.length > 0 &&
      wanted.every((symbol) => phrases.some(({ text }) => text.includes(symbol)));
  }
  const own = phrases.flatMap(({ terms }) => terms);
  const words = own.flatMap(({ word, parts = [] }) => word === undefined ? [] : [word, ...parts]);
  const hasAll = (wanted: string[], isLast: boolean) =>
    wanted.every((word, at) =>
      words.some((each) =>
        isLast && at === wanted.length - 1 ? each.startsWith(word) : each === word
      )
    );
  return query.terms.every((term, at) => {
    if ("run" in term) {
      return (term.parts ?? [term.run]).every((part) => own.some(({ run }) => run?.includes(part)));
    }
    const isLast = at === query.terms.length - 1;
    return hasAll([term.word], isLast) || (term.parts && hasAll(term.parts, isLast));
  });
}
