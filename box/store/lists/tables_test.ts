// The tables of the index through whatever writes a store's file. tests/property/lists compares
// their answers with a model.

import { assert, assertEquals, assertRejects, assertThrows } from "@std/assert";
import { indexLimits } from "../../../core/contract/index_fields.ts";
import { filterOf } from "../../../core/host/inspect/conditions.ts";
import { queryLimits } from "../../../core/messages/list_query.ts";
import { encodeData } from "../../../core/data/data.ts";
import { sortKeyOf } from "../../../core/data/sort_key.ts";
import { formatFields, indexPrefixOf } from "../../../core/host/index/index_rows.ts";
import { MapStore } from "../../../core/host/store/map_store.ts";
import { blankMeta, indexedStoreVersion, metaKey } from "../../../core/host/store/meta.ts";
import { agentId } from "../../../core/id.ts";
import { pick, seededRandom } from "../../../core/random.ts";
import { keysIn, type RowChange, rowsIn, type Store, tables } from "../../../core/store.ts";
import { allSortKeys } from "../../../core/store_index.ts";
import { formatWords, termsOf } from "../../../core/text/words.ts";
import { Workspace } from "../../../tests/e2e/shared/support.ts";
import { slow } from "../../../tests/rigs/slow.ts";
import { indexCopy, StoreCopy } from "../copy.ts";
import { loadModules } from "../database.ts";
import { StoreFolder } from "../folder.ts";
import { lineOf } from "../row_lines.ts";
import { scrubbedListTables } from "./scrub.ts";
import { listLayout } from "./tables.ts";

const values = ["a", "b c", "é\0", 7, -0.5, true, null, undefined, ["a", "z", 7, 7], []];
const texts = ["", "Printer jam", "printer", "東京都 jam", "x".repeat(100)];

/** SQLite would take these names for the same. */
const collections = ["mails", "Mails"];

function rigOf(format = indexedStoreVersion) {
  const workspace = new Workspace();
  const stores = new StoreFolder(workspace.path);
  const store = stores.open(stores.create(agentId("a")).name);
  const { name, path } = store;
  const model = new MapStore(name);
  const random = seededRandom(1n);
  const metaOf = (
    format: number,
  ): RowChange => [
    "meta",
    metaKey,
    encodeData({ ...blankMeta(1), group: undefined, name, format }),
  ];
  const write = (changes: RowChange[]) => {
    model.commit(changes);
    return stores.write(store, changes);
  };
  const drawn = (key: string, hasText: boolean, prefix = ""): RowChange[] => {
    const fields = { 'a"\\': pick(random, values), at: pick(random, [1, "x", undefined]) };
    const words = hasText ? formatWords(pick(random, texts)) : "";
    const row = formatFields({ sortable: ["at"], fields, hasWords: words !== "" });
    const exists = random() < 0.9;
    return [
      ["indexed", `${prefix}fields ${key}`, exists ? row : null],
      ["indexed", `${prefix}words ${key}`, exists && words || null],
    ];
  };
  return {
    folder: workspace.path,
    stores,
    store,
    model,
    write,
    metaOf,
    /** Changes `count` of the first `range` entities. */
    change: (count: number, range: number, as = format) =>
      write([
        metaOf(as),
        ...Array.from({ length: count }, () => `k${Math.floor(random() * range)}`)
          .flatMap((key) => [
            ...drawn(key, as === indexedStoreVersion),
            ...format === indexedStoreVersion
              ? drawn(key, true, indexPrefixOf(pick(random, collections)))
              : [],
          ]),
      ]),
    run(sql: string) {
      using database = new (loadModules().DatabaseSync)(path);
      database.exec(`pragma busy_timeout = 60000; ${sql}`);
      store.reader.refresh();
    },
    async scrub() {
      let at = { tables: [...tables, ...scrubbedListTables(collections)], from: "" };
      while (at !== null) at = await stores.scrub(name, at);
    },
    async salvage() {
      await stores.salvage(name, { signal: new AbortController().signal, onProgress() {} });
      stores.endSalvage(name);
    },
    [Symbol.asyncDispose]: () => stores.close().finally(() => workspace[Symbol.dispose]()),
  };
}

const all = { conditions: [], terms: [], order: [], from: "" };
const everyKey = { kind: "keys", from: "" } as const;

/** All that can be read of a store's indexes. */
const contentsOf = (store: Store) => ({
  ...contentsOfIndex(store),
  ofRows: collections.map((collection) => contentsOfIndex(store, collection)),
});

function contentsOfIndex(store: Store, collection?: string) {
  return store.readIndex((index) => ({
    isComplete: index.isComplete,
    tallies: ['a"\\', "at"].map((field) => index.tallies(field, allSortKeys, 100)),
    sum: index.totals({ ...all, candidates: everyKey }, { sum: 'a"\\' }, []),
    sorted: index.places({
      ...all,
      candidates: { kind: "values", field: "at", intervals: [allSortKeys] },
      order: [{ field: "at", isDescending: true }],
    }, 100_000),
    found: ["print", "jam 京都", "x".repeat(99)].map((text) =>
      index.places({ ...all, candidates: { kind: "words", terms: termsOf(text) } }, 100_000)
    ),
  }), collection);
}

slow.test("the tables follow the rows through transactions, a rewrite and a copy", async () => {
  await using rig = rigOf();
  const { stores, store, model } = rig;
  for (let round = 0; round < 6; round++) await rig.change(200, 400);
  assertEquals(contentsOf(store), contentsOf(model));
  assert(contentsOf(store).found.every((keys) => keys.length > 0));
  await rig.scrub();

  await stores.rewrite(store.name, { onProgress: () => rig.change(20, 400) });
  assertEquals(contentsOf(store), contentsOf(model));
  await rig.scrub();

  for (const name of ["store-restored.sqlite", "store-started.sqlite"]) {
    using copy = new StoreCopy(rig.folder, name);
    copy.write(Array.from(rowsIn(store), lineOf).join(""));
    copy.finish();
    const isRestored = name.includes("restored");
    if (isRestored) {
      assertEquals(
        [...indexCopy(copy.path)].at(-1),
        [...keysIn(store, "indexed", "fields ")].length,
      );
    }
    const built = new Set();
    await stores.buildMissingTables(name, (kind) => built.add(kind));
    assertEquals([...built], isRestored ? [] : ["list"]);
    assertEquals(contentsOf(stores.open(name)), contentsOf(model));
  }
});

Deno.test("a rewrite leaves no token of a deleted text", async () => {
  await using rig = rigOf();
  const fields = formatFields({ sortable: [], fields: { name: "secretname" }, hasWords: true });
  const rows = [["indexed", "fields a", fields], ["indexed", "words a", " secretword "]];
  await rig.write([rig.metaOf(indexedStoreVersion), ...rows]);
  await rig.write(rows.map(([table, key]) => [table, key, null]));
  await rig.stores.rewrite(rig.store.name);
  assert(!Deno.readTextFileSync(rig.store.path).includes("secret"));
});

Deno.test("the largest filter that a caller may send is within SQLite's limits", async () => {
  await using rig = rigOf();
  const listOf = (length: number) => Array.from({ length }, (_, at) => `${at}`);
  const names = listOf(indexLimits.fields).map((at) => `f${at}`);
  const fields = Object.fromEntries(names.map((name) => [name, listOf(queryLimits.all)]));
  const search = listOf(queryLimits.searchWords).join(" ");
  await rig.write([
    rig.metaOf(indexedStoreVersion),
    ["indexed", "fields a", formatFields({ sortable: [], fields, hasWords: true })],
    ["indexed", "words a", formatWords(search)],
  ]);
  const operators = {
    in: listOf(queryLimits.in),
    all: listOf(queryLimits.all),
    not: { in: listOf(queryLimits.in).map((each) => `not ${each}`) },
  };
  const where = Object.fromEntries(names.map((name) => [name, operators]));
  const scan = { ...all, ...filterOf({ where, search }), candidates: everyKey };
  assertEquals(rig.store.readIndex((index) => index.places(scan, 9)), ["a"]);
});

const damages = [
  "delete from list_entity where key = (select max(key) from list_entity)",
  "insert into list_entity (key) values ('other')",
  "update list_entity set c1 = '5wrong ' where key = (select min(key) from list_entity)",
  "update list_entity set n1 = 8, n2 = 8 where key = (select min(key) from list_entity)",
  "delete from list_value where key = (select max(key) from list_value)",
  "insert into list_value values (1, '5wrong ', 'k1')",
  "insert into list_value values (9, '5wrong ', 'k1')",
  "update list_tally set count = count + 1, checksum = checksum - 1 where field = 2",
  "update list_tally set count = count + 1 where field = -1",
  "delete from list_tally where field = 1 and value = '5a '",
  "update list_field set has_arrays = 0",
  "delete from list_text where id = (select max(id) from list_text)",
  "delete from list_token where rowid = (select max(id) from list_text)",
  "update rows_$Mails$list_tally set count = count + 1 where field = -1",
];

slow.test("a scrub finds damage to each table, and a salvage makes them anew", async () => {
  await using rig = rigOf();
  await rig.change(60, 60);
  for (const sql of damages) {
    rig.run(sql);
    await assertRejects(rig.scrub, Error, "disagrees with the rows of its index", sql);
    await rig.salvage();
    assertEquals(contentsOf(rig.store), contentsOf(rig.model), sql);
  }
});

Deno.test("a lookup of one value notices a lost row, and a wrong or a lost tally", async () => {
  const candidates = { ...everyKey, value: { field: "at", sortKey: sortKeyOf("x") } };
  for (
    const [sql, read] of [
      ["delete from list_value where value = '5x '", "places"],
      ["update list_tally set count = count + 1", "count"],
      ["delete from list_tally where value = '5x '", "count"],
    ]
  ) {
    await using rig = rigOf();
    await rig.change(20, 20);
    rig.run(sql);
    const wanted = read === "count" ? candidates : { ...all, candidates };
    assertThrows(
      () => rig.store.readIndex((index) => index[read](wanted, 100)),
      Error,
      "its index",
    );
  }
});

slow.test("an old store gets its tables with its first flush, while it is written", async () => {
  await using rig = rigOf(1);
  const { store, model } = rig;
  await rig.change(9000, 6000);
  await rig.write([["indexed", 'value ["at","x"] k1', ""], ["indexed", 'order ["at"] 5x k1', ""]]);
  await rig.write([]);
  assertEquals([contentsOf(store).isComplete, store.reader.isMigrating], [false, false]);

  let writes = 0;
  do await rig.change(50, 6000, indexedStoreVersion); while (++writes && store.reader.isMigrating);
  assert(writes > 1);
  assertEquals(contentsOf(store), contentsOf(model));
  assertEquals(["value", "order"].flatMap((kind) => [...keysIn(store, "indexed", kind)]), []);
  await rig.scrub();
});

Deno.test("a rewrite during a migration leaves no old row of a deleted entity", async () => {
  await using rig = rigOf(1);
  const fields = formatFields({ sortable: [], fields: { name: "secretname" } });
  await rig.write([
    rig.metaOf(1),
    ["indexed", "fields a", fields],
    ["indexed", 'value ["name","secretname"] a', ""],
    ["indexed", 'order ["at"] 0 a', ""],
  ]);
  await rig.write([rig.metaOf(indexedStoreVersion), ["indexed", "fields a", null]]);
  await rig.stores.rewrite(rig.store.name);
  assert(!Deno.readTextFileSync(rig.store.path).includes("secret"));
});

slow.test("a rewrite completes a migration, and reports its progress meanwhile", async () => {
  await using rig = rigOf(1);
  const { store, model } = rig;
  await rig.change(9000, 9000);
  await rig.write([["indexed", 'value ["at","x"] k1', ""], ["indexed", 'order ["at"] 5x k1', ""]]);
  await rig.write([rig.metaOf(indexedStoreVersion)]);
  const migrating = new Set();
  await rig.stores.rewrite(store.name, {
    onProgress: () => void migrating.add(store.reader.isMigrating),
  });
  assertEquals([[...migrating], store.reader.isMigrating], [[true], false]);
  assertEquals(contentsOf(store), contentsOf(model));
  await rig.scrub();
});

Deno.test("a slice of a migration has few entities if they are large", async () => {
  await using rig = rigOf(1);
  const fields = formatFields({ sortable: [], fields: {}, hasWords: true });
  const rows = ["a", "b", "c"].flatMap((key) => [
    ["indexed", `fields ${key}`, fields],
    ["indexed", `words ${key}`, ` ${key.repeat(600_000)} `],
  ]);
  rig.store.commit([rig.metaOf(1), ...rows]);
  rig.store.commit([rig.metaOf(indexedStoreVersion)]);
  const counts = [];
  while (rig.store.reader.isMigrating) {
    rig.store.commit([]);
    counts.push(rig.store.readIndex((index) => index.count(everyKey, Infinity)));
  }
  assertEquals(counts, [2, 3]);
  await rig.scrub();
});

Deno.test("a flush that meets damage to the tables reports it, and is not just refused", async () => {
  for (
    const sql of [
      "delete from list_token_data",
      "update list_token_data set block = x'ffffffffffffffff' where id = 10",
      "update list_field set has_column = 0",
      "update list_field set id = id + 7",
    ]
  ) {
    await using rig = rigOf();
    const fields = formatFields({ sortable: [], fields: { name: "x" }, hasWords: true });
    const rowsOf = (
      key,
    ) => [["indexed", `fields ${key}`, fields], ["indexed", `words ${key}`, " x "]];
    rig.store.commit([rig.metaOf(indexedStoreVersion), ...rowsOf("a")]);
    rig.store.release();
    {
      using database = new (loadModules().DatabaseSync)(rig.store.path, { defensive: false });
      database.exec(sql);
    }
    assertEquals(assertThrows(() => rig.store.commit(rowsOf("b"))).code, "store.corrupt", sql);
  }
});

Deno.test("a copy during a migration has no old row of a deleted entity, even in free pages", async () => {
  await using rig = rigOf();
  using copy = new StoreCopy(rig.folder, "store-copy.sqlite");
  const old = ['value ["name","secretname"] a', 'order ["at"] 5secretdate a'];
  const rows = [rig.metaOf(indexedStoreVersion), ...old.map((key) => ["indexed", key, ""])];
  copy.write(rows.map(lineOf).join(""));
  copy.finish();
  assert(!Deno.readTextFileSync(`${rig.folder}/store-copy.sqlite`).includes("secret"));
});

slow.test("a transaction may change more tokens than it collects at once", async () => {
  await using rig = rigOf();
  const fields = formatFields({ sortable: [], fields: {}, hasWords: true });
  const rowsOf = (key: string, from: number) => {
    const words = Array.from({ length: 0.6 * listLayout.talliedAtOnce }, (_, at) => from + at);
    return [["indexed", `fields ${key}`, fields], [
      "indexed",
      `words ${key}`,
      ` ${words.join(" ")} `,
    ]];
  };
  await rig.write([rig.metaOf(indexedStoreVersion), ...rowsOf("a", 1e5), ...rowsOf("b", 1.3e5)]);
  await rig.write([...rowsOf("a", 2e5), ...rowsOf("c", 1e5)]);
  const keysWith = (word: string) =>
    rig.store.readIndex((index) =>
      index.places({ ...all, candidates: { kind: "words", terms: termsOf(word) } }, 10)
    );
  assertEquals(["100000", "135000", "200000"].map(keysWith), [["c"], ["b", "c"], ["a"]]);
  await rig.scrub();
});
