import { assertEquals, assertMatch } from "@std/assert";
import { join } from "@std/path";
import { Workspace } from "../../tests/e2e/shared/support.ts";
import { ROOT } from "../files.ts";

const task = (...args: string[]) => taskWith({}, args);

async function taskWith(env: Record<string, string>, args: string[]) {
  const { code, stdout, stderr } = await new Deno.Command(Deno.execPath(), {
    args: ["task", "--quiet", ...args],
    cwd: join(ROOT, "tools"),
    env: { INIT_CWD: join(ROOT, "tools"), ...env },
  }).output();
  const decoder = new TextDecoder();
  return { code, text: decoder.decode(stdout) + decoder.decode(stderr) };
}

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

Deno.test("deno task test lists its slowest files, also beside busy processes", async () => {
  const { code, text } = await task("test", "tiers_test.ts", "files_test.ts", "--busy", "1");
  assertEquals(code, 0, text);
  assertMatch(text, /beside 1 busy/);
  assertMatch(text, /\nSlowest:\n( +[\d.]+ s {2}tools\/(tiers|files)_test\.ts\n){2}ok: /);
});

Deno.test("in CI a skipped test fails the run, unless --may-skip names it", async () => {
  using path = new Workspace();
  const env = { PATH: path.path };
  const args = ["test", "../cli/export/e2e/programs_test.ts", "--filter", "systemdUnit"];
  const [own, ci, allowed] = [
    await taskWith({ ...env, CI: "" }, args),
    await taskWith({ ...env, CI: "true" }, args),
    await taskWith({ ...env, CI: "true" }, [...args, "--may-skip", "Go,systemd-analyze"]),
  ];
  assertEquals([own.code, ci.code, allowed.code], [0, 1, 0], ci.text);
  assertMatch(
    ci.text,
    /\nFAILED, as CI skips no test: systemdUnit.*\n.*\nFAILED: 0 passed, 1 failed,/,
  );
  assertMatch(allowed.text, /\nok: 0 passed, 0 failed, 1 skipped,/);
});

Deno.test("deno task test:e2e --part runs only the files of those parts", async () => {
  const { code, text } = await task("test:e2e", "--part", "exports,long", "../tests/master");
  assertEquals(code, 1);
  assertMatch(text, /^Running 0 files/);
  const [unknown, other] = [
    await task("test:e2e", "--part", "box"),
    await task("test", "--part", "long"),
  ];
  assertEquals([unknown.code, other.code], [2, 2]);
  assertMatch(unknown.text, /^Cannot run the part "box", expected one of journeys, /);
  assertMatch(other.text, /^Only test:e2e has parts/);
});
