// Runs a tier of tests: `deno task test`, `deno task test:e2e` and `deno task nightly`. It prints a line for each folder
// of unit tests and for each other file, what failed or was skipped, and then the totals, which .ci/run reads.

import { randomInt } from "node:crypto";
import { join, relative, resolve } from "@std/path";
import { type Call, UsageError } from "../cli/shell/command.ts";
import { readArguments } from "./arguments.ts";
import { projectFiles, ROOT, runDeno } from "./files.ts";
import {
  DENO_TEST,
  type Outcome,
  runSteps,
  type Step,
  type StepRunner,
  withStepRunner,
} from "./steps.ts";
import { selectTests, type Tier, TIERS } from "./tiers.ts";

const SYNOPSIS = "[--tier NAME] [--filter TEXT] [--seed N] [--jobs N] [--verbose] [PATH ...]";

/** Tests that need the machine to themselves: their servers must keep up with the original master's pauses. */
const ALONE = ["tests/e2e/conformance_test.ts", "tests/master/pace_test.ts"];

/** The longest step of `deno task test`. It begins first, so that no processor idles at the end. */
const LONGEST = "tests/sim/seeds_test.ts";

/** How many steps run at a time: one more than CI has processors, since tests of processes mostly wait. */
const JOBS = 3;

/** fast-check takes a signed 32-bit number. */
const SEED_MAX = 2 ** 31 - 1;

interface Totals {
  passed: number;
  failed: number;
  /** The names of the skipped tests. */
  readonly skipped: string[];
}

interface Options {
  readonly tier: Tier;
  readonly tests: readonly string[];
  /** Whether the examples in comments and pages run, too. */
  readonly withExamples: boolean;
  /** Further flags for `deno test`. */
  readonly flags: readonly string[];
  readonly seed: number | undefined;
  readonly jobs: number;
  /** Whether to print every test, with its time. */
  readonly isVerbose: boolean;
}

/** The totals in the output of `deno test`. An error that belongs to no test counts as one failure. */
export function readTotals({ success, output }: Outcome): Totals {
  const lines = output.matchAll(/^(?:ok|FAILED) \| (\d+) passed[^|\n]*\| (\d+) failed/gm);
  // An earlier line of this kind was printed by a test.
  const [, passed = "0", failed = "0"] = [...lines].at(-1) ?? [];
  const skipped = Array.from(
    output.matchAll(/^ *(.*) \.\.\. ignored \(/gm),
    ([, name = ""]) => name,
  );
  return { passed: Number(passed), failed: Math.max(Number(failed), success ? 0 : 1), skipped };
}

function formatTotals({ passed, failed, skipped }: Totals): string {
  return `${passed} passed, ${failed} failed${
    skipped.length > 0 ? `, ${skipped.length} skipped` : ""
  }`;
}

/** The files of each step, by its name: a folder of unit tests, or one file of tests/. */
function groupTests(tests: readonly string[]): [name: string, files: string[]][] {
  const nameOf = (test: string) => test.startsWith("tests/") ? test : test.split("/", 1)[0] ?? "";
  const longestFirst = tests.toSorted((a, b) => Number(b === LONGEST) - Number(a === LONGEST));
  return [...Map.groupBy(longestFirst, nameOf)];
}

/** Whether a file needs a quiet machine. At night that includes those with limits on real time. */
function runsAlone(test: string, tier: Tier): boolean {
  return ALONE.includes(test) ||
    tier === "nightly" && Deno.readTextFileSync(join(ROOT, test)).includes('/real_time.ts";');
}

async function runTests(runner: StepRunner, options: Options): Promise<Totals> {
  const { tier, tests, flags, seed } = options;
  const env: Record<string, string> = {};
  if (seed !== undefined) env.OVID_SEED = `${seed}`;
  if (tier === "nightly") env.OVID_TIMED = "1";
  // Bundling pays off for tests that start the program; a few unit tests should not wait for it.
  if (tests.some((test) => test.startsWith("tests/"))) {
    const program = join(runner.folder, "program");
    env.OVID_PROGRAM = (await runDeno(["run", "-A", "tests/e2e/program.ts", program])).trim();
  }
  const totals: Totals = { passed: 0, failed: 0, skipped: [] };
  async function run(step: Step): Promise<Outcome> {
    const outcome = await runner.run(step, env);
    if (options.isVerbose && outcome.success) console.log(outcome.output.trimEnd());
    const own = readTotals(outcome);
    totals.passed += own.passed;
    totals.failed += own.failed;
    totals.skipped.push(...own.skipped);
    return { ...outcome, summary: formatTotals(own) };
  }
  const stepsOf = (files: readonly string[] = []) =>
    groupTests(files).map(([name, group]) => runner.testStep(name, group, flags));
  const byCompany = Map.groupBy(tests, (test) => runsAlone(test, tier));
  const [together, alone] = [stepsOf(byCompany.get(false)), stepsOf(byCompany.get(true))];
  if (options.withExamples) {
    const args = [...DENO_TEST, "--doc", "--ignore=dist,**/*_test.ts"];
    together.push({ name: "examples in comments and pages", args });
  }
  console.log(`Running ${tests.length} files of tests in ${together.length + alone.length} steps`);
  // Tests that compute for long run one after another, beside the others, which mostly wait. Jobs that have no other
  // tests left help with them.
  const lanes = Map.groupBy(together, ({ name }) => name.startsWith("tests/long/"));
  const long = (lanes.get(true) ?? []).values();
  function* othersFirst(): Generator<Step> {
    yield* lanes.get(false) ?? [];
    yield* long;
  }
  await Promise.all([
    runSteps(long, { stepsMax: 1, run, print: console.log }),
    runSteps(othersFirst(), { stepsMax: options.jobs, run, print: console.log }),
  ]);
  await runSteps(alone, { stepsMax: 1, run, print: console.log });
  return totals;
}

/** @throws {UsageError | RangeError} if the arguments are wrong. */
async function readOptions(call: Call): Promise<Options> {
  const name = call.value("tier") ?? "test";
  const tier = TIERS.find((each) => each === name);
  if (tier === undefined) {
    throw new UsageError(`Cannot run the tier "${name}", expected one of ${TIERS.join(", ")}`);
  }
  // A task runs in the project's folder, wherever it was typed.
  const typedIn = Deno.env.get("INIT_CWD") ?? Deno.cwd();
  const paths = call.operands.map((path) => relative(ROOT, resolve(typedIn, path)));
  const filter = call.value("filter");
  return {
    tier,
    tests: selectTests(tier, await projectFiles(ROOT), paths),
    withExamples: tier !== "test:e2e" && paths.length === 0 && filter === undefined,
    flags: filter === undefined ? [] : [`--filter=${filter}`],
    seed: call.integer("seed", 0, SEED_MAX) ??
      (tier === "nightly" ? randomInt(SEED_MAX) : undefined),
    jobs: call.integer("jobs", 1, 16) ?? JOBS,
    isVerbose: call.has("verbose"),
  };
}

async function main(options: Options): Promise<void> {
  const start = performance.now();
  const { tier, seed } = options;
  if (seed !== undefined) console.log(`Seed ${seed}`);
  await withStepRunner(async (runner) => {
    const totals = await runTests(runner, options);
    for (const name of totals.skipped) console.log(`skipped: ${name}`);
    const isEmpty = totals.passed + totals.failed + totals.skipped.length === 0;
    if (isEmpty) console.log("No test ran: --filter takes a part of a test's name, or /a pattern/");
    if (totals.failed > 0 && seed !== undefined) {
      console.log(`Again with: deno task ${tier} --seed ${seed} PATH`);
    }
    const success = totals.failed === 0 && !isEmpty;
    const seconds = Math.round((performance.now() - start) / 1000);
    console.log(`${success ? "ok" : "FAILED"}: ${formatTotals(totals)}, in ${seconds} s`);
    if (!success) Deno.exitCode = 1;
  });
}

if (import.meta.main) {
  let options: Options | undefined;
  try {
    options = await readOptions(readArguments(SYNOPSIS));
  } catch (error) {
    if (!(error instanceof UsageError || error instanceof RangeError)) throw error;
    console.error(error.message);
    Deno.exitCode = 2;
  }
  if (options !== undefined) await main(options);
}
