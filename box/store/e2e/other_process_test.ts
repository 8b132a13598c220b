// A start beside another process that has the store open, and so keeps SQLite's index of its log.

import { assert, assertEquals } from "@std/assert";
import { tables } from "../../../core/store.ts";
import { Running, Workspace } from "../../../tests/e2e/shared/support.ts";
import { eventually } from "../../../tests/eventually.ts";
import { realFiles } from "../../journal/files.ts";
import { secureStoreLog } from "../../journal/store_logs.ts";
import { StoreFolder } from "../folder.ts";
import { openToWrite, restartLog, SqliteReader } from "../sqlite.ts";
import { commitTo, loadCommitParts } from "../transaction.ts";

const modules = loadCommitParts();
const rows = Array.from({ length: 500 }, (_, at) => ["entity", `k${at}`, "x".repeat(500)]);

/** Reads the store in one transaction until the file `path.end` exists, and then stays connected. */
const reader = `
  const [path] = Deno.args;
  const database = new (process.getBuiltinModule("node:sqlite").DatabaseSync)(path, { readOnly: true });
  const count = () => database.prepare("select count(*) n from entity").get().n;
  database.exec("begin");
  console.log("sees", count());
  const timer = setInterval(() => {
    if (!process.getBuiltinModule("node:fs").existsSync(path + ".end")) return;
    console.log("still sees", count());
    database.exec("commit");
    console.log("has ended");
    clearInterval(timer);
    setInterval(() => {}, 1000);
  }, 10);`;

/** How many rows a store has after a start, if a failed sync has dropped the pages that SQLite counts as copied. */
async function rowsAfterStart(start: (path: string) => Promise<void>): Promise<number> {
  using workspace = new Workspace();
  const stores = new StoreFolder(workspace.path);
  const name = "store-a-1.sqlite";
  const path = workspace.file(name);
  const killed = openToWrite(modules, path, tables);
  restartLog(killed);
  const sound = Deno.statSync(path).size;
  commitTo(modules, killed, rows);
  await using other = new Running([], { command: Deno.execPath(), line: ["eval", reader, path] });
  await other.until("it reads", () => other.stdout.includes("sees"));
  commitTo(modules, killed, [["meta", "later", "1"]]);
  restartLog(killed);
  killed.close();
  Deno.writeFileSync(path, Deno.readFileSync(path).fill(0, sound));

  await start(path);
  try {
    assertEquals(stores.open(name).get("meta", "later"), "1");
    Deno.writeTextFileSync(`${path}.end`, "");
    await other.until("its read ends", () => other.stdout.includes("has ended") || other.stderr);
    await eventually("the log is copied", () => Deno.statSync(`${path}-wal`).size === 0);
  } finally {
    await stores.close();
  }
  const after = new SqliteReader(path, "view");
  try {
    return rows.filter(([table, key, value]) => after.get(table, key) === value).length;
  } finally {
    after.close();
  }
}

Deno.test("a start copies all of a log again, though a reader in another process has kept its index", async () => {
  assertEquals(await rowsAfterStart((path) => secureStoreLog(realFiles, path)), rows.length);
});

Deno.test("canary: with the old index, the dropped pages are lost", async () => {
  const found = await rowsAfterStart(() => Promise.resolve()).catch((error) => error.code);
  assert(found === "store.corrupt", `found ${found}`);
});
