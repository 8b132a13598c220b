// The examples of the previous release work with today's code, after the edits of ../breaks.ts. If
// one fails, a user's program may fail too: keep the old behaviour, or list the break there.

import { assert, assertEquals } from "@std/assert";
import { basename } from "@std/path";
import { hasCommit } from "../../e2e/shared/older.ts";
import { ovid, projectPath, Running, type Workspace } from "../../e2e/shared/support.ts";
import { allEdits, describeEdit, editsWithout, pathsChangedBy } from "../edits.ts";
import { isGrid, releasedExamples, unpackExamples } from "../examples.ts";
import { latestRelease } from "../releases.ts";

const ignore = !hasCommit(latestRelease);

/** The example that has a file. Each workflow and each chapter of the guide is one. */
const exampleOf = (path: string): string => /^((guide|workflows)\/)?[^/]*/.exec(path)?.[0] ?? path;

/** The commands that must succeed for the files of an example. The guide's other grids have bugs on purpose. */
function commandsFor(paths: readonly string[]): string[][] {
  const grids = paths.filter(isGrid);
  const right = grids.filter((path) => !/^(broken|exercise)\./.test(basename(path)));
  const tests = paths.filter((path) => path.endsWith("_test.ts"));
  return [
    ...grids.map((grid) => ["check", grid]),
    ...right.map((grid) => ["sim", grid, "1"]),
    ...tests.length > 0 ? [["test", ...tests]] : [],
  ];
}

/** The output of the first command that fails; undefined if none does. */
async function findFailure(
  examples: Workspace,
  paths: readonly string[],
): Promise<string | undefined> {
  for (const args of commandsFor(paths)) {
    const { code, stdout, stderr } = await ovid(args, { cwd: examples.path });
    if (code !== 0) return `ovid ${args.join(" ")}\n${stdout}${stderr}`;
  }
}

/** The compiler's errors, with today's entry points; undefined if it finds none. */
async function findTypeErrors(
  examples: Workspace,
  paths: readonly string[],
): Promise<string | undefined> {
  const sources = paths.filter((path) => path.endsWith(".ts"));
  if (sources.length === 0) return undefined;
  const line = ["check", "--quiet", "--config", projectPath("deno.json"), ...sources];
  await using compiler = new Running([], { cwd: examples.path, line });
  return (await compiler.end()).success ? undefined : compiler.stderr;
}

Deno.test(`the examples of ${latestRelease} compile`, { ignore }, async () => {
  const files = await releasedExamples();
  using examples = unpackExamples(files);
  assertEquals(await findTypeErrors(examples, Object.keys(files)), undefined);
});

Deno.test(
  `the examples of ${latestRelease} pass their checks, simulations and tests`,
  { ignore },
  async (t) => {
    const files = await releasedExamples();
    using examples = unpackExamples(files);
    for (const [name, paths] of Map.groupBy(Object.keys(files).sort(), exampleOf)) {
      if (commandsFor(paths).length === 0) continue;
      await t.step(name, async () => assertEquals(await findFailure(examples, paths), undefined));
    }
  },
);

// No command here reads a session. clients_test.ts follows those.
const editsOfCode = allEdits.filter(({ files }) =>
  files.startsWith("examples/") && !files.endsWith("/session.txt")
);

for (const edit of editsOfCode) {
  Deno.test(`each example that gets ${describeEdit(edit)} needs it`, { ignore }, async () => {
    const files = await releasedExamples();
    using examples = unpackExamples(files, editsWithout(edit));
    for (const name of new Set(pathsChangedBy(edit, "examples", files).map(exampleOf))) {
      const paths = Object.keys(files).filter((path) => exampleOf(path) === name);
      const failure = await findFailure(examples, paths) ?? await findTypeErrors(examples, paths);
      assert(failure !== undefined, `${name} works without the edit`);
    }
  });
}
