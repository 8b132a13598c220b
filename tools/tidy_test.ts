import { assert, assertEquals } from "@std/assert";
import { dirname, join } from "@std/path";
import { commitOf, latestRelease, releases } from "../tests/releases/releases.ts";
import { checkFiles, findUntidy } from "./tidy.ts";

// Assembled here, so that this file itself passes the check.
const workFolder = ["", "work", "main"].join("/");
const registryHost = ["registry", "npmjs", "org"].join(".");

Deno.test("findUntidy() leaves a tidy file alone", () => {
  const text = 'const to = "a.ts"; // Not xxx.\nfetch("/home");\nregistry.get("kvs");\n=======\n';
  assertEquals(findUntidy("core/a.ts", text), []);
  assertEquals(findUntidy("docs/a.md", "npx --no -- ovid; npx -y --package=./a.tgz ovid\n"), []);
  assertEquals(findUntidy("docs/a.md", "See ../tmp/a, ~/work, $HOME/home/a and a/root/b.\n"), []);
});

Deno.test("findUntidy() finds each thing once, with its place", () => {
  const cases: readonly (readonly [path: string, line: string, found: string])[] = [
    ["core/a.ts", "// TODO: more", "TODO"],
    ["docs/a.md", "FIXME this", "FIXME"],
    ["core/a_test.ts", "// XXX", "XXX"],
    ["tests/golden/a.txt", "<<<<<<< ours", "<<<<<<< "],
    ["deno.json", ">>>>>>> theirs", ">>>>>>> "],
    ["box/a.ts", 'open("/tmp/a")', "/tmp/a"],
    ["README.md", "cd /home/me", "/home/me"],
    [".ci/run", `cd ${workFolder}`, workFolder],
    ["deno.lock", `at ${registryHost}/zod`, registryHost],
    ["core/a.ts", "// Nobody reads it.", "Nobody"],
    ["docs/a.md", "Run `npx ovid status`", "npx ovid"],
    ["cli/a.ts", "npx -y ovid@latest", "npx -y ovid"],
    ["docs/a.md", "npx --no ovid --help", "npx --no ovid"],
    ["docs/a.md", "bunx ovid", "bunx ovid"],
    ["docs/a.md", "The name is none.", "is none"],
    ["core/a.ts", "`${name} is 3, want a text`", ", want a "],
    [".ci/run", "npm --registry=https://my.registry/x", "https://my.registry/x"],
  ];
  for (const [path, line, found] of cases) {
    const [problem, ...more] = findUntidy(path, `fine\n${line}\n`);
    assertEquals(problem?.startsWith(`${path}:2: has "${found}": `), true, `${path}: ${problem}`);
    assertEquals(more, []);
  }
});

Deno.test("findUntidy() lets tests name paths of a machine", () => {
  assertEquals(findUntidy("box/a_test.ts", 'open("/tmp/a")'), []);
  assertEquals(findUntidy("tests/e2e/a.ts", 'open("/tmp/a")'), []);
});

const lines = (count: number) => "x\n".repeat(count);

Deno.test("findUntidy() limits the lines of the README, from both sides", () => {
  assertEquals(findUntidy("README.md", lines(140)), []);
  assertEquals(findUntidy("README.md", lines(141)), [
    "README.md: has 141 lines, expected at most 140",
  ]);
  assertEquals(findUntidy("docs/a.md", lines(1000)), []);
});

/** Checks a temporary project with these files. */
async function check(files: Record<string, string>) {
  const root = Deno.makeTempDirSync({ prefix: "ovid-tidy-" });
  try {
    for (const [path, text] of Object.entries(files)) {
      Deno.mkdirSync(dirname(join(root, path)), { recursive: true });
      Deno.writeTextFileSync(join(root, path), text);
    }
    return await checkFiles(root);
  } finally {
    Deno.removeSync(root, { recursive: true });
  }
}

Deno.test("checkFiles() only warns of a source file above 600 lines", async () => {
  assertEquals(
    await check({ "a.ts": `// A comment.\n${lines(600)}`, "b.ts": lines(601), "c.md": lines(601) }),
    {
      problems: [],
      warnings: ["b.ts: has 601 lines, more than 600: split it if it has more than one job"],
    },
  );
});

Deno.test("checkFiles() refuses any file above 1 MB, unless it is the output of a build", async () => {
  const full = "é".repeat(500_000);
  const refused = ["a.json", "tests/a.json.br", "tests/a.tgz"];
  const large = [...refused, "dist/ovid", "ovid-1.2.3.tgz"].map((
    path,
  ) => [path, `${full}x`]);
  const { problems } = await check({ "full.br": full, ...Object.fromEntries(large) });
  assertEquals(
    problems.map((problem) => problem.split(": ", 2)),
    refused.map((path) => [path, "has 1000001 bytes, expected at most 1000000"]),
  );
});

Deno.test("findUntidy() lets only three pages name a release before the previous one", () => {
  const old = releases.slice(0, releases.indexOf(latestRelease));
  assert(old.length > 0);
  for (const name of old.flatMap((release) => [release, commitOf(release)])) {
    const text = `As in ${name}.\n`;
    for (const path of ["README.md", "box/decisions.md", "docs/reference/limits.md"]) {
      assertEquals(findUntidy(path, text).length, 1, `${path}: ${name}`);
    }
    for (
      const path of ["CHANGELOG.md", "docs/reference/formats.md", "docs/reference/upgrading.md"]
    ) {
      assertEquals(findUntidy(path, text), []);
    }
    assertEquals(findUntidy("docs/a.md", `10.${name}, ${name}.7 and pg@${name}\n`), []);
  }
  assertEquals(findUntidy("docs/a.md", `As in ${latestRelease}.\n`), []);
});

Deno.test("findUntidy() keeps strict and recover out of the guide, examples and templates", () => {
  const paths = ["README.md", "docs/a.md", "examples/a/b.ts", "cli/project/assistant_guide.ts"];
  for (const line of ["  strict: true,", "`recover: false`", "With `recover`,", "\\`strict\\`"]) {
    for (const path of paths) assertEquals(findUntidy(path, line).length, 1, `${path}: ${line}`);
    assertEquals(findUntidy("docs/reference/services.md", line), []);
  }
  const others = '`--strict`, `strict-serializable`, "strict": true, z.strictObject, and recover';
  for (const path of paths) assertEquals(findUntidy(path, others), []);
});

Deno.test("checkFiles() refuses a second exported type of the same name, of any kind", async () => {
  const kinds = ["interface", "type", "class", "abstract class", "enum", "const enum"];
  for (const kind of kinds) {
    const { problems } = await check({
      "box/a.ts": "export interface Step {}\n",
      "core/b.ts": `// A comment.\nexport ${kind} Step<T>\n`,
    });
    assertEquals(
      problems.map((problem) => problem.split(": ", 2)),
      [["core/b.ts:2", 'exports the type "Step", as box/a.ts does']],
      kind,
    );
  }
});

Deno.test("checkFiles() lets tests, examples, private types and re-exports repeat a name", async () => {
  const step = "export interface Step {}\n";
  const { problems } = await check({
    "core/a.ts": step + step,
    "core/a_test.ts": step,
    "core/b.ts": "interface Step {}\nexport type Steps = Step[];\n",
    "core/c.ts": 'export type { Step } from "./a.ts";\n',
    "docs/a.md": step,
    "examples/a/a.ts": step,
    "tests/a.ts": step,
  });
  assertEquals(problems, []);
});

Deno.test("checkFiles() allows the two public types called Clock, and no third", async () => {
  const clock = "export class Clock {}\n";
  const files = { "sim/world/clock.ts": clock, "transport/clock.ts": clock };
  assertEquals((await check(files)).problems, []);
  assertEquals((await check({ ...files, "web/clock.ts": clock })).problems.length, 1);
});
