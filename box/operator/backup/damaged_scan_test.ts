import { assert, assertEquals, assertThrows } from "@std/assert";
import { seededRandom } from "../../../core/random.ts";
import {
  isUnavailable,
  type RowChange,
  unavailableError,
  unlessDamaged,
} from "../../../core/store.ts";
import { Workspace } from "../../../tests/e2e/shared/support.ts";
import { FileStore } from "../../store/folder.ts";
import { isMarkedLost, parseLine } from "../../store/row_lines.ts";
import { RowFinder, scanDamagedSlice } from "./damaged_scan.ts";
import type { Cursor } from "./protocol.ts";
import { scanSlice, sliceMax } from "./scan.ts";

const pageBytes = 4096;

function scanEntities(store: FileStore, file = store.file): RowChange[] {
  const finder = new RowFinder(file);
  let lines = "";
  for (let cursor: Cursor = { table: "entity", from: "" }; cursor.table === "entity";) {
    const slice = unlessDamaged(() => scanSlice(store, cursor)) ??
      scanDamagedSlice(store, cursor, finder);
    [lines, cursor] = [lines + slice.lines, slice.next];
  }
  finder.close();
  return lines.split("\n").slice(0, -1).map(parseLine);
}

Deno.test("after a zeroed page or a wrong bit in a key, a scan has each row right, or marks it as lost", () => {
  using workspace = new Workspace();
  const rows = new Map(Array.from({ length: 300 }, (_, at) => [`the key ${at}`, `value ${at}`]));
  const store = new FileStore(workspace.path, "store-a.sqlite");
  store.commit(Array.from(rows, (row) => ["entity", ...row]));
  store.release();
  const sound = Deno.readFileSync(store.path);
  const places = Array.from(
    new TextDecoder("latin1").decode(sound).matchAll(/the key/g),
    ({ index }) => index,
  );
  const pages = new Set(places.map((at) => at - at % pageBytes));
  const random = seededRandom(1n);
  const below = (count: number) => Math.floor(random() * count);
  const files = [
    ...pages.values().map((at) => sound.slice().fill(0, at, at + pageBytes)),
    ...Array.from({ length: 16 }, () => places[below(places.length)] + below(9)).map((at) =>
      sound.with(at, sound[at] ^ 1 << below(8))
    ),
  ];
  const losses = files.map((bytes) => {
    Deno.writeFileSync(store.path, bytes);
    const found = scanEntities(store);
    store.release();
    assertEquals(new Set(rows.keys()).difference(new Set(found.map(([, key]) => key))), new Set());
    assert(found.every((row) => isMarkedLost(row) || row[2] === rows.get(row[1])));
    return found.filter(isMarkedLost).length;
  });
  store.close();
  assert(losses.includes(0) && losses.includes(1));
});

for (const tree of ["sqlite_autoindex_entity_1", "entity", "entity_checksums"]) {
  Deno.test(`a scan has all rows without the root page of ${tree}, as a salvage has`, () => {
    using workspace = new Workspace();
    // The file has more pages than one slice indexes.
    const rows = Array.from(
      { length: 1000 },
      (_, at): RowChange => ["entity", `k${1000 + at}`, `é ${at}`.repeat(at % 100 ? 2 : 20_000)],
    );
    const store = new FileStore(workspace.path, "store-a.sqlite");
    store.commit(rows);
    const sql = "select rootpage from sqlite_schema where name = ?";
    const end = store.reader.unchecked(sql, tree)[0][0] * pageBytes;
    store.release();
    Deno.writeFileSync(store.path, Deno.readFileSync(store.path).fill(0, end - pageBytes, end));
    const { file } = store;
    let reads = 0;
    const found = scanEntities(store, {
      statSync: () => file.statSync(),
      seekSync: (at, mode) => file.seekSync(at, mode),
      readSync(bytes) {
        if (++reads <= 100) throw new Error("the disk fails for a while");
        return file.readSync(bytes);
      },
    });
    store.close();
    assertEquals(found.filter(isMarkedLost).length, 0);
    assertEquals(found, rows);
  });
}

Deno.test("a scan of a damaged store reads no more values than fit a slice", () => {
  using workspace = new Workspace();
  const store = new FileStore(workspace.path, "store-a.sqlite");
  store.commit([..."abcdef"].map((key) => ["entity", key, key.repeat(sliceMax.length / 2)]));
  const { reader, file } = store;
  const read = reader.unchecked.bind(reader);
  let length = 0;
  reader.unchecked = (...query) => {
    const rows = read(...query);
    length += rows[0][1]?.length ?? 0;
    return rows;
  };
  const finder = new RowFinder(file);
  const { next } = scanDamagedSlice(store, { table: "entity", from: "" }, finder);
  assertEquals([length, next.from], [sliceMax.length, "b\x01"]);
  store.release();
  assert(file.statSync().isFile, "closing the file would drop the locks of views");
  finder.close();
  store.close();
});

Deno.test("a scan of an unavailable store fails, and marks no row as lost", () => {
  using workspace = new Workspace();
  using open = new DisposableStack();
  const store = open.adopt(
    new FileStore(workspace.path, "store-a.sqlite"),
    (store) => store.release(),
  );
  store.commit([["entity", "a", "1"]]);
  const { reader } = store;
  const read = reader.unchecked.bind(reader);
  reader.unchecked = (sql, ...values) => {
    if (sql.includes("value")) throw unavailableError(store.path, "out of memory");
    return read(sql, ...values);
  };
  assert(isUnavailable(assertThrows(() => scanDamagedSlice(store, { table: "entity", from: "" }))));
});
