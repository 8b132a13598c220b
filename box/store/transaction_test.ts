import { assert, assertEquals, assertThrows } from "@std/assert";
import { MapStore } from "../../core/host/store/map_store.ts";
import { pick, randomInteger, seededRandom } from "../../core/random.ts";
import { type RowChange, rowsIn, tables } from "../../core/store.ts";
import { Workspace } from "../../tests/e2e/shared/support.ts";
import { testSeed } from "../../tests/rigs/seed.ts";
import { openToWrite, SqliteReader } from "./sqlite.ts";
import { commitTo, loadCommitParts } from "./transaction.ts";

const parts = loadCommitParts();

function rigOf() {
  const workspace = new Workspace();
  const path = `${workspace.path}/store.sqlite`;
  const database = openToWrite(parts, path, tables);
  return {
    database,
    begin: () => parts.beginTransaction(parts, database, () => {}),
    /** What another connection reads. */
    rows() {
      const reader = new SqliteReader(path, "ownView");
      try {
        return [...rowsIn(reader)];
      } finally {
        reader.close();
      }
    },
    /** How many rows the open transaction has written to a table. */
    countIn: (table: string) => database.prepare(`select count(*) as n from ${table}`).get().n,
    [Symbol.dispose]() {
      database.close();
      workspace[Symbol.dispose]();
    },
  };
}

const rowsOf = (table: string, count: number, value: string) =>
  Array.from({ length: count }, (_, at): RowChange => [table, `k${at}`, value]);

Deno.test("a transaction in any parts is invisible until its commit, and then equals a model", () => {
  using rig = rigOf();
  const model = new MapStore("model");
  const random = seededRandom(BigInt(testSeed));
  const drawn = (): RowChange[] =>
    Array.from({ length: randomInteger(random, 0, 2000) }, () => [
      pick(random, tables),
      `k${randomInteger(random, 0, 200)}`,
      random() < 0.2 ? null : `${random()}`.repeat(random() < 0.0005 ? 100 : 1),
    ]);
  for (let round = 0; round < 4; round++) {
    const before = [...rowsIn(model)];
    const [last, ...leading] = Array.from({ length: 6 }, drawn);
    const transaction = rig.begin();
    for (const part of leading) transaction.add(part);
    assertEquals(rig.rows(), before, `seed ${testSeed}`);
    transaction.commit(last);
    model.commit([...leading, last].flat());
    assertEquals(rig.rows(), [...rowsIn(model)], `seed ${testSeed}`);
  }
});

Deno.test("a transaction writes many or long rows before its commit", () => {
  using rig = rigOf();
  const transaction = rig.begin();
  transaction.add(rowsOf("answer", 1024, "short"));
  transaction.add(rowsOf("entity", 2, "x".repeat(500_000)));
  assertEquals(["answer", "entity"].map(rig.countIn), [1024, 2]);
  transaction.commit([]);
});

Deno.test("a table gets row ids for a long row in an early part", () => {
  using rig = rigOf();
  const transaction = rig.begin();
  transaction.add(rowsOf("work", 1024, "x".repeat(1000)));
  transaction.add(rowsOf("work", 1023, "short"));
  transaction.commit([]);
  assert(parts.hasRowIds(rig.database, "work"));
  assertEquals(rig.rows().filter(([, , value]) => value === "short").length, 1023);
});

Deno.test("a part that finds the disk full takes the earlier parts back", () => {
  using rig = rigOf();
  const [old, short, long] = ["old", "new", "x".repeat(900)].map((value) =>
    rowsOf("entity", 1024, value)
  );
  commitTo(parts, rig.database, old);
  const before = rig.rows();
  rig.database.exec("pragma max_page_count = 100");
  const transaction = rig.begin();
  transaction.add(short);
  assertThrows(() => transaction.add(long), Error, "disk is full");
  assertEquals(rig.rows(), before);
  commitTo(parts, rig.database, short);
  assert(rig.rows().every(([, , value]) => value === "new"));
});
