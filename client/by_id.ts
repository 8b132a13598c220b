// A table of open calls by their consecutive ids. A plain Map reallocates its table every few
// hundred calls, and the old tables keep ended calls alive until a full garbage collection.

/** How many of the latest ids have a slot; a power of two. */
const slots = 2048;

/** Items by id, in a ring of slots. An item whose slot a later id needs moves to a Map. */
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

  /** Removes an item, which must be in the table. */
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
