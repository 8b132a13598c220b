// Reads the B-trees of a damaged store from its pages, by https://www.sqlite.org/fileformat2.html. SQLite itself gives up at
// the first page that is malformed, and cannot reach the pages below that.
//
// `pagesOf` is also sent to a thread as source code, so it must be self-contained.

/** The columns of a row, or null where some rows could not be read. */
export type RecoveredRow = (string | number | null)[] | null;

/** The cells of a B-tree page, in order. A number refers to a child page. */
type Cells = (RecoveredRow | number)[];

/** The pages of an open file, numbered from 1. An unreadable page counts as a page of zeros. */
export interface Pages {
  readonly count: number;
  /** The rows on one page, even if no B-tree leads to it. */
  rowsOn(number: number): NonNullable<RecoveredRow>[];
  /** The rows of a B-tree, in order. */
  readTree(root: number): Generator<RecoveredRow, void>;
  /** Rereads the unreadable pages. False if one is readable now, so its rows are not lost. */
  confirmBadPages(): boolean;
}

/** @param onRead Called with the page size before each page is read. May throw to abort. */
export function pagesOf(file: Deno.FsFile, onRead?: (bytes: number) => void): Pages {
  const size = 4096;
  const pageKind = { indexInterior: 2, tableInterior: 5, indexLeaf: 10, tableLeaf: 13 };
  const count = Math.ceil(file.statSync().size / size);
  const decoder = new TextDecoder("utf-8", { ignoreBOM: true });
  const unreadable = new Set<number>();

  function tryRead(number: number): Uint8Array | undefined {
    const bytes = new Uint8Array(size);
    try {
      file.seekSync((number - 1) * size, Deno.SeekMode.Start);
      file.readSync(bytes);
      return bytes;
    } catch {
      unreadable.add(number);
    }
  }

  function readPage(number: number): Uint8Array {
    onRead?.(size);
    return (number >= 1 && number <= count ? tryRead(number) : undefined) ?? new Uint8Array(size);
  }

  /** The variable-length integer at an offset, and the offset after it. */
  function readVarint(bytes: Uint8Array, at: number): [value: number, next: number] {
    for (let value = 0;;) {
      const byte = bytes[at++] ?? 0;
      value = value * 128 + byte % 128;
      if (byte < 128) return [value, at];
    }
  }

  /** Decodes a record of texts, nulls and non-negative integers, the only types in a store. */
  function readRecord(bytes: Uint8Array): RecoveredRow {
    const [headerEnd, first] = readVarint(bytes, 0);
    const columns: RecoveredRow = [];
    let end = headerEnd;
    for (let at = first, type = 0; at < headerEnd && end <= bytes.length;) {
      [type, at] = readVarint(bytes, at);
      const width = type >= 13 && type % 2 === 1
        ? (type - 13) / 2
        : [0, 1, 2, 3, 4, 6, 8, undefined, 0, 0][type];
      if (width === undefined) return null;
      const content = bytes.subarray(end, end += width);
      if (type >= 13) columns.push(decoder.decode(content));
      else if (width > 0) columns.push(content.reduce((sum, byte) => sum * 256 + byte, 0));
      else columns.push(type === 0 ? null : type - 8);
    }
    return end === bytes.length ? columns : null;
  }

  function readCells(number: number): Cells {
    const page = readPage(number);
    const short = (at: number, bytes = page) => (bytes[at] ?? 0) * 256 + (bytes[at + 1] ?? 0);
    const long = (at: number, bytes = page) => short(at, bytes) * 65536 + short(at + 2, bytes);
    const head = number === 1 ? 100 : 0;
    const kind = page[head];
    const isInterior = kind === pageKind.indexInterior || kind === pageKind.tableInterior;
    const hasRowIds = kind === pageKind.tableInterior || kind === pageKind.tableLeaf;
    if (!isInterior && kind !== pageKind.indexLeaf && kind !== pageKind.tableLeaf) return [null];
    const localMax = hasRowIds ? size - 35 : Math.floor((size - 12) * 64 / 255) - 23;
    const localMin = Math.floor((size - 12) * 32 / 255) - 23;
    const overflowing = (at: number, local: number, length: number): RecoveredRow => {
      if (length > Math.min(size * count, 1e9)) return null;
      const bytes = new Uint8Array(length);
      bytes.set(page.subarray(at, at + local));
      for (let next = long(at + local), filled = local; filled < length; filled += size - 4) {
        if (next === 0) return null;
        const more = readPage(next);
        bytes.set(more.subarray(4, 4 + length - filled), filled);
        next = long(0, more);
      }
      return readRecord(bytes);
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
      let [length, at] = readVarint(page, start + (isInterior ? 4 : 0));
      if (kind !== pageKind.tableInterior) {
        if (hasRowIds) [, at] = readVarint(page, at);
        if (length <= localMax) cells.push(readRecord(page.subarray(at, at += length)));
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
    // Cells and free space fill an intact page exactly. Only this check detects too low a cell
    // count.
    if (counted !== size) cells.push(null);
    if (isInterior) cells.push(long(head + 8));
    return cells;
  }

  function* readTree(root: number): Generator<RecoveredRow, void> {
    const seen = new Set<number>();
    const pending: Cells = [root];
    for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
      if (typeof next !== "number") yield next;
      else if (seen.has(next)) yield null;
      else {
        seen.add(next);
        pending.push(...readCells(next).reverse());
      }
    }
  }

  return {
    count,
    readTree,
    rowsOn: (number) => readCells(number).filter((cell) => Array.isArray(cell)),
    confirmBadPages() {
      const failed = [...unreadable];
      unreadable.clear();
      return failed.filter(tryRead).length === 0;
    },
  };
}
