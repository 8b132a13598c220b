import { assertEquals } from "@std/assert";
import { verdictLines } from "./verdict_lines.ts";

Deno.test("verdictLines() has one line for the parts of a shard on a box", () => {
  const entities = [{ key: "a", problem: "is negative" }];
  const lines = verdictLines([
    { box: "b1", agent: "orders/order/1of2/c1", records: 1 },
    { box: "b1", agent: "orders/order/1of2/r1of3", records: 2 },
    { box: "b1", agent: "stock/c1", records: 0 },
    { box: "b1", agent: "stock/r1of3", fault: "1 entity fails verify", entities },
    { box: "b2", agent: "stock/r2of3", fault: "1 entity fails verify", entities },
    { box: "b3", fault: "its folder is missing" },
  ]);
  assertEquals(lines, [
    "b1: orders (shard 1 of 2) can read its data, 3 records",
    "b1: 1 entity fails verify",
    '  "a": is negative',
    "b2: 1 entity fails verify",
    "  as for stock on b1",
    "b3: its folder is missing",
  ]);
});

Deno.test("verdictLines() says how many entities or runs were checked", () => {
  const lines = verdictLines([
    { box: "b1", agent: "orders/c1", records: 1 },
    { box: "b1", agent: "orders/r1of3", records: 0, entityCount: 120 },
    { box: "b1", agent: "refunds", records: 9, runCount: 1 },
  ]);
  assertEquals(lines, [
    "b1: orders can read its data, 1 record and 120 entities",
    "b1: refunds can read its data, 9 records and 1 run",
  ]);
});
