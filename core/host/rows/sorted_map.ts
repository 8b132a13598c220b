// A Map that can also list its keys in order. It sorts lazily, when keys are listed.

import { countBefore } from "../../data/binary_search.ts";
import type { ScanBound } from "../../store.ts";

/**
 * How many keys a new block has. An insertion moves the keys of one block, which is split at twice
 * this size.
 */
const blockSize = 256;

/** How many keys `keysInRuns` sorts at a time, which takes a millisecond or two. */
const runSize = 4096;

export class SortedMap<V> {
  readonly #values = new Map<string, V>();
  /** The sorted keys, in non-empty blocks; undefined if the next listing must sort all keys. */
  #blocks: string[][] | undefined;
  /** The keys that were added or deleted since `#blocks` was brought up to date. */
  #pending: string[] = [];

  get size(): number {
    return this.#values.size;
  }

  get(key: string): V | undefined {
    return this.#values.get(key);
  }

  set(key: string, value: V): void {
    if (this.#blocks !== undefined && !this.#values.has(key)) this.#markPending(key);
    this.#values.set(key, value);
  }

  delete(key: string): boolean {
    if (this.#blocks !== undefined && this.#values.has(key)) this.#markPending(key);
    return this.#values.delete(key);
  }

  /** The entries in the order of their insertion. */
  entries(): MapIterator<[string, V]> {
    return this.#values.entries();
  }

  values(): MapIterator<V> {
    return this.#values.values();
  }

  /**
   * Yields all keys in separately sorted runs, so that no step has to sort a large Map. A key may
   * have been deleted by the time it is yielded.
   */
  *keysInRuns(): Generator<string, void> {
    const keys = this.#values.keys();
    for (let run; (run = [...keys.take(runSize)]).length > 0;) yield* run.sort();
  }

  /** Lists up to `limit` keys in order, as {@linkcode StoreReader.keys} does. */
  keys(from: string, limit: number, range?: ScanBound): string[] {
    const keys: string[] = [];
    if (this.#values.size === 0) return keys;
    const blocks = this.#sort();
    const [start, stride] = range?.isDescending ? [range.below, -1] : [from, 1];
    let number = blockOf(blocks, start);
    let at = indexOf(blocks[number] ?? [], start) + Math.min(stride, 0);
    for (let block = blocks[number]; block !== undefined;) {
      for (; at >= 0 && at < block.length; at += stride) {
        const key = block[at] ?? "";
        if (keys.length >= limit || key < from || (range && key >= range.below)) return keys;
        keys.push(key);
      }
      block = blocks[number += stride];
      at = stride > 0 ? 0 : (block?.length ?? 0) - 1;
    }
    return keys;
  }

  #markPending(key: string): void {
    // Bound `#pending`, which could grow without limit between two listings: fall back to a full
    // sort.
    if (this.#pending.push(key) > this.size + blockSize) {
      [this.#blocks, this.#pending] = [undefined, []];
    }
  }

  #sort(): string[][] {
    if (this.#blocks === undefined) {
      const sorted = [...this.#values.keys()].sort();
      return this.#blocks = Array.from(
        { length: Math.ceil(sorted.length / blockSize) },
        (_, number) => sorted.slice(number * blockSize, (number + 1) * blockSize),
      );
    }
    const blocks = this.#blocks;
    for (let key = this.#pending.pop(); key !== undefined; key = this.#pending.pop()) {
      const number = blockOf(blocks, key);
      const block = blocks[number] ??= [];
      const at = indexOf(block, key);
      const isListed = block[at] === key;
      const exists = this.#values.has(key);
      if (exists && !isListed) block.splice(at, 0, key);
      if (isListed && !exists) block.splice(at, 1);
      if (block.length === 0) blocks.splice(number, 1);
      if (block.length === 2 * blockSize) blocks.splice(number + 1, 0, block.splice(blockSize));
    }
    return blocks;
  }
}

/** The number of the block that a key belongs in. */
function blockOf(blocks: readonly string[][], key: string): number {
  return Math.max(0, countBefore(blocks.length, (at) => (blocks[at]?.[0] ?? "") <= key) - 1);
}

/** The index of the first key that is at least `key`. */
function indexOf(sorted: readonly string[], key: string): number {
  return countBefore(sorted.length, (at) => (sorted[at] ?? "") < key);
}
