// The new file of a store that is being rewritten, and the thread that copies rows into it. The thread reads the store
// through a connection of its own, so flushes go on meanwhile. Rows keep their stored checksums: a new one would hide damage.

import { type Table, tables } from "../../core/store.ts";
import { type Database, loadModules, openToWrite, restartLog } from "./sqlite.ts";
import { startThread } from "./thread.ts";

export type DraftRequest =
  /** Copies the next rows. */
  | { readonly kind: "slice" }
  /** Copies rows again that have changed in the store. */
  | { readonly kind: "changed"; readonly rows: readonly (readonly [Table, string])[] }
  /** Closes both files, which makes the draft one durable file. A later request opens them again. */
  | { readonly kind: "close" };

export interface DraftProgress {
  /** How many rows the slices have copied, and how many the store had at first. */
  rows: number;
  total: number;
  /** How many of them have a wrong checksum, in both files. */
  damaged: number;
  isComplete: boolean;
}

const threadParts = { loadModules, openToWrite, restartLog, copierOf, tables };

type Parts = typeof threadParts & {
  readonly paths: { readonly store: string; readonly draft: string };
};

type Row = [key: string, checksum: number, value: string];

/** Copies rows of one table. It runs in the thread, as text, and so uses nothing outside of itself. */
function copierOf(store: Database, draft: Database, table: string) {
  const select = (condition: string) =>
    [`, value from ${table}`, ` from ${table}_checksums`].map((source) => {
      const statement = store.prepare(`select key, checksum${source} where ${condition}`);
      statement.setReturnArrays(true);
      return statement;
    });
  const [scans, lookups] = [select("key >= ? order by key limit ? + 0"), select("key = ?")];
  const sizes = store.prepare(
    `select octet_length(key) + octet_length(value) from ${table} where key >= ? order by key limit 4096`,
  );
  sizes.setReturnArrays(true);
  const insertRow = draft.prepare(`insert into ${table} values (?, ?, ?)`);
  const insertChecksum = draft.prepare(`insert into ${table}_checksums values (?, ?)`);
  const deletions = [table, `${table}_checksums`].map((name) =>
    draft.prepare(`delete from ${name} where key = ?`)
  );
  function copy(selects: typeof scans, ...parameters: unknown[]): Row[] {
    const [rows = [], listed = []] = selects.map((each) => each.all(...parameters) as Row[]);
    for (let at = 0; at < Math.max(rows.length, listed.length); at++) {
      const [row, expected] = [rows[at], listed[at]];
      if (row === undefined || row[0] !== expected?.[0] || row[1] !== expected[1]) {
        throw new Error(`table ${table} is malformed: it differs from its checksum table`);
      }
      insertRow.run(...row);
      insertChecksum.run(...expected);
    }
    return rows;
  }
  return {
    /** Copies about a megabyte of rows, from a key on. */
    slice(from: string): Row[] {
      let bytes = 0;
      const fitting = (sizes.all(from) as [number][]).filter(([size]) => (bytes += size) < 1e6);
      return copy(scans, from, fitting.length + 1);
    },
    replace(key: string): void {
      for (const deletion of deletions) deletion.run(key);
      copy(lookups, key);
    },
  };
}

/** Runs in the thread, as text. It answers each request with its progress, or with the message of its first error. */
function serve({ tables, paths, ...parts }: Parts): void {
  const modules = parts.loadModules();
  const progress: DraftProgress = { rows: 0, total: 0, damaged: 0, isComplete: false };
  /** The slices have copied all rows before this table and key. */
  let next = { table: 0, key: "" };
  let store: Database | undefined;
  let draft: Database | undefined;
  let copiers: ReturnType<typeof copierOf>[] | undefined;
  let failure: string | undefined;
  function copySlice(): void {
    const rows = copiers?.[next.table]?.slice(next.key) ?? [];
    for (const [key, checksum, value] of rows) {
      if (modules.checksumOf(key, String(value)) !== checksum) progress.damaged++;
      next.key = `${key}\x01`;
    }
    if (rows.length === 0) next = { table: next.table + 1, key: "" };
    progress.rows += rows.length;
    progress.isComplete = next.table >= tables.length;
  }
  function carryOut(request: DraftRequest): void {
    if (request.kind === "close") {
      store?.close();
      draft?.close();
      store = draft = copiers = undefined;
      return;
    }
    if (failure !== undefined) return;
    const from = store ??= new modules.DatabaseSync(paths.store, { readOnly: true });
    const to = draft ??= parts.openToWrite(modules, paths.draft, tables);
    from.exec("pragma busy_timeout = 5000; begin");
    // Rows come in the order of their keys, so a small cache is enough.
    to.exec("pragma cache_size = -2000; begin");
    copiers ??= tables.map((table) => parts.copierOf(from, to, table));
    const counts = tables.map((table) => `(select count(*) from ${table}_checksums)`).join("+");
    progress.total ||= (from.prepare(`select ${counts} as total`).get() as { total: number }).total;
    if (request.kind === "slice") copySlice();
    for (const [table, key] of request.kind === "changed" ? request.rows : []) {
      const at = tables.indexOf(table);
      if (at < next.table || (at === next.table && key < next.key)) copiers[at]?.replace(key);
    }
    from.exec("commit");
    to.exec("commit");
    parts.restartLog(to);
  }
  addEventListener("message", (event) => {
    try {
      carryOut((event as MessageEvent<DraftRequest>).data);
    } catch (error) {
      failure ??= error instanceof Error ? error.message : String(error);
    }
    Reflect.get(globalThis, "postMessage")(failure ?? progress);
  });
}

export class Draft {
  readonly #worker: Worker;
  /** For the requests without an answer, oldest first. */
  readonly #waiting: ((answer: DraftProgress | string) => void)[] = [];
  #failure: string | undefined;

  /** The store must have its checksum tables, and the draft's file must not exist. */
  constructor(paths: Parts["paths"]) {
    this.#worker = startThread(serve, { ...threadParts, paths });
    this.#worker.onmessage = ({ data }) => this.#waiting.shift()?.(data);
    this.#worker.onerror = (event) => {
      event.preventDefault();
      this.#failure = event.message;
      for (const resolve of this.#waiting.splice(0)) resolve(event.message);
    };
  }

  /** Whether all requests have their answers. */
  get isIdle(): boolean {
    return this.#waiting.length === 0;
  }

  /** Resolves to the progress, or to the message of the first error of any request. */
  ask(request: DraftRequest): Promise<DraftProgress | string> {
    if (this.#failure !== undefined) return Promise.resolve(this.#failure);
    this.#worker.postMessage(request);
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  async end(): Promise<void> {
    await this.ask({ kind: "close" });
    this.#worker.terminate();
  }
}
