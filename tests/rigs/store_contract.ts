// What every kind of store promises. The stores in memory and those on SQLite run the same tests.

import { assertEquals, assertNotEquals, assertThrows } from "@std/assert";
import { agentId } from "../../core/id.ts";
import { randomInteger, seededRandom } from "../../core/random.ts";
import {
  keysIn,
  type RowChange,
  rowKeyOf,
  rowsIn,
  type Stores,
  tables,
  textOfRowKey,
} from "../../core/store.ts";
import { testSeed } from "./seed.ts";

const agent = agentId("orders/ä");

/** Texts that a database, or UTF-8, might change or sort in another way. */
const strange = [
  "",
  "7",
  "07",
  "a",
  "A",
  "a b",
  "a\0b",
  "a\tb\n",
  "\\u0041",
  "'; --",
  "é",
  "\ufeff",
  "\uffff",
  "😀",
  "\ud83d",
];

export function testStores(kind: string, open: () => { stores: Stores } & AsyncDisposable): void {
  Deno.test(`${kind}: a new store is empty, and has a name of its own`, async () => {
    await using place = open();
    const [one, other] = [place.stores.create(agent), place.stores.create(agent)];
    assertNotEquals(one.name, other.name);
    one.commit([["entity", "a", "1"]]);
    assertEquals([other.get("entity", "a"), other.keys("entity", "", 5)], [undefined, []]);
    assertEquals(place.stores.open(one.name).get("entity", "a"), "1");
    assertThrows(() => place.stores.open("store-none.sqlite"), Error, "it is missing");
  });

  Deno.test(`${kind}: any text is a key, and keys sort as in JavaScript`, async () => {
    await using place = open();
    const store = place.stores.create(agent);
    store.commit(strange.map((text) => ["entity", rowKeyOf(text), JSON.stringify(text)]));
    const keys = [...keysIn(store, "entity")];
    assertEquals(keys, strange.map(rowKeyOf).sort());
    for (const key of keys) {
      assertEquals(store.get("entity", key), JSON.stringify(textOfRowKey(key)));
    }
    assertEquals([...keysIn(store, "entity", "a")].length, 4);
  });

  Deno.test(`${kind}: transactions write and delete rows, as in a Map for each table`, async () => {
    await using place = open();
    const store = place.stores.create(agent);
    const random = seededRandom(BigInt(testSeed));
    const draw = (below: number) => randomInteger(random, 0, below - 1);
    const model = new Map(tables.map((table) => [table, new Map<string, string>()]));
    for (let round = 0; round < 20; round++) {
      const changes = Array.from(
        { length: draw(300) },
        (): RowChange => [
          tables[draw(3)],
          `k${draw(200)}`,
          draw(3) === 0 ? null : String(draw(5) || ""),
        ],
      );
      store.commit(changes);
      for (const [table, key, value] of changes) {
        if (value === null) model.get(table)?.delete(key);
        else model.get(table)?.set(key, value);
      }
      for (const [table, rows] of model) {
        const [from, limit] = [`k${draw(200)}`, 1 + draw(30)];
        assertEquals(
          store.keys(table, from, limit),
          [...rows.keys()].sort().filter((key) => key >= from).slice(0, limit),
        );
        const below = `k${draw(200)}`;
        const within = [...rows.keys()].sort().filter((key) => key >= from && key < below);
        assertEquals(store.keys(table, from, limit, { below }), within.slice(0, limit));
        assertEquals(
          store.keys(table, from, limit, { below, isDescending: true }),
          within.reverse().slice(0, limit),
        );
        assertEquals(store.get(table, from), rows.get(from));
      }
    }
  });

  Deno.test(`${kind}: a view keeps its moment`, async () => {
    await using place = open();
    const store = place.stores.create(agent);
    store.commit([["entity", "a", "1"], ["work", "b", "2"]]);
    const view = place.stores.view(store.name);
    store.commit([["entity", "a", null], ["work", "b", "3"], ["work", "c", "4"]]);
    assertEquals([...rowsIn(view)], [["entity", "a", "1"], ["work", "b", "2"]]);
    view.close();
    assertEquals([...rowsIn(store)], [["work", "b", "3"], ["work", "c", "4"]]);
  });
}
