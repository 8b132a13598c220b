// The gate: runs every static check, and then the tiers `test` and `test:sim`, or the tests at the given paths.
// `--static` skips the tests.

import { readArguments } from "./arguments.ts";
import { projectFiles, ROOT } from "./files.ts";
import { writeModules } from "./manual/blocks.ts";
import { testTier } from "./run_tests.ts";
import { type GateStep, runSteps, withStepRunner } from "./steps.ts";
import { GATE_TIERS } from "./tiers.ts";

/** The static checks other than the type check. */
export const CHECKS: readonly GateStep[] = [
  { name: "lint", args: ["lint"] },
  { name: "fmt", args: ["fmt", "--check"] },
  { name: "layers", args: ["run", "-A", "tools/layers.ts"] },
  { name: "tidy", args: ["run", "-A", "tools/tidy.ts"], showsOutput: true },
  { name: "api", args: ["run", "-A", "tools/api/main.ts"] },
];

/** Whether the gate checks the types of a file. The tests in examples/ count as source, since users copy them. */
export function isTypeChecked(path: string): boolean {
  const isTest = path.startsWith("tests/") || /^(?!examples\/).*_test\.ts$/.test(path);
  return !isTest && /\.(ts|md)$/.test(path);
}

/** Type-checks the source, and the code in its doc comments and in Markdown. */
async function checkStep(folder: string): Promise<GateStep> {
  const files = (await projectFiles(ROOT)).filter(isTypeChecked);
  return {
    name: "check",
    args: [
      "check",
      "--quiet",
      "--doc",
      "--config=deno.json",
      ...files,
      ...writeModules(files, folder),
    ],
  };
}

if (import.meta.main) {
  const call = readArguments("[--static] [PATH ...]");
  const start = performance.now();
  await withStepRunner(async (runner) => {
    const steps = [await checkStep(runner.folder), ...CHECKS];
    const failed = await runSteps(steps, {
      stepsMax: navigator.hardwareConcurrency,
      run: (step) => runner.run(step, {}),
      print: console.log,
    });
    const seconds = Math.round((performance.now() - start) / 1000);
    const count = `${steps.length} checks in ${seconds} s`;
    console.log(failed.length === 0 ? `ok: ${count}` : `FAILED: ${failed.join(", ")}, of ${count}`);
    if (failed.length > 0) Deno.exitCode = 1;
  });
  const runs = call.operands.length > 0
    ? [call.operands]
    : GATE_TIERS.map((tier) => ["--tier", tier]);
  for (const args of call.has("static") ? [] : runs) {
    if (Deno.exitCode === 0) await testTier(args);
  }
}
