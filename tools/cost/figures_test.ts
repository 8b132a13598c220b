import { assertEquals } from "@std/assert";
import { figuresOf, findRegressions, readFigures } from "./figures.ts";
import { operations } from "./operations.ts";

Deno.test("findRegressions() allows a fall or a rise of 3 %, and names each count above that", () => {
  const recorded = { calls: 400, json: 1000, rows: 0 };
  assertEquals(findRegressions({ calls: 412, json: 500, rows: 0.01 }, recorded), []);
  assertEquals(findRegressions({ calls: 413, json: 500, rows: 1 }, recorded), [
    "calls rose from 400 to 413, by more than 3 %",
    "rows rose from 0 to 1, by more than 3 %",
  ]);
});

Deno.test("findRegressions() fails a count that is not recorded, or no longer measured", () => {
  assertEquals(findRegressions({ calls: 1 }, undefined), ["calls has no recorded figure"]);
  assertEquals(findRegressions(figuresOf({}), figuresOf({ rows: 4 })), [
    "rows fell from 4 to 0; check that the probe still counts it",
  ]);
});

Deno.test("figuresOf() rounds the counts that repeat, and drops the syncs", () => {
  assertEquals(
    figuresOf({ calls: 428.7, heap: 9000.2, json: 700, reads: 1.004, syncs: 0.03 }),
    { calls: 429, json: 700, reads: 1, rows: 0 },
  );
});

Deno.test("the recorded figures are those of the measured operations", () => {
  assertEquals(Object.keys(readFigures()), operations.map(({ name }) => name));
});
