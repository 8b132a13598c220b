import { assertEquals, assertThrows } from "@std/assert";
import { storeError } from "../../store.ts";
import { MapStore } from "../store/map_store.ts";
import { ReadAhead } from "./read_ahead.ts";

function storeOf(keys) {
  const store = new MapStore("store");
  store.commit([...keys].map((key) => ["entity", key, `${key}!`]));
  return store;
}

Deno.test("ReadAhead reads what its store has, wherever its batch begins and ends", () => {
  const store = storeOf("bdfh");
  const keys = ["", ..."abcdefghi"];
  for (const from of keys) {
    for (const most of [1, 2, 9].flatMap((rows) => [1, 99].map((length) => ({ rows, length })))) {
      const ahead = new ReadAhead(store, [["entity", from]], most);
      for (const key of keys) {
        assertEquals(ahead.get("entity", key), store.get("entity", key));
        assertEquals(ahead.get("indexed", key), undefined);
        assertEquals(ahead.keys("entity", key, 2), store.keys("entity", key, 2));
      }
    }
  }
});

Deno.test("ReadAhead reports a damaged row when it is read, and reads those beside it", () => {
  const store = storeOf("abc");
  const get = store.get.bind(store);
  store.get = (table, key) => {
    if (key === "b") throw storeError("store", "a row is damaged");
    return get(table, key);
  };
  const ahead = new ReadAhead(store, [["entity", ""]], { rows: 9, length: 99 });
  assertEquals([ahead.get("entity", "a"), ahead.get("entity", "c")], ["a!", "c!"]);
  assertThrows(() => ahead.get("entity", "b"), Error, "a row is damaged");
});
