// Copies the intact rows of a damaged store into its draft, in a separate thread. Nothing may write
// to the store's file meanwhile. After a crash, the salvage starts over.

import { dirname } from "@std/path";
import { fitToLoss, isDerived, lostPrefix } from "../../core/host/store/lost_rows.ts";
import { readMeta } from "../../core/host/store/meta.ts";
import { type Table, tables } from "../../core/store.ts";
import { lostChecksum } from "../../core/store_check.ts";
import { exists, ifThere } from "../if_there.ts";
import { freeBytesOf } from "../journal/reserve.ts";
import { inTurns } from "../turns.ts";
import { draftOf, installDraft, removeDraft, requireWholeDraft } from "./draft.ts";
import { type Pages, pagesOf } from "./pages.ts";
import { rowIdParts } from "./row_ids.ts";
import { copySound, judgeRows, settleRest } from "./salvage_table.ts";
import { type Database, loadModules } from "./database.ts";
import { listParts } from "./lists/update.ts";
import { openToWrite, SqliteReader } from "./sqlite.ts";
import { commitTo, loadCommitParts } from "./transaction.ts";
import { Thread, type ThreadHandlers } from "./thread.ts";
import { assert, unlessThrown } from "../../core/error.ts";
import { ownedPrefix } from "../../core/contract/owned_keys.ts";

interface SalvageRequest {
  readonly path: string;
  readonly draft: string;
  /** The metadata as the box last read or wrote them. */
  readonly meta: string | undefined;
  /** A shared flag that is set to 1 to abort the salvage. */
  readonly stop: Int32Array;
}

export interface SalvageOptions {
  readonly signal: AbortSignal;
  onProgress(text: string): void;
}

/** The result of a salvage, apart from the lost rows, which the draft itself lists. */
interface Salvaged {
  /** How many keys the table of the entities has, and how many of those have the prefix of owned keys. */
  readonly keys: number;
  readonly prefixed: number;
  /** The derived tables that were emptied, and must be rebuilt from other rows. */
  readonly emptied: Table[];
}

/**
 * All that the thread uses. The functions are sent to it as source code, so they can call each
 * other only through their parameter `parts`.
 */
const threadParts = {
  ...listParts,
  ...rowIdParts,
  loadModules,
  openToWrite,
  pagesOf,
  copySound,
  judgeRows,
  settleRest,
  copyTables,
  guessRoots,
  tables,
  lostChecksum,
  lostPrefix,
  ownedPrefix,
};

type Parts = typeof threadParts & SalvageRequest;

/** Adds the root pages that the schema has lost. They are those of a new file, such as `draft`. */
function guessRoots(
  parts: Parts,
  pages: Pages,
  draft: Database,
  roots: Map<unknown, number>,
): void {
  const lost = parts.tables.filter((table) => !roots.has(table));
  for (const [name, root] of parts.queryOf(draft, "select name, rootpage from sqlite_schema")()) {
    if (!roots.has(name)) roots.set(name, Number(root));
  }
  const firstOf = (root = 0) => pages.readTree(root).next().value;
  // If a table has got row ids (row_ids.ts), its index has taken over its root page, and its new
  // root is among the first pages.
  for (const table of lost.filter((table) => firstOf(roots.get(table))?.length === 2)) {
    const known = new Set(roots.values());
    const root = Array.from({ length: 64 }, (_, at) => at + 2).find((page) => {
      const [key, checksum, value] = firstOf(page) ?? [];
      return !known.has(page) && typeof value === "string" &&
        pages.readTree(roots.get(`${table}_checksums`) ?? 0)
          .some((row) => row?.[0] === key && row?.[1] === checksum);
    });
    roots.set(`sqlite_autoindex_${table}_1`, roots.get(table) ?? 0).set(table, root ?? 0);
  }
}

function copyTables(parts: Parts, pages: Pages, draft: Database): Salvaged {
  const { checksumOf } = parts.loadModules();
  const schema = [...pages.readTree(1)];
  const roots = new Map<unknown, number>(schema.map((row) => [row?.[1], Number(row?.[3])]));
  // Guessed roots count only if all rows then agree.
  const isGuess = schema.includes(null) || parts.tables.some((table) => !roots.has(table));
  if (isGuess) parts.guessRoots(parts, pages, draft, roots);
  const tree = (name: string) => pages.readTree(roots.get(name) ?? 0);
  const isChecked = !tree("checked").next().done;
  const emptied: Table[] = [];
  for (const table of parts.tables) {
    const hasRowIds = roots.has(`sqlite_autoindex_${table}_1`);
    if (hasRowIds && !parts.hasRowIds(draft, table)) parts.addRowIds(draft, table);
    const source = {
      table,
      hasRowIds,
      rows: tree(table),
      checksums: isChecked ? tree(`${table}_checksums`) : [null],
      keys: tree(`sqlite_autoindex_${table}_1`),
      *candidates() {
        if (table === "meta" && parts.meta !== undefined) yield [parts.metaKey, null, parts.meta];
        for (let number = 2; number <= pages.count; number++) yield* pages.rowsOn(number);
      },
      lostChecksum: parts.lostChecksum,
      checksumOf,
    };
    const comparison = parts.copySound(draft, source);
    const { gaps, unmatched } = comparison;
    if (isGuess && gaps.rows.length + gaps.checksums.length + unmatched.length > 0) {
      throw new Error("SQLite's list of its tables is lost");
    }
    const verdicts = parts.judgeRows(comparison, source);
    const hasAllKeys = parts.settleRest(draft, source, comparison, verdicts);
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
  const counted = draft.prepare(
    "select count(*) as keys, total(instr(key, ?) = 1) as prefixed from entity_checksums",
  ).get(parts.ownedPrefix);
  return { ...counted as { keys: number; prefixed: number }, emptied };
}

function serve(parts: typeof threadParts): ThreadHandlers<SalvageRequest, Salvaged> {
  const modules = parts.loadModules();
  const files = Reflect.get(globalThis, "process").getBuiltinModule("node:fs");
  /** Checkpoints the write-ahead log, since a salvage reads only the pages of the main file. */
  function emptyLog(path: string): void {
    const hasLog = () => files.existsSync(`${path}-wal`) && files.statSync(`${path}-wal`).size > 0;
    if (!hasLog()) return;
    const database = new modules.DatabaseSync(path);
    try {
      database.exec("pragma fullfsync = on");
      database.exec("pragma busy_timeout = 1000; pragma wal_checkpoint(truncate)");
    } finally {
      database.close();
    }
    if (hasLog()) throw new Error("a backup or another process is reading it");
  }
  function answer(request: SalvageRequest, report: (bytes: number) => void): Salvaged {
    emptyLog(request.path);
    const file = Deno.openSync(request.path);
    let draft: Database | undefined;
    let count = 0;
    const requireRunning = () => {
      if (Atomics.load(request.stop, 0) === 1) throw new Error("the box has ended");
    };
    try {
      const pages = parts.pagesOf(file, (bytes) => {
        requireRunning();
        if (++count % 1024 === 0) report(count * bytes);
      });
      draft = parts.openToWrite(modules, request.draft, parts.tables);
      // A write-ahead log would take as much space as the draft.
      draft.exec("pragma journal_mode = delete; begin");
      const salvaged = parts.copyTables({ ...parts, ...request }, pages, draft);
      const [meta] = parts.queryOf(draft, "select value from meta where key = ?")(parts.metaKey);
      const all = { ...parts, ...modules };
      parts.updateListTables(all, draft, [["meta", parts.metaKey, String(meta?.[0])]], () => {});
      while (parts.buildListTables(all, draft)) requireRunning();
      draft.exec("commit; pragma journal_mode = wal");
      // The draft was just written, so the disk works now: retry the unreadable pages.
      if (!pages.confirmBadPages()) throw new Error("some reads have failed for a while");
      return salvaged;
    } finally {
      file.close();
      draft?.close();
    }
  }
  return { answer };
}

async function copyInThread(
  request: Omit<SalvageRequest, "stop">,
  { signal, onProgress }: SalvageOptions,
): Promise<Salvaged> {
  signal.throwIfAborted();
  const thread = new Thread(serve, threadParts);
  const stop = new Int32Array(new SharedArrayBuffer(4));
  const abort = () => Atomics.store(stop, 0, 1);
  signal.addEventListener("abort", abort);
  thread.onProgress = (bytes) => onProgress(`it has read ${Math.round(bytes / 1e6)} MB`);
  thread.post({ ...request, stop });
  const answer = await thread.nextAnswer().finally(() => thread.end());
  signal.removeEventListener("abort", abort);
  if (answer.why !== undefined) throw new Error(answer.why);
  return answer.result;
}

/**
 * The free space needed to keep the damaged file, on top of room for the draft and another copy.
 */
const spareBytes = 256 * 1024 * 1024;

/**
 * Writes the intact rows of a damaged store to its draft.
 * @throws {Error} with the reason, if the store cannot be salvaged. No draft is left then.
 */
export async function draftSalvaged(
  { name, path, meta }: Pick<SalvageRequest, "path" | "meta"> & { readonly name: string },
  options: SalvageOptions,
): Promise<void> {
  const draft = draftOf(path);
  removeDraft(path);
  if (!exists(path)) throw new Error("it has no file");
  const { size } = Deno.statSync(path);
  const free = await freeBytesOf(dirname(path));
  // A draft that fills the disk would take the journal's space.
  if (free < size) throw new Error(`a copy needs ${size} bytes, and the disk has ${free} free`);
  using onError = new DisposableStack();
  onError.defer(() => removeDraft(path));
  const { keys, prefixed, emptied } = await copyInThread({ path, draft, meta }, options);
  assert(
    emptied.every((table) => isDerived(table, "")),
    "a salvage empties only tables that can be rebuilt",
  );
  {
    using open = new DisposableStack();
    const reader = open.adopt(new SqliteReader(draft, "live"), (reader) => reader.close());
    const found = readMeta(reader, name);
    const entities = found.hasOwned ? keys - prefixed : keys;
    if (entities < found.entities) {
      throw new Error(`it has lost ${found.entities - entities} entities whose keys are unknown`);
    }
    const changes = await inTurns(fitToLoss(reader, { ...found, entities }, emptied));
    const parts = loadCommitParts();
    const database = open.adopt(openToWrite(parts, draft, tables), (each) => each.close());
    commitTo(parts, database, changes);
    reader.refresh();
  }
  requireWholeDraft(path);
  onError.move();
  ifThere(() => Deno.removeSync(damagedFileOf(path)));
  // The file system may have no hard links.
  if (free >= 2 * size + spareBytes) unlessThrown(() => Deno.linkSync(path, damagedFileOf(path)));
}

/** Gives the draft the name of its closed store. Returns the path of the damaged file, if that is kept. */
export function installSalvaged(path: string): string | undefined {
  // The log is empty by now. Remove it, so that a backup of the old file does not share it with the
  // new.
  for (const suffix of ["-wal", "-shm"]) ifThere(() => Deno.removeSync(path + suffix));
  installDraft(path);
  return exists(damagedFileOf(path)) ? damagedFileOf(path) : undefined;
}

/** Where a salvage keeps the old file of a store. */
export const damagedFileOf = (path: string): string => `${path}.damaged`;
