import { assertEquals } from "@std/assert";
import { sizeCaches } from "./storage.ts";

/** The megabytes of each cache, on a box that has a store for each entry. */
function sizesOf(...entries) {
  const stored = new Map(entries.map(({ id, hasEntities = true }) => [{ hasEntities }, id]));
  sizeCaches(stored, { agents: new Map(entries.map((entry) => [entry.id, entry])) });
  return Array.from(stored.keys(), ({ cacheMb }) => cacheMb);
}

const agent = (id, more = {}) => ({ id, type: "order", ...more });
const shards = (length, into = length) =>
  Array.from({ length }, (_, at) => ({ id: `a/key/${at + 1}of${into}/r1of3`, type: "order#vr" }));

Deno.test("sizeCaches() divides the default among the agents that have entities and no cacheMb", () => {
  assertEquals(sizesOf(agent("a"), agent("b"), agent("c", { cacheMb: 500 })), [40, 40, 500]);
  assertEquals(sizesOf(agent("a"), agent("b", { hasEntities: false }))[0], 80);
  assertEquals(sizesOf(agent("a"), agent("b"), agent("c")), [32, 32, 32]);
});

Deno.test("sizeCaches() gives the shards of a box one default together", () => {
  assertEquals(sizesOf(...shards(16)), Array(16).fill(5));
  assertEquals(sizesOf(...shards(2, 16)), [40, 40]);
  assertEquals(sizesOf(...shards(2), ...shards(4)), [20, 20, 10, 10, 10, 10]);
});
