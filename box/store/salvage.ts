// Copies what is sound of a damaged store into its draft, in a thread of its own. The store's file is only read, and
// nothing may write to it meanwhile. No snapshot names a draft, so a start after a crash deletes it, and salvages again.

import { lostPrefix } from "../../core/host/store/lost_rows.ts";
import { metaKey } from "../../core/host/store/meta.ts";
import { type Table, tables } from "../../core/store.ts";
import { lostChecksum } from "../../core/store_check.ts";
import {
  type Found,
  type PageParts,
  readCells,
  readRecord,
  readTree,
  readVarint,
} from "./pages.ts";
import { copySound, settleRest } from "./salvage_table.ts";
import { type Database, loadModules, type Modules, openToWrite } from "./sqlite.ts";
import { startThread } from "./thread.ts";

export interface SalvageRequest {
  readonly path: string;
  readonly draft: string;
  /** The metadata as the box last read or wrote them. */
  readonly meta: string | undefined;
}

export interface SalvageOptions {
  readonly signal: AbortSignal;
  onProgress(text: string): void;
}

/** What the thread has found, beside the lost rows that the draft lists. */
export interface Salvaged {
  readonly entities: number;
  /** The tables that are empty now, and must be made again from other rows. */
  readonly emptied: Table[];
}

/** All that the thread uses. Its functions run as text, and so reach each other through their `parts`. */
const threadParts = {
  loadModules,
  openToWrite,
  readVarint,
  readRecord,
  readCells,
  readTree,
  copySound,
  settleRest,
  candidatesIn,
  copyTables,
  emptyLog,
  pageReaderOf,
  writeDraft,
  tables,
  lostChecksum,
  lostPrefix,
  metaKey,
};

type Parts = typeof threadParts & SalvageRequest;

/** What is used of `node:fs`. */
interface Files {
  openSync(path: string, flags: "r"): number;
  readSync(file: number, into: Uint8Array, offset: number, length: number, at: number): number;
  closeSync(file: number): void;
  existsSync(path: string): boolean;
  statSync(path: string): { readonly size: number };
}

/** The rows of all pages, also of those that no tree leads to. */
function* candidatesIn(parts: Parts, pages: PageParts, table: Table): Generator<Found, void> {
  if (table === "meta" && parts.meta !== undefined) yield [parts.metaKey, null, parts.meta];
  for (let number = 2; number <= pages.pageCount; number++) {
    for (const cell of parts.readCells(pages, number)) if (Array.isArray(cell)) yield cell;
  }
}

function copyTables(parts: Parts, pages: PageParts, draft: Database): Salvaged {
  const { checksumOf } = parts.loadModules();
  const schema = [...parts.readTree(pages, 1)];
  const roots = new Map(schema.map((row) => [row?.[1], Number(row?.[3])]));
  // Without its schema, the file may still have the layout of a new one. That counts only if all rows then agree.
  const isGuess = schema.includes(null) || parts.tables.some((table) => !roots.has(table));
  const layout = draft.prepare("select name, rootpage from sqlite_schema").all();
  for (const { name, rootpage } of layout as { name: string; rootpage: number }[]) {
    if (isGuess && !roots.has(name)) roots.set(name, rootpage);
  }
  const tree = (name: string) => parts.readTree(pages, roots.get(name) ?? 0);
  const isChecked = !tree("checked").next().done;
  const emptied: Table[] = [];
  for (const table of parts.tables) {
    const source = {
      table,
      rows: tree(table),
      checksums: isChecked ? tree(`${table}_checksums`) : [null],
      keys: tree(`sqlite_autoindex_${table}_1`),
      candidates: parts.candidatesIn(parts, pages, table),
      lostChecksum: parts.lostChecksum,
      checksumOf,
    };
    const comparison = parts.copySound(draft, source);
    const { gaps, unmatched } = comparison;
    if (isGuess && gaps.rows.length + gaps.checksums.length + unmatched.length > 0) {
      throw new Error("SQLite's list of its tables is lost");
    }
    const hasAllKeys = parts.settleRest(draft, source, comparison);
    const lost = draft.prepare(`select key from ${table}_checksums where checksum = ?`)
      .all(parts.lostChecksum) as { key: string }[];
    if (hasAllKeys && lost.length === 0) continue;
    if (table === "meta") throw new Error("its metadata are lost");
    if (table === "queue" || table === "indexed") {
      draft.exec(`delete from ${table}; delete from ${table}_checksums`);
      emptied.push(table);
      continue;
    }
    if (!hasAllKeys) throw new Error(`table ${table} has lost rows whose keys are unknown`);
    const inserts = ["meta values (?, ?, '')", "meta_checksums values (?, ?)"]
      .map((into) => draft.prepare(`insert or ignore into ${into}`));
    for (const { key } of lost) {
      const note = `${parts.lostPrefix}${table} ${key}`;
      for (const insert of inserts) insert.run(note, checksumOf(note, ""));
    }
  }
  const counted = draft.prepare("select count(*) as entities from entity_checksums").get();
  return { ...counted as { entities: number }, emptied };
}

/** Moves SQLite's write-ahead log into the file, whose pages are then all there is to read. */
function emptyLog({ DatabaseSync }: Modules, files: Files, path: string): void {
  const hasLog = () => files.existsSync(`${path}-wal`) && files.statSync(`${path}-wal`).size > 0;
  if (!hasLog()) return;
  const database = new DatabaseSync(path);
  try {
    database.exec("pragma busy_timeout = 1000; pragma wal_checkpoint(truncate)");
  } finally {
    database.close();
  }
  if (hasLog()) throw new Error("a backup or another process is reading it");
}

/** Reads pages of an open file. A bad sector counts as a page of zeros. */
export function pageReaderOf(files: Pick<Files, "readSync">, file: number, size: number) {
  const unreadable = new Set<number>();
  const tryRead = (number: number): Uint8Array | undefined => {
    const bytes = new Uint8Array(size);
    try {
      files.readSync(file, bytes, 0, size, (number - 1) * size);
      return bytes;
    } catch {
      unreadable.add(number);
      return undefined;
    }
  };
  return {
    read: (number: number): Uint8Array => tryRead(number) ?? new Uint8Array(size),
    /** Throws if a page that has failed can be read now. Its rows must not count as lost. */
    confirmBadPages(): void {
      if (unreadable.values().some(tryRead)) throw new Error("some reads have failed for a while");
    },
  };
}

/** Returns the result, or the message of an error. `stop` has 1 once the box ends. */
function writeDraft(parts: Parts, stop: Int32Array): Salvaged | string {
  const files: Files = Reflect.get(globalThis, "process").getBuiltinModule("node:fs");
  const modules = parts.loadModules();
  const closers: (() => void)[] = [];
  try {
    parts.emptyLog(modules, files, parts.path);
    const file = files.openSync(parts.path, "r");
    closers.push(() => files.closeSync(file));
    const draft = parts.openToWrite(modules, parts.draft, parts.tables);
    closers.push(() => draft.close());
    const { page_size: size } = draft.prepare("pragma page_size").get() as { page_size: number };
    const pageCount = Math.ceil(files.statSync(parts.path).size / size);
    const reader = parts.pageReaderOf(files, file, size);
    let count = 0;
    const page = (number: number) => {
      if (Atomics.load(stop, 0) === 1) throw new Error("the box has ended");
      if (++count % 1024 === 0) Reflect.get(globalThis, "postMessage")(count * size);
      return number >= 1 && number <= pageCount ? reader.read(number) : new Uint8Array(size);
    };
    const decoder = new TextDecoder("utf-8", { ignoreBOM: true });
    // A write-ahead log would take as much room as the draft.
    draft.exec("pragma journal_mode = delete; begin");
    const salvaged = parts.copyTables(parts, { ...parts, decoder, pageCount, page }, draft);
    draft.exec("commit; pragma journal_mode = wal");
    // The disk has just taken the draft, so it works now.
    reader.confirmBadPages();
    return salvaged;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  } finally {
    for (const close of closers) close();
  }
}

function serve(parts: typeof threadParts): void {
  addEventListener("message", (event) => {
    const [request, stop] = (event as MessageEvent<[SalvageRequest, Int32Array]>).data;
    Reflect.get(globalThis, "postMessage")(parts.writeDraft({ ...parts, ...request }, stop));
  });
}

/** @throws {Error} that says why the store cannot be salvaged. */
export async function salvage(
  request: SalvageRequest,
  { signal, onProgress }: SalvageOptions,
): Promise<Salvaged> {
  signal.throwIfAborted();
  const worker = startThread(serve, threadParts);
  const stop = new Int32Array(new SharedArrayBuffer(4));
  const abort = () => Atomics.store(stop, 0, 1);
  signal.addEventListener("abort", abort);
  const answer = await new Promise<Salvaged | string>((resolve) => {
    worker.onmessage = ({ data }) =>
      typeof data === "number"
        ? onProgress(`it has read ${Math.round(data / 1e6)} MB`)
        : resolve(data);
    worker.onerror = (event) => (event.preventDefault(), resolve(event.message));
    worker.postMessage([request, stop]);
  });
  signal.removeEventListener("abort", abort);
  worker.terminate();
  if (typeof answer === "string") throw new Error(answer);
  return answer;
}
