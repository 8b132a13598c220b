// A map that forgets its old entries, a generation at a time.

export class RecentMap<Key, Value> {
  readonly #sizeMin: number;
  #recent = new Map<Key, Value>();
  #older = new Map<Key, Value>();

  /** @param sizeMin The map keeps at least this many entries, and at most twice as many. */
  constructor(sizeMin: number) {
    this.#sizeMin = sizeMin;
  }

  get(key: Key): Value | undefined {
    return this.#recent.get(key) ?? this.#older.get(key);
  }

  set(key: Key, value: Value): void {
    if (this.#recent.set(key, value).size < this.#sizeMin) return;
    this.#older = this.#recent;
    this.#recent = new Map();
  }

  delete(key: Key): void {
    this.#recent.delete(key);
    this.#older.delete(key);
  }
}
