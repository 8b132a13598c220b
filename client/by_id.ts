// Open calls by their consecutive ids. A Map would do, but it makes a new table after every few hundred calls, and the
// old tables keep ended calls alive until a full garbage collection.

/** How many of the latest ids have a slot; a power of two. */
const slots = 2048;

/** Items by id. Those whose slot a later one has taken are in a Map. */
export class ById<T extends { readonly id: number }> {
  readonly #recent: (T | undefined)[] = new Array(slots).fill(undefined);
  readonly #older = new Map<number, T>();
  #size = 0;

  get size(): number {
    return this.#size;
  }

  add(item: T): void {
    const before = this.#recent[item.id & (slots - 1)];
    if (before !== undefined) this.#older.set(before.id, before);
    this.#recent[item.id & (slots - 1)] = item;
    this.#size++;
  }

  get(id: number): T | undefined {
    const item = this.#recent[id & (slots - 1)];
    return item?.id === id ? item : this.#older.get(id);
  }

  /** The item must have been added. */
  delete(item: T): void {
    if (this.#recent[item.id & (slots - 1)] === item) {
      this.#recent[item.id & (slots - 1)] = undefined;
    } else this.#older.delete(item.id);
    this.#size--;
  }

  /** All items, oldest first. */
  all(): T[] {
    const recent = this.#recent.filter((item) => item !== undefined);
    return [...this.#older.values(), ...recent].sort((a, b) => a.id - b.id);
  }
}
