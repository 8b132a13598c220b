import { assertEquals, assertMatch } from "@std/assert";
import { join } from "@std/path";
import { ROOT } from "./files.ts";
import { readTotals } from "./run_tests.ts";

async function task(...args: string[]) {
  const { code, stdout, stderr } = await new Deno.Command(Deno.execPath(), {
    args: ["task", "--quiet", ...args],
    cwd: join(ROOT, "tools"),
    env: { INIT_CWD: join(ROOT, "tools") },
  }).output();
  const decoder = new TextDecoder();
  return { code, text: decoder.decode(stdout) + decoder.decode(stderr) };
}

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

Deno.test("deno task test takes a path and --filter, and ends with its totals", async () => {
  const { code, text } = await task("test", "./tiers_test.ts", "--filter", "tierOf()");
  assertEquals(code, 0, text);
  assertMatch(
    text,
    /\nok +[\d.]+ s {2}tools: 1 passed, 0 failed\nok: 1 passed, 0 failed, in \d+ s\n$/,
  );
});

Deno.test("deno task test fails if no test ran, or a path has none", async () => {
  const filtered = await task("test", "tiers_test.ts", "--filter", "no such name");
  assertEquals(filtered.code, 1);
  assertMatch(filtered.text, /No test ran.*\nFAILED: 0 passed, 0 failed/);
  const missing = await task("test", "nowhere");
  assertEquals(missing.code, 2);
  assertMatch(missing.text, /^There are no tests at "tools\/nowhere", expected .*\n$/);
});

Deno.test("deno task nightly draws a seed, and names it", async () => {
  const { code, text } = await task("nightly", "tiers_test.ts", "--filter", "tierOf()");
  assertEquals(code, 0, text);
  assertMatch(text, /^Seed \d+\n/);
});
