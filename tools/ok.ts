// The gate: runs every static check and the quick tests in parallel, and prints one line for each step. `--static`
// skips the tests. Simulation and property tests draw fewer cases if OVID_SHORT is set, as it is here.

import { join } from "@std/path";
import { readArguments } from "./arguments.ts";
import { config, projectFiles, ROOT } from "./files.ts";
import { writeModule } from "./run_tests.ts";

/** A step of the gate: a name, and the arguments for deno. */
export interface Step {
  readonly name: string;
  readonly args: readonly string[];
}

export interface Outcome {
  readonly success: boolean;
  readonly output: string;
}

// Matches Deno's lines for passed tests, which would hide the failures.
const PASSED = /^(.*running \d+ tests? from .*|.* \.\.\. .*ok.*\([\d.]+m?.?s\).*)\n/gm;

/** How {@linkcode runSteps} runs a step, how many at a time, and where it prints. */
export interface RunOptions {
  readonly stepsMax: number;
  readonly run: (step: Step) => Promise<Outcome>;
  readonly print: (line: string) => void;
}

const CHECKS: readonly Step[] = [
  { name: "lint", args: ["lint"] },
  { name: "fmt", args: ["fmt", "--check"] },
  { name: "layers", args: ["run", "-A", "tools/layers.ts"] },
  { name: "tidy", args: ["run", "-A", "tools/tidy.ts"] },
  // Everything that users can import has a comment, and refers to no type that they cannot import.
  { name: "api", args: ["doc", "--lint", ...Object.values(config.exports)] },
];

// Each group runs in one process, with its files as one module; the long ones come first. `check` checks the
// types. The other tests of tests/sim search through many seeds and take minutes, even with OVID_SHORT, so only
// `deno task test` runs them.
const TESTS: Readonly<Record<string, RegExp>> = {
  "client tests": /^client\//,
  "protocol tests":
    /^(agents|proofs|sim)\/|^tests\/sim\/(durability|at_most_once|(lease|paxos)_cases)_test/,
  "box tests": /^(box|transport)\//,
  "command tests": /^cli\//,
  "other unit tests": /^(?!(client|cli|box|transport|agents|proofs|sim|tests|report|bench)\/)/,
  "golden and property tests": /^tests\/(golden|property)\//,
  "smoke test": /^tests\/e2e\/smoke_test\.ts$/,
};

/** Whether the gate checks the types of a file. The tests in examples/ count as source, since users copy them. */
export function isTypeChecked(path: string): boolean {
  const isTest = path.startsWith("tests/") || /^(?!examples\/).*_(test|bench)\.ts$/.test(path);
  return !isTest && /\.(ts|md)$/.test(path);
}

/** Type-checks the source, and the code in its doc comments and in Markdown. */
async function checkStep(): Promise<Step> {
  const files = (await projectFiles(ROOT)).filter(isTypeChecked);
  return { name: "check", args: ["check", "--quiet", "--doc", ...files] };
}

/** @param folder The folder for the generated modules that import the tests. */
async function testSteps(folder: string): Promise<Step[]> {
  const tests = (await projectFiles(ROOT)).filter((path) => path.endsWith("_test.ts"));
  return await Promise.all(
    Object.entries(TESTS).map(async ([name, pattern]) => {
      const module = await writeModule(folder, name, tests.filter((test) => pattern.test(test)));
      return {
        name,
        args: ["test", "-A", "--no-check", "--config", join(ROOT, "deno.json"), module],
      };
    }),
  );
}

/**
 * Runs the steps in order, a few at a time. Prints each one as it ends, with its output if it failed.
 *
 * @returns the names of the steps that failed.
 */
export async function runSteps(steps: readonly Step[], options: RunOptions): Promise<string[]> {
  const { stepsMax, run, print } = options;
  const waiting = [...steps];
  const failed: string[] = [];
  async function work(): Promise<void> {
    for (let step = waiting.shift(); step !== undefined; step = waiting.shift()) {
      const start = performance.now();
      const { success, output } = await run(step);
      const seconds = ((performance.now() - start) / 1000).toFixed(1).padStart(6);
      print(`${success ? "ok    " : "FAILED"} ${seconds} s  ${step.name}`);
      if (success) continue;
      failed.push(step.name);
      print(output.replaceAll(PASSED, "").trimEnd().replaceAll(/^/gm, "    "));
    }
  }
  await Promise.all(Array.from({ length: stepsMax }, work));
  return failed;
}

async function runDeno(step: Step, signal: AbortSignal): Promise<Outcome> {
  const { success, stdout, stderr } = await new Deno.Command(Deno.execPath(), {
    args: [...step.args],
    cwd: ROOT,
    env: { OVID_SHORT: "1", ...(Deno.stdout.isTerminal() ? {} : { NO_COLOR: "1" }) },
    stdin: "null",
    signal,
  }).output();
  const decoder = new TextDecoder();
  return { success, output: decoder.decode(stdout) + decoder.decode(stderr) };
}

if (import.meta.main) {
  const isStatic = readArguments("[--static]").has("static");
  const start = performance.now();
  const stop = new AbortController();
  Deno.addSignalListener("SIGTERM", () => stop.abort());
  const folder = await Deno.makeTempDir({ prefix: "ovid-ok-" });
  const tests = isStatic ? [] : await testSteps(folder);
  const steps = [await checkStep(), ...tests, ...CHECKS];
  const failed = await runSteps(steps, {
    // More than there are processors, since tests of sockets and processes often wait.
    stepsMax: Math.min(8, navigator.hardwareConcurrency + 2),
    run: (step) => runDeno(step, stop.signal),
    print: console.log,
  }).finally(() => Deno.remove(folder, { recursive: true }));
  const seconds = Math.round((performance.now() - start) / 1000);
  const count = `${steps.length} steps in ${seconds} s`;
  console.log(failed.length === 0 ? `ok: ${count}` : `FAILED: ${failed.join(", ")}, of ${count}`);
  if (failed.length > 0) Deno.exitCode = 1;
}
