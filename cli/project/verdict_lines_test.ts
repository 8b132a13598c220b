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
