// A Bloom filter of strings. All bits of a string are in one word, so that a lookup reads only that word.

import { hashText } from "../../core/data/digest.ts";
import { assert } from "../../core/error.ts";

/** At this density, a full filter has about one false positive in 70 lookups. */
const textsPerWord = 2;

export class BloomFilter {
  readonly #capacity: number;
  readonly #words: Int32Array;
  readonly #earlier: BloomFilter | undefined;
  /** How many texts have set a new bit. */
  #count = 0;

  /** @param earlier A full filter that this one extends. Lookups check both. */
  constructor(capacity: number, earlier?: BloomFilter) {
    // A filter without words would report every text as absent.
    assert(capacity > 0, "a filter has at least one word");
    this.#earlier = earlier;
    this.#capacity = capacity;
    this.#words = new Int32Array(Math.ceil(capacity / textsPerWord));
  }

  get isOverfull(): boolean {
    return this.#count > this.#capacity;
  }

  add(text: string): void {
    const hash = hashOf(text);
    const at = hash % this.#words.length;
    const before = this.#words[at] ?? 0;
    if ((this.#words[at] = before | bitsOf(hash)) !== before) this.#count++;
  }

  /** False only for a text that was never added. */
  mayHave(text: string): boolean {
    const hash = hashOf(text);
    return (bitsOf(hash) & ~(this.#words[hash % this.#words.length] ?? 0)) === 0 ||
      this.#earlier?.mayHave(text) === true;
  }
}

const hashOf = (text: string): number => hashText(0, text) >>> 0;

/** A mask of up to four bits for a hash. A shift uses only the low five bits of its count. */
function bitsOf(hash: number): number {
  const mixed = Math.imul(hash, 0x9e3779b1);
  return 1 << (mixed >>> 27) | 1 << (mixed >>> 22) | 1 << (mixed >>> 17) | 1 << (mixed >>> 12);
}
