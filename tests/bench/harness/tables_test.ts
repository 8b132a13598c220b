import { assertEquals } from "@std/assert";
import { formatRow, formatTables } from "./tables.ts";

Deno.test("formatTables() shows medians, and takes each ratio within a round", () => {
  const roundsOf = (...rates) => rates.map((rate) => ({ read: { rate } }));
  const table = formatTables([{ name: "read" }], [
    { name: "ovid", rivals: ["pg", "absent"], rounds: roundsOf(1234, 4000, 100) },
    { name: "pg", rivals: [], rounds: roundsOf(617, 1000, 400) },
  ]);
  assertEquals(table.split("\n"), [
    "| row  | contender | rate          |",
    "| ---- | --------- | ------------- |",
    "| read | ovid      | 1,230         |",
    "| read | pg        | 617           |",
    "| read | ovid : pg | 2 (0.25 to 4) |",
  ]);
});

Deno.test("formatTables() gives other columns a table of their own, and shows no figure for a failed row", () => {
  const table = formatTables([{ name: "read" }, { name: "crash" }, { name: "late" }], [
    { name: "ovid", rivals: ["pg"], rounds: [{ read: { rate: 6 }, crash: { ms: 9 } }] },
    { name: "pg", rivals: [], rounds: [{ read: { rate: 3 } }] },
  ]);
  assertEquals(table.split("\n").slice(4), [
    "| read | ovid : pg | 2    |",
    "",
    "| row   | contender | ms |",
    "| ----- | --------- | -- |",
    "| crash | ovid      | 9  |",
    "| crash | pg        |    |",
    "| crash | ovid : pg |    |",
  ]);
});

Deno.test("formatRow() shows a ratio only where a rival has the same figure", () => {
  const turn = { read: { rate: 1234, MB: 7, elections: undefined } };
  const line = formatRow({ name: "read" }, turn, { pg: { read: { rate: 617 } }, later: {} });
  assertEquals(line, "rate: 1,230 (2 times pg); MB: 7");
});
