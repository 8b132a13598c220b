// Runs all tests, or only those below the given paths. Deno would load each file by itself, with all that it imports,
// which takes longer than most unit tests: so the unit tests of a folder run as one module.

import { join, toFileUrl } from "@std/path";
import { UsageError } from "../cli/shell/command.ts";
import { readArguments } from "./arguments.ts";
import { projectFiles, ROOT, runDeno } from "./files.ts";

/** Starts sixteen boxes at once, which need the machine to themselves. */
const ALONE = "tests/e2e/conformance_test.ts";

/** How many modules run at a time: one more than CI has processors, since tests of processes mostly wait. */
const JOBS = 3;

/**
 * Writes a module that runs several files of tests, and returns its path.
 *
 * @param tests Paths below the project's folder.
 */
export async function writeModule(
  folder: string,
  name: string,
  tests: readonly string[],
): Promise<string> {
  const module = join(folder, `${name.replaceAll(/\W/g, "_")}_test.ts`);
  const imports = tests.map((test) => `import ${JSON.stringify(toFileUrl(join(ROOT, test)))};\n`);
  await Deno.writeTextFile(module, imports.join(""));
  return module;
}

/** The files of each module, by its name. The long ones come first, so that no processor idles at the end. */
function modulesOf(tests: readonly string[]): Map<string, string[]> {
  const [long = [], units = []] = [true, false].map((isLong) =>
    tests.filter((test) => test.startsWith("tests/") === isLong)
  );
  return new Map([
    ...Map.groupBy(long, (test) => test.slice(0, -"_test.ts".length)),
    ...Map.groupBy(units, (test) => test.split("/", 1)[0] ?? ""),
  ]);
}

/** Runs `deno test` below a heading, by which .ci/run tells the totals of the parts. */
async function runPart(name: string, args: readonly string[], env = {}): Promise<boolean> {
  console.log(`Part: ${name}`);
  const { success } = await new Deno.Command(Deno.execPath(), {
    args: ["test", "--allow-all", "--no-check", "--config", join(ROOT, "deno.json"), ...args],
    cwd: ROOT,
    env: { DENO_JOBS: `${JOBS}`, ...env },
  }).spawn().status;
  return success;
}

if (import.meta.main) {
  const { operands } = readArguments("[PATH ...]");
  const isWanted = (path: string) =>
    path.endsWith("_test.ts") &&
    (operands.length === 0 || operands.some((operand) => path.startsWith(operand)));
  const tests = (await projectFiles(ROOT)).filter(isWanted);
  if (tests.length === 0) throw new UsageError(`There are no tests below ${operands.join(", ")}`);
  const folder = await Deno.makeTempDir({ prefix: "ovid-tests-" });
  const passed: boolean[] = [];
  try {
    const program = await runDeno(["run", "-A", "tests/e2e/program.ts", join(folder, "program")]);
    const env = { OVID_PROGRAM: program.trim() };
    const modules = modulesOf(tests.filter((test) => test !== ALONE));
    const paths = Array.from(modules, ([name, files]) => writeModule(folder, name, files));
    // Without paths, Deno would run all tests.
    if (modules.size > 0) {
      passed.push(await runPart("tests", ["--parallel", ...await Promise.all(paths)], env));
    }
    if (tests.includes(ALONE)) passed.push(await runPart("tests that run alone", [ALONE], env));
    if (operands.length === 0) {
      const examples = ["--doc", "--parallel", "--ignore=dist,**/*_test.ts"];
      passed.push(await runPart("examples in comments and pages", examples));
    }
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
  if (passed.includes(false)) Deno.exitCode = 1;
}
