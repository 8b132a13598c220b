// The traces of a box's pending work. Work that ends on another box is never deleted here, so old entries are dropped.

/** How many traces are kept at least; at most, twice as many. */
export const keptTracesMin = 100_000;

export class KeptTraces {
  #recent = new Map<string, string>();
  #older = new Map<string, string>();

  get(key: string): string | undefined {
    return this.#recent.get(key) ?? this.#older.get(key);
  }

  set(key: string, trace: string): void {
    if (this.#recent.set(key, trace).size < keptTracesMin) return;
    this.#older = this.#recent;
    this.#recent = new Map();
  }

  delete(key: string): void {
    this.#recent.delete(key);
    this.#older.delete(key);
  }
}
