import { assert, assertEquals } from "@std/assert";
import { loadModules } from "../../../box/store/database.ts";
import { SqliteReader } from "../../../box/store/sqlite.ts";
import { tables } from "../../../core/store.ts";
import { Bank, names } from "./damaged_bank.ts";

Deno.test("a store gets its missing checksum tables once, before its box serves, and the log says so", async () => {
  await using bank = new Bank(1);
  await bank.open();
  const path = await bank.snapshot(0);
  await bank.stop(0);
  const database = new (loadModules().DatabaseSync)(path);
  database.exec("drop trigger uncheck; drop table checked");
  for (const table of tables) database.exec(`drop table ${table}_checksums`);
  database.close();

  await bank.start(0);
  const view = new SqliteReader(path, "view");
  view.close();
  assert(view.hasChecksumTables);
  await bank.stop(0);
  await bank.start(0);
  await Promise.all(names.map((name) => bank.checkBalance(name)));
  assertEquals(bank.log.filter((line) => line.includes("gets checksum tables")).length, 1);
});
