import { assertEquals, assertThrows } from "@std/assert";
import { join } from "@std/path";
import { importsRig, projectFiles, ROOT } from "./files.ts";
import { GATE_TIERS, groupTests, selectTests, tierOf, TIERS } from "./tiers.ts";

const tiers = {
  "core/id_test.ts": "test",
  "master/script_test.ts": "test",
  "tests/sim/seeds_test.ts": "test:sim",
  "tests/a_new_folder/a_test.ts": "test",
  "tests/a_new_folder/e2e/a_test.ts": "test:e2e",
  "tests/e2e/boxes/box_test.ts": "test:e2e",
  "tests/binary/binary_test.ts": "test:e2e",
  "tests/long/types_test.ts": "test:e2e",
  "tests/nightly/search_test.ts": "test:nightly",
  "box/nightly/a_test.ts": "test:nightly",
  "tests/master/master_test.ts": "test:e2e",
  "tests/journeys/kill_test.ts": "test:e2e",
};
const tests = Object.keys(tiers);

Deno.test("tierOf() goes by the folder, and puts a new folder into the first tier", () => {
  assertEquals(tests.map(tierOf), Object.values(tiers));
});

Deno.test("selectTests() gives each test of the project to exactly one tier", async () => {
  const files = await projectFiles(ROOT);
  const selected = TIERS.flatMap((tier) => selectTests(tier, files, []));
  assertEquals(selected.sort(), files.filter((file) => file.endsWith("_test.ts")));
});

Deno.test("no test of the gate has a limit on real time", async () => {
  const files = await projectFiles(ROOT);
  const tests = GATE_TIERS.flatMap((tier) => selectTests(tier, files, []));
  assertEquals(tests.filter((test) => importsRig(test, "real_time.ts")), []);
});

Deno.test("no file has a name that Deno takes for a test, but the tiers do not", async () => {
  const named = (await projectFiles(ROOT)).filter((file) => /[._]test\.m?[jt]sx?$/.test(file));
  assertEquals(named.filter((file) => !file.endsWith("_test.ts")), []);
});

Deno.test("selectTests() keeps to its tier below a path, unless the path has only other tests", () => {
  const select = (...paths: string[]) => selectTests("test", tests, paths);
  assertEquals(select("tests/a_new_folder"), ["tests/a_new_folder/a_test.ts"]);
  assertEquals(select("tests/e2e"), ["tests/e2e/boxes/box_test.ts"]);
  assertEquals(select("core", "core/id_test.ts"), ["core/id_test.ts"]);
  assertEquals(select(""), select());
  assertThrows(() => select("core", "cor"), RangeError, 'There are no tests at "cor"');
});

Deno.test("groupTests() joins the folders of the first tier only, and starts with the longest", () => {
  const units = ["cli/a_test.ts", "cli/box/b_test.ts"];
  const releases = ["tests/releases/a_test.ts", "tests/releases/b_test.ts"];
  const others = ["cli/e2e/a_test.ts", "tests/a_test.ts", "tests/long/a_test.ts"];
  assertEquals(groupTests([...units, ...others, ...releases]), [
    ["tests/releases", releases],
    ["cli", units],
    ...others.map((test) => [test, [test]]),
  ]);
});

Deno.test("groupTests() deals the simulations out to two processes", () => {
  const [a, b, c] = ["a", "b", "c"].map((name) => `tests/sim/${name}_test.ts`);
  assertEquals(groupTests([a, b, c]), [["tests/sim, part 1", [a, c]], ["tests/sim, part 2", [b]]]);
});

Deno.test("only files of tests import slow.ts, since the runner looks for it nowhere else", async () => {
  const others = (await projectFiles(ROOT)).filter((file) => /(?<!_test)\.ts$/.test(file));
  const importing = others.filter((file) =>
    /^import \{ (slow|verySlow)\b/m.test(Deno.readTextFileSync(join(ROOT, file)))
  );
  assertEquals(importing, []);
});
