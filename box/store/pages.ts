// Reads the B-trees of a damaged store from its pages, by https://www.sqlite.org/fileformat2.html. SQLite itself gives up at
// the first page that is malformed, and cannot reach the pages below that.
//
// These functions run in a thread, as text, and so use nothing outside of themselves.

/** The columns of a row, or null where some rows could not be read. */
export type Found = (string | number | null)[] | null;

/** The cells of a page of a B-tree, in order. A number is that of a child page. */
export type Cells = (Found | number)[];

/** The variable-length integer at an offset, and the offset behind it. */
export function readVarint(bytes: Uint8Array, at: number): [value: number, next: number] {
  for (let value = 0;;) {
    const byte = bytes[at++] ?? 0;
    value = value * 128 + byte % 128;
    if (byte < 128) return [value, at];
  }
}

/** Decodes a record of texts, nulls and integers from 0. Stores have no others. */
export function readRecord(parts: PageParts, bytes: Uint8Array): Found {
  const [headerEnd, first] = parts.readVarint(bytes, 0);
  const columns: Found = [];
  let end = headerEnd;
  for (let at = first, type = 0; at < headerEnd && end <= bytes.length;) {
    [type, at] = parts.readVarint(bytes, at);
    const size = type >= 13 && type % 2 === 1
      ? (type - 13) / 2
      : [0, 1, 2, 3, 4, 6, 8, undefined, 0, 0][type];
    if (size === undefined) return null;
    const content = bytes.subarray(end, end += size);
    if (type >= 13) columns.push(parts.decoder.decode(content));
    else if (size > 0) columns.push(content.reduce((sum, byte) => sum * 256 + byte, 0));
    else columns.push(type === 0 ? null : type - 8);
  }
  return end === bytes.length ? columns : null;
}

export interface PageParts {
  readonly readVarint: typeof readVarint;
  readonly readRecord: typeof readRecord;
  readonly readCells: typeof readCells;
  readonly decoder: TextDecoder;
  readonly pageCount: number;
  /** Zeros if the page cannot be read. The first one has the number 1. */
  page(number: number): Uint8Array;
}

export function readCells(parts: PageParts, number: number): Cells {
  const page = parts.page(number);
  const size = page.length;
  const short = (at: number, bytes = page) => (bytes[at] ?? 0) * 256 + (bytes[at + 1] ?? 0);
  const long = (at: number, bytes = page) => short(at, bytes) * 65536 + short(at + 2, bytes);
  const head = number === 1 ? 100 : 0;
  const kind = page[head];
  const [isInterior, hasRowIds] = [kind === 2 || kind === 5, kind === 5 || kind === 13];
  if (!isInterior && kind !== 10 && kind !== 13) return [null];
  const localMax = hasRowIds ? size - 35 : Math.floor((size - 12) * 64 / 255) - 23;
  const localMin = Math.floor((size - 12) * 32 / 255) - 23;
  const overflowing = (at: number, local: number, length: number): Found => {
    if (length > Math.min(size * parts.pageCount, 1e9)) return null;
    const bytes = new Uint8Array(length);
    bytes.set(page.subarray(at, at + local));
    for (let next = long(at + local), filled = local; filled < length; filled += size - 4) {
      if (next === 0) return null;
      const more = parts.page(next);
      bytes.set(more.subarray(4, 4 + length - filled), filled);
      next = long(0, more);
    }
    return parts.readRecord(parts, bytes);
  };
  const cells: Cells = [];
  const pointers = head + (isInterior ? 12 : 8);
  const starts = new Set<number>();
  let counted = short(head + 5) + (page[head + 7] ?? 0);
  for (let index = 0; index < Math.min(short(head + 3), size / 6); index++) {
    const start = short(pointers + 2 * index);
    if (start < pointers || start >= size || starts.has(start)) {
      cells.push(null);
      continue;
    }
    starts.add(start);
    if (isInterior) cells.push(long(start));
    let [length, at] = parts.readVarint(page, start + (isInterior ? 4 : 0));
    if (kind !== 5) {
      if (hasRowIds) [, at] = parts.readVarint(page, at);
      if (length <= localMax) cells.push(parts.readRecord(parts, page.subarray(at, at += length)));
      else {
        const filling = localMin + (length - localMin) % (size - 4);
        const local = filling <= localMax ? filling : localMin;
        cells.push(overflowing(at, local, length));
        at += local + 4;
      }
    }
    counted += Math.max(4, at - start);
  }
  for (let free = short(head + 1), last = 0; free > last; [last, free] = [free, short(free)]) {
    counted += short(free + 2);
  }
  // Cells and free space fill a sound page exactly. Nothing else shows that its count of cells is too low.
  if (counted !== size) cells.push(null);
  if (isInterior) cells.push(long(head + 8));
  return cells;
}

/** The rows of a B-tree, in order. */
export function* readTree(parts: PageParts, root: number): Generator<Found, void> {
  const seen = new Set<number>();
  const pending: Cells = [root];
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    if (typeof next !== "number") yield next;
    else if (seen.has(next)) yield null;
    else {
      seen.add(next);
      pending.push(...parts.readCells(parts, next).reverse());
    }
  }
}
