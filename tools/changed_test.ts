import { assertEquals } from "@std/assert";
import { AREAS, unaffectedTests } from "./changed.ts";
import { projectFiles, ROOT } from "./files.ts";
import { selectTests } from "./tiers.ts";

const tests = [
  "tests/e2e/boxes/box_test.ts",
  "tests/e2e/protocols/gobby_test.ts",
  "tests/binary/npm_test.ts",
  "tests/releases/e2e/data_test.ts",
];
const leftOut = (...changed: string[]) => [...unaffectedTests(tests, changed).keys()];

Deno.test("unaffectedTests() leaves out the areas without a change, and never the core", () => {
  assertEquals([...unaffectedTests(tests, ["README.md"]).values()].flat(), tests.slice(1));
  assertEquals(leftOut("agents/lease/proposer.ts"), ["the packages", "the old releases"]);
  assertEquals(leftOut("box/journal/files.ts", "tools/npm/pack.ts"), ["Gobby"]);
  assertEquals(leftOut("tests/e2e/protocols/gobby_test.ts"), ["the packages", "the old releases"]);
});

Deno.test("unaffectedTests() leaves nothing out after a change to a file that all share", () => {
  for (const path of ["deno.lock", "sim/mod.ts", "tests/e2e/shared/support.ts"]) {
    assertEquals(leftOut(path), [], path);
  }
  assertEquals(leftOut("tests/e2e/boxes/box_test.ts").length, 3);
});

Deno.test("each area has tests, and each of its paths exists", async () => {
  const files = await projectFiles(ROOT);
  const all = unaffectedTests(selectTests("test:e2e", files, []), []);
  assertEquals([...all.keys()], AREAS.map(({ name }) => name));
  const sources = AREAS.flatMap(({ sources }) => sources);
  assertEquals(sources.filter((start) => !files.some((file) => file.startsWith(start))), []);
});
