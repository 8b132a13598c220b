import { assertEquals, assertRejects, assertThrows } from "@std/assert";
import { contentsOf, Orders, type Shop } from "../peers/program/orders.ts";
import { parseRows } from "./rows.ts";
import { formatTables } from "./tables.ts";

Deno.test("parseRows() expands names, and refuses what it would ignore", () => {
  assertEquals(parseRows("latency crash", 5), [
    { rate: 1000, work: "mixed", seconds: 5, syncMs: 0 },
    { rate: 1000, work: "mixed", seconds: 5, syncMs: 2 },
    "crash",
  ]);
  for (const row of ["", "s=1", "rate=1,calls=1", "rate=x", "calls=0.5", "rate=1,work=x", "x=1"]) {
    assertThrows(() => parseRows(row), Error, `the row "${row}"`);
  }
});

Deno.test("formatTables() divides Ovid's figures by PostgreSQL's with as many copies", () => {
  const table = formatTables(["crash"], [
    { product: "PostgreSQL", copies: 1, figures: [{ MB: 400 }] },
    { product: "Ovid", copies: 3, figures: [{ MB: 1234 }] },
    { product: "Ovid", copies: 1, figures: [{ MB: 100 }] },
  ]);
  assertEquals(table.split("\n"), [
    "| a start after a crash | copies | MB    |",
    "| --------------------- | ------ | ----- |",
    "| PostgreSQL            | 1      | 400   |",
    "| Ovid                  | 1      | 100   |",
    "| Ovid : PostgreSQL     | 1      | 0.25  |",
    "| Ovid                  | 3      | 1,230 |",
  ]);
});

Deno.test("the check of answers catches a shop that loses an acknowledged update", async () => {
  const forgetful = {
    create: () => Promise.resolve(1),
    update: () => Promise.resolve(2),
    read: () => Promise.resolve({ ...contentsOf(0), status: "", note: "", revision: 1 }),
  } as Partial<Shop> as Shop;
  const orders = new Orders(forgetful, 1);
  await orders.create(0);
  await orders.read();
  await orders.update();
  await assertRejects(() => orders.read(), Error, "Wrong revision");
});
