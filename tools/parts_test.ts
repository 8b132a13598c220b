import { assertEquals, assertStringIncludes, assertThrows } from "@std/assert";
import { join } from "@std/path";
import { importsRig, projectFiles, ROOT } from "./files.ts";
import { formatBudget, partNamed, partOf, partOfVerySlow, PARTS } from "./parts.ts";
import { selectTests } from "./tiers.ts";

const read = (path) => Deno.readTextFileSync(join(ROOT, path));
const tests = selectTests("test:e2e", await projectFiles(ROOT), []);
const inCi = /--part (\S+)/.exec(read(".ci/run"))[1].split(",").map(partNamed);

Deno.test("partOf() goes by the path, and by the import of a browser", () => {
  const parts = {
    "tests/journeys/page_test.ts": "journeys",
    "tests/binary/npm_test.ts": "packages",
    "tests/binary/binary_test.ts": "builds",
    "tests/e2e/manual/team_chat_test.ts": "browser",
    "tests/e2e/manual/conduit_test.ts": "commands",
    "box/e2e/mod_test.ts": "boxes",
  };
  assertEquals(Object.keys(parts).map((test) => partOf(test).name), Object.values(parts));
  assertEquals(partOfVerySlow("tests/releases/dump_test.ts").name, "releases");
  assertEquals(partOfVerySlow("core/id_test.ts").name, "long");
});

Deno.test("each part has tests, and a row in CONTRIBUTING.md", () => {
  assertEquals(new Set(tests.map(partOf)), new Set(PARTS));
  for (const { name } of PARTS) assertStringIncludes(read("CONTRIBUTING.md"), `\n| \`${name}\` `);
});

Deno.test("each part runs in .ci/run or every night", () => {
  const nightly = Array.from(read(".github/workflows/nightly.yml").matchAll(/--part (\S+)/g))
    .flatMap(([, names]) => names.split(",").map(partNamed));
  assertEquals(new Set([...inCi, ...nightly]), new Set(PARTS));
});

Deno.test("no test of a part that .ci/run runs has a limit on real time", () => {
  const own = tests.filter((test) => inCi.includes(partOf(test)));
  assertEquals(own.filter((test) => importsRig(test, "real_time.ts")), []);
});

Deno.test("partNamed() lists the parts for an unknown name", () => {
  assertThrows(() => partNamed("box"), RangeError, 'the part "box", expected one of journeys, ');
});

Deno.test("formatBudget() says when a part is over its budget", () => {
  const part = { name: "a", paths: /^/, budgetMinutes: 2 };
  assertEquals(formatBudget(part, 120), "The part a took 2.0 of 2 minutes");
  assertEquals(
    formatBudget(part, 150),
    "The part a took 2.5 of 2 minutes, which is over its budget",
  );
});
