// Keeps the rows of a store in a temporary file, as its box has sent them. A scan's entities arrive in order, so they can
// be found there again, which saves writing and reading a database. Each block is checked against its CRC-32 when read.

import { countBefore } from "../../../core/data/binary_search.ts";
import { assert } from "../../../core/error.ts";
import { Rows } from "../../../core/host/rows/rows.ts";
import { metaKey, recordsDamage } from "../../../core/host/store/meta.ts";
import {
  type RowChange,
  rowsOneByOne,
  type StoreReader,
  type StoreView,
} from "../../../core/store.ts";
import { ifThere } from "../../../box/if_there.ts";
import { loadModules } from "../../../box/store/database.ts";
import { isLoss, parseLine } from "../../../box/store/row_lines.ts";
import { dumpedTables } from "../../backup/dumped_tables.ts";

export const spoolLimits = {
  /** The most bytes in a block of entities, unless it has only one row. Reading one entity decodes its block. */
  blockBytes: 16_384,
  /** How much of the blocks stays decoded. */
  cachedBytes: 1_000_000,
  /** How much of the other rows, and of the changes during the scan, a reader may hold in memory. */
  otherBytes: 32_000_000,
};

/** Whole lines in the file: see box/store/row_lines.ts. */
interface Block {
  readonly at: number;
  readonly bytes: number;
  readonly checksum: number;
  /** The key of its first row, if it has entities of the scan. */
  readonly first: string | undefined;
}

const lineFeed = 0x0a;
const tab = 0x09;
const entityStart = "entity\t";

export class Spool implements Disposable {
  readonly #path: string;
  readonly #file: Deno.FsFile;
  readonly #limits: typeof spoolLimits;
  readonly #crc32 = loadModules().crc32;
  readonly #decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
  /** All blocks, in the order of their arrival. */
  readonly #blocks: Block[] = [];
  /** The blocks with the scan's entities, in the order of their keys. */
  readonly #scanned: (Block & { readonly first: string })[] = [];
  readonly #cached = new Map<Block, ReadonlyMap<string, string>>();
  #cachedBytes = 0;
  #bytes = 0;

  constructor(path: string, limits: typeof spoolLimits = spoolLimits) {
    this.#path = path;
    this.#limits = limits;
    this.#file = Deno.openSync(path, { read: true, append: true, createNew: true });
  }

  /** @param isScan Whether the lines continue the scan. Otherwise they are changes, which replace the scan's rows. */
  append(lines: Uint8Array, isScan: boolean): void {
    for (let at = 0; at < lines.length;) at += this.#file.writeSync(lines.subarray(at));
    const isEntity = (at: number) =>
      this.#decoder.decode(lines.subarray(at, lines.indexOf(tab, at) + 1)) === entityStart;
    if (!isScan || !isEntity(0) || !isEntity(lines.lastIndexOf(lineFeed, -2) + 1)) {
      return void this.#blocks.push(this.#nextBlock(lines, undefined));
    }
    for (let rest = lines; rest.length > 0;) {
      const end = lastLineEnd(rest, this.#limits.blockBytes);
      const key = rest.subarray(entityStart.length, rest.indexOf(tab, entityStart.length));
      const block = this.#nextBlock(rest.subarray(0, end), this.#decoder.decode(key));
      const before = this.#scanned.at(-1);
      assert(before === undefined || before.first < block.first, "the keys of a scan ascend");
      this.#blocks.push(block);
      this.#scanned.push(block);
      rest = rest.subarray(end);
    }
  }

  /** All lines, in the order of their arrival. */
  *lines(): Generator<Uint8Array, void> {
    for (const block of this.#blocks) yield this.#read(block);
  }

  /** Whether the rows beside the scan's entities fit in memory, and show no loss or damage. */
  isReadable(): boolean {
    const bytes = this.#scanned.reduce((rest, { bytes }) => rest - bytes, this.#bytes);
    return bytes <= this.#limits.otherBytes && !this.#otherRows().some(showsDamage);
  }

  /** The rows that a dump needs, with all changes. */
  view(): StoreView {
    const scanned: StoreReader = {
      get: (table, key) => table === "entity" ? this.#get(key) : undefined,
      keys: (table, from, limit, range) => {
        assert(
          table !== "entity" || range === undefined,
          "a dump lists entities in ascending order",
        );
        return table === "entity" ? this.#keys(from, limit) : [];
      },
      rows: (table, from, most) => rowsOneByOne(scanned, table, from, most),
    };
    const rows = new Rows(scanned);
    for (const change of this.#otherRows()) rows.set(...change);
    return Object.assign(rows, { close() {} });
  }

  [Symbol.dispose](): void {
    this.#file.close();
    ifThere(() => Deno.removeSync(this.#path));
  }

  #nextBlock<First>(lines: Uint8Array, first: First): Omit<Block, "first"> & { first: First } {
    const at = this.#bytes;
    this.#bytes += lines.length;
    return { at, bytes: lines.length, checksum: this.#crc32(lines), first };
  }

  *#otherRows(): Generator<RowChange, void> {
    for (const block of this.#blocks.filter(({ first }) => first === undefined)) {
      yield* this.#linesOf(block).map(parseLine).filter(([table]) => dumpedTables.includes(table));
    }
  }

  #get(key: string): string | undefined {
    const block = this.#scanned[this.#indexOf(key)];
    return block && this.#entitiesOf(block).get(key);
  }

  #keys(from: string, limit: number): string[] {
    const keys: string[] = [];
    for (let index = this.#indexOf(from); keys.length < limit; index++) {
      const block = this.#scanned[index];
      if (block === undefined) break;
      // A key that is cut from a long line would keep that line in memory.
      const isOneRow = block.bytes > this.#limits.blockBytes;
      for (const key of isOneRow ? [block.first] : this.#entitiesOf(block).keys()) {
        if (key >= from && keys.length < limit) keys.push(key);
      }
    }
    return keys;
  }

  /** The index of the last scanned block that begins at or before a key, or else 0. */
  #indexOf(key: string): number {
    const blocks = this.#scanned;
    const begun = countBefore(blocks.length, (index) => (blocks[index]?.first ?? "") <= key);
    return Math.max(0, begun - 1);
  }

  #entitiesOf(block: Block): ReadonlyMap<string, string> {
    const cached = this.#cached.get(block);
    if (cached !== undefined) return cached;
    const entities = new Map<string, string>();
    for (const line of this.#linesOf(block)) {
      const end = line.indexOf("\t", entityStart.length);
      entities.set(line.slice(entityStart.length, end), line.slice(end + 1));
    }
    for (const oldest of this.#cached.keys()) {
      if (this.#cachedBytes + block.bytes <= this.#limits.cachedBytes) break;
      this.#cached.delete(oldest);
      this.#cachedBytes -= oldest.bytes;
    }
    this.#cached.set(block, entities);
    this.#cachedBytes += block.bytes;
    return entities;
  }

  #linesOf(block: Block): string[] {
    return this.#decoder.decode(this.#read(block)).split("\n").slice(0, -1);
  }

  #read({ at, bytes, checksum }: Block): Uint8Array {
    const lines = new Uint8Array(bytes);
    this.#file.seekSync(at, Deno.SeekMode.Start);
    for (let done = 0; done < bytes;) done += this.#file.readSync(lines.subarray(done)) ?? bytes;
    if (this.#crc32(lines) === checksum) return lines;
    throw new Error(
      `the temporary file ${JSON.stringify(this.#path)} is damaged at byte ${at}. ` +
        "Set TMPDIR to a folder on another disk",
    );
  }
}

function showsDamage(change: RowChange): boolean {
  const [table, key, value] = change;
  return isLoss(change) || (table === "meta" && key === metaKey && recordsDamage(value));
}

/** The end of the last line within the first `bytes`, or else of the first line. */
function lastLineEnd(lines: Uint8Array, bytes: number): number {
  return lines.lastIndexOf(lineFeed, bytes - 1) + 1 || lines.indexOf(lineFeed) + 1;
}
