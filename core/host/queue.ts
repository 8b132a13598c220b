// The queue in which inputs and messages wait within a host.

/** A FIFO queue whose `shift` takes amortized constant time. */
export class Queue<T> {
  #items: (T | undefined)[] = [];
  #head = 0;
  #shifted = 0;

  get size(): number {
    return this.#items.length - this.#head;
  }

  get first(): T | undefined {
    return this.#items[this.#head];
  }

  /** How many items `shift` has returned. */
  get shifted(): number {
    return this.#shifted;
  }

  /** A copy of the items, without the first `start` of them. */
  from(start: number): T[] {
    return this.#items.slice(this.#head + start) as T[];
  }

  push(item: T): void {
    this.#items.push(item);
  }

  /** Removes the newest items, so that `size` items are left. */
  truncate(size: number): void {
    this.#items.length = this.#head + size;
  }

  shift(): T | undefined {
    if (this.#head === this.#items.length) return undefined;
    this.#shifted++;
    // The usual case is a single item. `pop` keeps the array's capacity, while setting its length
    // to 0 would free it.
    if (this.#head === 0 && this.#items.length === 1) return this.#items.pop();
    const item = this.#items[this.#head];
    // Release the item for garbage collection: it may be large, and the array is compacted rarely.
    this.#items[this.#head++] = undefined;
    if (this.#head === this.#items.length) {
      this.#items.length = 0;
      this.#head = 0;
    } else if (this.#head > 4096 && this.#head * 2 > this.#items.length) {
      this.#items = this.#items.slice(this.#head);
      this.#head = 0;
    }
    return item;
  }
}
