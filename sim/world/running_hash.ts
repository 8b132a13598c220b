// A hash over a whole run, updated as it goes: 64 bits from two lanes of 32-bit integer arithmetic,
// which gives the same digits on every machine. It distinguishes runs; it is not cryptographic.
//
// Values are fed in postfix order, parts before the whole, each with its kind, so that no two
// sequences of values feed the same words.

import type { Json } from "../../core/data/data.ts";

/** A hash that is fed value by value. The same values in the same order give the same digest. */
export class RunningHash {
  #a = 0x811c_9dc5 | 0;
  #b = 0x9e37_79b9 | 0;
  readonly words: HashWords;

  constructor(words = new HashWords()) {
    this.words = words;
  }

  /** Feeds a small integer, such as a kind, a count or a flag. */
  word(word: number): void {
    this.#feed(word, word);
  }

  number(number: number): void {
    if ((number | 0) === number && !Object.is(number, -0)) {
      return this.#feed(number ^ tagA.integer, number ^ tagB.integer);
    }
    if (!Number.isSafeInteger(number) || number === 0) return this.#float(number);
    // Times after the first half hour of a run need more than one word.
    const low = number | 0;
    this.#feed(low ^ tagA.large, low ^ tagB.large);
    this.word((number - low) / 2 ** 32);
  }

  #float(number: number): void {
    const { float } = this.words;
    float.setFloat64(0, number);
    const half = float.getInt32(0);
    this.#feed(half ^ tagA.number, half ^ tagB.number);
    this.word(float.getInt32(4));
  }

  text(text: string): void {
    const { length } = text;
    this.#feed(length ^ tagA.string, length ^ tagB.string);
    let a = this.#a;
    let b = this.#b;
    let i = 0;
    for (; i < length - 1; i += 2) {
      const pair = text.charCodeAt(i) | (text.charCodeAt(i + 1) << 16);
      a = stepA(a, pair);
      b = stepB(b, pair);
    }
    if (i < length) {
      a = stepA(a, text.charCodeAt(i));
      b = stepB(b, text.charCodeAt(i));
    }
    this.#a = a;
    this.#b = b;
  }

  /** Feeds a text that recurs often, such as an id or a kind. Its hash is cached. */
  name(text: string): void {
    this.word(this.words.name(text));
  }

  /** Feeds a JSON value. The order of keys matters, as it does in a transcript. */
  json(value: Json | undefined): void {
    switch (typeof value) {
      case "string":
        return this.text(value);
      case "number":
        return this.number(value);
      case "boolean":
        return value ? this.#feed(tagA.true, tagB.true) : this.#feed(tagA.false, tagB.false);
      case "undefined":
        return this.#feed(tagA.undefined, tagB.undefined);
      case "object":
        if (value === null) return this.#feed(tagA.null, tagB.null);
        return isArray(value) ? this.#array(value) : this.object(value);
    }
  }

  /**
   * Feeds a message's fate, time, time in flight, and `ends`, which `HashWords.ends` makes of its
   * sender and receiver. Most events of a run are messages, so small numbers take a fast path.
   */
  fate(fate: number, atUs: number, flightUs: number, ends: number): void {
    if ((atUs | 0) !== atUs || (flightUs | 0) !== flightUs) {
      // Feed a different code for the fate, since the words that follow have another format.
      this.word(fate - 16);
      this.number(atUs);
      this.number(flightUs);
      return this.word(ends);
    }
    this.#a = stepA(stepA(stepA(stepA(this.#a, fate), atUs), flightUs), ends);
    this.#b = stepB(stepB(stepB(stepB(this.#b, fate), atUs), flightUs), ends);
  }

  /** As {@linkcode json}, for a value that is known to be an object. */
  object(value: { readonly [key: string]: Json | undefined }): void {
    let { keys } = this.words;
    // The lanes stay in local variables for small integers, which make up most of a message.
    let a = this.#a;
    let b = this.#b;
    for (const key in value) {
      const part = value[key];
      keys = keys.then(key);
      if (typeof part === "number" && (part | 0) === part && (part !== 0 || 1 / part > 0)) {
        a = stepA(a, part ^ tagA.integer);
        b = stepB(b, part ^ tagB.integer);
      } else if (typeof part === "string" && key === "type") {
        // The type of a message is treated like a key, and is not hashed letter by letter.
        keys = keys.valued.then(part);
      } else {
        this.#a = a;
        this.#b = b;
        this.json(part);
        a = this.#a;
        b = this.#b;
      }
    }
    this.#a = stepA(a, keys.word ^ tagA.object);
    this.#b = stepB(b, keys.word ^ tagB.object);
  }

  #array(value: readonly Json[]): void {
    for (const part of value) this.json(part);
    this.#feed(value.length ^ tagA.array, value.length ^ tagB.array);
  }

  /** Sixteen hexadecimal digits; more can be fed afterwards. */
  digest(): string {
    const high = scramble(this.#a ^ this.#b);
    const low = scramble(this.#b ^ high);
    return hex(high) + hex(low);
  }

  #feed(forA: number, forB: number): void {
    this.#a = stepA(this.#a, forA);
    this.#b = stepB(this.#b, forB);
  }
}

// Each value is fed together with its kind. The two lanes get the same word with different tags, so
// words of two kinds can agree in one lane at most.
const tagA = {
  undefined: 0x1f83_d9ab,
  null: 0x5be0_cd19,
  false: 0x3c6e_f372,
  true: 0x510e_527f,
  number: 0x428a_2f98,
  string: 0x7137_4491,
  array: 0x35c0_fbcf,
  object: 0x69b5_dba5,
  integer: 0x3956_c25b,
  large: 0x06ca_6351,
} as const;

const tagB = {
  undefined: 0x59f1_11f1,
  null: 0x123f_82a4,
  false: 0x2b1c_5ed5,
  true: 0x5807_aa98,
  number: 0x1283_5b01,
  string: 0x2431_85be,
  array: 0x550c_7dc3,
  object: 0x72be_5d74,
  integer: 0x00de_b1fe,
  large: 0x4ed8_aa4a,
} as const;

function stepA(lane: number, word: number): number {
  const product = Math.imul(lane ^ word, 0x0100_0193);
  return product ^ (product >>> 15);
}

function stepB(lane: number, word: number): number {
  const rotated = (lane << 13) | (lane >>> 19);
  return (Math.imul(rotated ^ word, 0x85eb_ca6b) + 0x3c6e_f372) | 0;
}

// Array.isArray does not narrow read-only arrays.
function isArray(value: object): value is readonly Json[] {
  return Array.isArray(value);
}

function hex(word: number): string {
  return (word >>> 0).toString(16).padStart(8, "0");
}

// The 32-bit hash words of frequent names, and of the keys of objects. Each word is a function of
// the text alone; the caches only save reading every letter again.

/** How many names are remembered, and how many sequences of keys. */
const rememberedMax = 4096;

/**
 * A node in a trie of the key sequences of objects. Messages of one type nearly always have the
 * same keys in the same order, so the child that was used last is tried first.
 */
export class Keys {
  /** The hash of the whole sequence. */
  readonly word: number;
  readonly #budget: { left: number };
  #lastStep = "";
  #last: Keys | undefined;
  #others: Map<string, Keys> | undefined;
  #valued: Keys | undefined;

  constructor(word: number, budget: { left: number }) {
    this.word = word;
    this.#budget = budget;
  }

  /** The sequence extended by `key`. */
  then(key: string): Keys {
    return key === this.#lastStep && this.#last !== undefined ? this.#last : this.#find(key);
  }

  /** The child node from which the last key's value follows, and not another key. */
  get valued(): Keys {
    return this.#valued ??= new Keys(scramble(this.word ^ 1), this.#budget);
  }

  #find(key: string): Keys {
    let next = this.#others?.get(key);
    if (next === undefined) {
      next = new Keys(stepA(this.word, digestOf(key)), this.#budget);
      if (this.#budget.left === 0) return next;
      this.#budget.left--;
      this.#others ??= new Map();
      this.#others.set(key, next);
    }
    this.#lastStep = key;
    this.#last = next;
    return next;
  }
}

/** Caches the hash words of texts. Any number of hashes may share one. */
export class HashWords {
  /** The empty key sequence: the root of the trie. */
  readonly keys = new Keys(0, { left: rememberedMax });
  /** A scratch buffer for splitting a float into two 32-bit words. */
  readonly float = new DataView(new ArrayBuffer(8));
  readonly #names = new Map<string, number>();

  name(text: string): number {
    let word = this.#names.get(text);
    if (word === undefined) {
      word = digestOf(text);
      if (this.#names.size < rememberedMax) this.#names.set(text, word);
    }
    return word;
  }

  /** Hashes the sender and the receiver of a message. */
  ends(from: string, to: string): number {
    // Rotated: otherwise both directions between two agents would be equal, and an agent's
    // messages to itself would give 0.
    const word = this.name(to);
    return this.name(from) ^ (word << 16) ^ (word >>> 16);
  }
}

/** One word that depends on every letter. */
function digestOf(text: string): number {
  let word = 0x811c_9dc5 | 0;
  for (let i = 0; i < text.length; i++) word = stepA(word, text.charCodeAt(i));
  return scramble(word ^ text.length);
}

/** The finalizer of Appleby's MurmurHash3: each bit of the result depends on each bit of `word`. */
export function scramble(word: number): number {
  let mixed = word;
  mixed = Math.imul(mixed ^ (mixed >>> 16), 0x85eb_ca6b);
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2_ae35);
  return mixed ^ (mixed >>> 16);
}
