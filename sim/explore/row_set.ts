// A set of rows of 32-bit integers, all of one width, in a single array. It keeps and compares
// whole rows, so two different rows are never taken for one; the hash only says where to look.

/** Rows are numbered from 0, in the order in which they were added. */
export class RowSet {
  readonly #width: number;
  #rows: Int32Array;
  /**
   * An open-addressing table of pairs: the number of a row plus 1, or 0 if the slot is free, and
   * the row's hash.
   */
  #slots = new Int32Array(2 * 1024);
  #size = 0;

  constructor(width: number) {
    this.#width = width;
    this.#rows = new Int32Array(256 * width);
  }

  get size(): number {
    return this.#size;
  }

  /** Adds a copy of `row`. Returns whether it is new. */
  add(row: Int32Array): boolean {
    const slots = this.#slots;
    const hash = hashOf(row);
    let slot = (hash << 1) & (slots.length - 1);
    for (; slots[slot] !== 0; slot = (slot + 2) & (slots.length - 1)) {
      if (slots[slot + 1] === hash && this.#equals((slots[slot] ?? 0) - 1, row)) return false;
    }
    const start = this.#size * this.#width;
    if (start === this.#rows.length) {
      const rows = new Int32Array(2 * start);
      rows.set(this.#rows);
      this.#rows = rows;
    }
    this.#rows.set(row, start);
    slots[slot] = ++this.#size;
    slots[slot + 1] = hash;
    if (4 * this.#size > slots.length) this.#growSlots();
    return true;
  }

  /** Copies the row with this number to `row`. */
  read(number: number, row: Int32Array): void {
    const start = number * this.#width;
    for (let i = 0; i < row.length; i++) row[i] = this.#rows[start + i] ?? 0;
  }

  #equals(number: number, row: Int32Array): boolean {
    const start = number * this.#width;
    for (let i = 0; i < row.length; i++) if (this.#rows[start + i] !== row[i]) return false;
    return true;
  }

  #growSlots(): void {
    const old = this.#slots;
    const slots = this.#slots = new Int32Array(2 * old.length);
    for (let from = 0; from < old.length; from += 2) {
      if (old[from] === 0) continue;
      const hash = old[from + 1] ?? 0;
      let slot = (hash << 1) & (slots.length - 1);
      while (slots[slot] !== 0) slot = (slot + 2) & (slots.length - 1);
      slots[slot] = old[from] ?? 0;
      slots[slot + 1] = hash;
    }
  }
}

export function hashOf(row: Int32Array): number {
  let hash = 0;
  for (let i = 0; i < row.length; i++) {
    hash = Math.imul(hash ^ (row[i] ?? 0), 0x9e37_79b1);
    hash ^= hash >>> 15;
  }
  return hash;
}
