import { assert, assertEquals } from "@std/assert";
import { compositesOf } from "../../contract/sortable.ts";
import { indexEntryOf } from "../index/index_entry.ts";
import { MemoryIndex } from "../index/memory_index.ts";
import { filterOf, orderOf } from "./conditions.ts";
import { scanOf } from "./matches.ts";
import { findItems } from "./pages.ts";

const count = 10_000;
const orders = Array.from({ length: count }, (_, number) => ({
  key: `${count + number}`,
  fields: { customer: number % 400, at: Math.floor(number * 7919 % count / 3) },
})).map(({ key, fields }) => {
  const era = fields.at < 1500 ? "early" : "late";
  return { key, fields: { ...fields, era, tags: ["any", era], isEven: fields.customer % 2 === 0 } };
});

/** The keys of a page, and how many candidates the store's scans had. */
function listOrders(where, orderBy, limit, sortable = ["at"]) {
  const stored = new MemoryIndex();
  for (const { key, fields } of orders) stored.set(key, indexEntryOf({ sortable, fields }));
  let candidates = 0;
  const places = stored.places.bind(stored);
  stored.places = (scan, limit) => {
    candidates += places({ ...scan, conditions: [], from: "" }, count).length;
    return places(scan, limit);
  };
  const index = {
    scannedMax: 16_384,
    isComplete: true,
    present: new MemoryIndex(),
    reads: 0,
    readStored: (read) => read(stored),
    isRecent: () => false,
    composites: compositesOf({ sortable }),
    noteSlowList() {},
  };
  const query = { ...filterOf({ where }), index, order: orderOf(orderBy) };
  const { items } = findItems(scanOf(query, limit), { from: "", limit });
  return { keys: items.map(([, key]) => key), candidates };
}

const newest = (matches, limit) =>
  orders.filter(({ fields }) => matches(fields)).sort((a, b) => b.fields.at - a.fields.at)
    .slice(0, limit).map(({ key }) => key);

Deno.test("a long page that only bounds its order does not sort all entities", () => {
  for (const [where, end] of [[{}, Infinity], [{ at: { lt: 3000 } }, 3000]]) {
    const { keys, candidates } = listOrders(where, { at: "desc" }, 1000);
    assertEquals(keys, newest(({ at }) => at < end, 1000));
    assert(candidates < 3000, `${candidates} candidates`);
  }
});

Deno.test("a page keeps following its order while that finds matches quickly", () => {
  const customers = Array.from({ length: 50 }, (_, number) => 7 * number);
  const { keys, candidates } = listOrders({ customer: { in: customers } }, { at: "desc" }, 20);
  assertEquals(keys, newest(({ customer }) => customers.includes(customer), 20));
  assert(candidates < 500, `${candidates} candidates`);
});

Deno.test("a page reads all entities of a condition that has few", () => {
  const { keys, candidates } = listOrders({ at: { gte: 0 }, customer: 7 }, { at: "desc" }, 20);
  assertEquals([keys, candidates], [newest(({ customer }) => customer === 7, 20), 25]);
});

Deno.test("a page within a composite reads about twice its limit, wherever its entities are in the order", () => {
  const sortable = [["era", "at"], ["tags", "isEven", "at"]];
  const pages = [
    [{ era: "early" }, ({ at }) => at < 1500],
    [{ era: "early", at: { lt: 700 } }, ({ at }) => at < 700],
    [{ tags: "early", isEven: true }, ({ at, isEven }) => at < 1500 && isEven],
  ];
  for (const [where, matches] of pages) {
    const { keys, candidates } = listOrders(where, { at: "desc" }, 20, sortable);
    assertEquals(keys, newest(matches, 20));
    assert(candidates <= 42, `${candidates} candidates`);
    assert(listOrders(where, { at: "desc" }, 20).candidates > (where.at ? 20 : 1000));
  }
});
