// The gate: runs every static check and the quick tests in parallel, and prints one line for each step. `--static`
// skips the tests. Simulation and property tests draw fewer cases if OVID_SHORT is set, as it is here.

import { readArguments } from "./arguments.ts";
import { config, projectFiles, ROOT } from "./files.ts";
import { runSteps, type Step, type StepRunner, withStepRunner } from "./steps.ts";

const CHECKS: readonly Step[] = [
  { name: "lint", args: ["lint"] },
  { name: "fmt", args: ["fmt", "--check"] },
  { name: "layers", args: ["run", "-A", "tools/layers.ts"] },
  { name: "tidy", args: ["run", "-A", "tools/tidy.ts"] },
  // Everything that users can import has a comment, and refers to no type that they cannot import.
  { name: "api", args: ["doc", "--lint", ...Object.values(config.exports)] },
];

// Each group runs in one process; the long ones come first. The other tests of tests/sim and tests/long search through
// many seeds, which is slow even with OVID_SHORT.
const TESTS: Readonly<Record<string, RegExp>> = {
  "client tests": /^client\//,
  "protocol tests":
    /^(agents|sim(?!\/viewer))\/|^tests\/sim\/(durability|at_most_once)_test|^tests\/long\/(lease|paxos)_cases/,
  "box tests": /^(box|transport)\//,
  "command tests": /^cli\//,
  "other unit tests": /^(?!(client|cli|box|transport|agents|sim|tests|master\/bench)\/)/,
  "golden and property tests":
    /^tests\/(golden|property)\/|^tests\/releases\/(data_machines|api_test)|^tests\/long\/(linearizable|gobby_machine|long_history)/,
  "tests of types and imports": /^tests\/(types|box_imports)_test\.ts$/,
  "smoke test": /^tests\/smoke\/box_test\.ts$/,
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

async function testSteps(runner: StepRunner): Promise<Step[]> {
  const tests = (await projectFiles(ROOT)).filter((path) => path.endsWith("_test.ts"));
  return Object.entries(TESTS).map(([name, pattern]) =>
    runner.testStep(name, tests.filter((test) => pattern.test(test)))
  );
}

if (import.meta.main) {
  const isStatic = readArguments("[--static]").has("static");
  const start = performance.now();
  await withStepRunner(async (runner) => {
    const steps = [await checkStep(), ...isStatic ? [] : await testSteps(runner), ...CHECKS];
    const failed = await runSteps(steps, {
      // More than there are processors, since tests of sockets and processes often wait.
      stepsMax: Math.min(8, navigator.hardwareConcurrency + 2),
      run: (step) => runner.run(step, { OVID_SHORT: "1" }),
      print: console.log,
    });
    const seconds = Math.round((performance.now() - start) / 1000);
    const count = `${steps.length} steps in ${seconds} s`;
    console.log(failed.length === 0 ? `ok: ${count}` : `FAILED: ${failed.join(", ")}, of ${count}`);
    if (failed.length > 0) Deno.exitCode = 1;
  });
}
