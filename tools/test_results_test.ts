import { assertEquals } from "@std/assert";
import { formatSlowest, readFileTimes, readStaleSeeds, readTotals } from "./test_results.ts";

Deno.test("readTotals() reads Deno's last totals, with steps, and names the skipped tests", () => {
  const output = [
    "ok | 99 passed | 0 failed (1s)",
    "a ... ignored (0ms)",
    "FAILED | 4 passed (2 steps) | 3 failed (1 step) | 1 ignored (294ms)",
  ].join("\n");
  assertEquals(readTotals({ success: false, output }), { passed: 4, failed: 3, skipped: ["a"] });
});

Deno.test("readTotals() counts a failure that no test had", () => {
  for (const output of ["error: Module not found", "ok | 0 passed | 0 failed (1s)"]) {
    assertEquals(readTotals({ success: false, output }), { passed: 0, failed: 1, skipped: [] });
  }
});

Deno.test("readFileTimes() adds up the tests of each file, without their steps", () => {
  const report = [["a", "x", 1], ["a &gt; step", "x", 1], ["b &gt; 0", "x", 0.5], ["c", "y", 2]]
    .map(([name, file, time]) =>
      `<testcase name="${name}" classname="./${file}.ts" time="${time}">`
    );
  const times = readFileTimes(report.join("\n"));
  assertEquals(times, [["x.ts", 1.5], ["y.ts", 2]]);
  assertEquals(formatSlowest(times, 1), ["          2.0 s  y.ts"]);
});

Deno.test("readStaleSeeds() names the canaries that needed a search", () => {
  const printing = (test: string, line: string) =>
    `${test} ...\n------- output -------\n${line}\n----- output end -----\n${test} ... ok (1s)\n`;
  const notice = "Seed 7 no longer catches this canary; record 6";
  assertEquals(readStaleSeeds(printing("a", "seed 2") + printing("b", notice)), [`b: ${notice}`]);
});
