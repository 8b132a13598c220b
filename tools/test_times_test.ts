import { assertEquals, assertThrows } from "@std/assert";
import { join } from "@std/path";
import { readTimes, recordTimes, slowestFirst } from "./test_times.ts";

Deno.test("recordTimes() keeps the last 20 runs of each file, also of one that has not run again", () => {
  const folder = Deno.makeTempDirSync();
  try {
    const path = join(folder, "times.json");
    assertEquals(readTimes(path), {});
    recordTimes(path, [["a", 1.234]]);
    for (let run = 1; run <= 21; run++) recordTimes(path, [["b", run]]);
    const b = Array.from({ length: 20 }, (_, index) => 21 - index);
    assertEquals(readTimes(path), { a: [1.23], b });
    Deno.writeTextFileSync(path, "{");
    assertThrows(() => readTimes(path), Error, "delete the file");
  } finally {
    Deno.removeSync(folder, { recursive: true });
  }
});

Deno.test("slowestFirst() adds up the latest times of a step, and begins with steps that have no time", () => {
  const times = { a: [1, 99], b: [3], c: [2], d: [2] };
  const steps = ["a", "y", "b", "cdz", "x"].map((files) => ({ timed: [...files] }));
  const order = slowestFirst(steps, times).map(({ timed }) => timed.join(""));
  assertEquals(order, ["y", "x", "cdz", "b", "a"]);
});
