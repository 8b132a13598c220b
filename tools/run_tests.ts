// Runs a tier of tests, or with `--nightly` all of them. It prints a line for each folder of `test` and for each
// other file, what failed or was skipped, the slowest files, and then the totals, which .ci/run reads.

import { randomInt } from "node:crypto";
import { join, relative, resolve } from "@std/path";
import { type ParsedArguments, UsageError } from "../cli/shell/command.ts";
import { readArguments } from "./arguments.ts";
import { startBusyProcesses } from "./busy.ts";
import { changedPaths, unaffectedTests } from "./changed.ts";
import { importsRig, projectFiles, ROOT, runDeno } from "./files.ts";
import { formatBudget, type Part, partNamed, partOf, partOfVerySlow, PARTS } from "./parts.ts";
import {
  DENO_TEST,
  type GateStep,
  type GateStepResult,
  runSteps,
  type StepRunner,
  withStepRunner,
} from "./steps.ts";
import {
  addTotals,
  type FileTime,
  formatSlowest,
  formatTotals,
  readFileTimes,
  readStaleSeeds,
  readTotals,
  type Totals,
} from "./test_results.ts";
import { readTimes, recordTimes, slowestFirst } from "./test_times.ts";
import {
  DEFERRALS,
  GATE_TIERS,
  groupTests,
  selectTests,
  type Tier,
  tierOf,
  TIERS,
} from "./tiers.ts";

const SYNOPSIS = "[--tier NAME] [--part NAMES] [--nightly] [--filter TEXT] [--seed N] " +
  "[--jobs N] [--busy N] [--changed COMMIT] [--may-skip TEXT] [--verbose] [PATH ...]";

/** Tests that need the machine to themselves. */
const ALONE = [
  // Their servers must keep up with the original master's pauses.
  "tests/e2e/course/conformance_test.ts",
  "tests/master/pace_test.ts",
  // GoOvid's controller sends `req` once, so it is lost if the client is starved for a second.
  "tests/e2e/course/paxos_chatroom_test.ts",
  // Its boxes collect all garbage every 75 ms, which leaves them no time on a busy machine.
  "tests/nightly/soak_test.ts",
  // Its emulator needs a whole processor.
  "tests/guest/nightly/guest_test.ts",
  // Its control plane and its boxes keep two processors busy.
  "tests/kubernetes/nightly/kubernetes_test.ts",
  // It runs a whole tier, and the README's example on its fixed ports.
  "tests/laptop/nightly/laptop_test.ts",
];

/** Tests that compute for long. */
const COMPUTING = /(^|\/)(long|nightly)\//;

/** Has a file of times for each task, since the task decides how far a search goes. */
const TIMES_FOLDER = join(ROOT, ".test_times");

/** How many of the slowest files are listed. */
const SLOWEST = 10;

/** The part that runs the examples in comments and pages. */
const EXAMPLES_PART = partNamed("commands");

/** fast-check takes a signed 32-bit number. */
const SEED_MAX = 2 ** 31 - 1;

interface DeferredTests {
  readonly files: readonly string[];
  /** Ends the name of each of these tests. */
  readonly mark: string;
}

interface Options {
  /** The task that repeats this run. */
  readonly task: Tier | "nightly";
  readonly tests: readonly string[];
  /** The parts of `test:e2e` that run whole. */
  readonly parts: readonly Part[];
  /** Whether the examples in comments and pages run, too. */
  readonly withExamples: boolean;
  /** Whether slow tests are left to later tiers. */
  readonly isQuick: boolean;
  /** The slow tests that this tier takes over from other files. */
  readonly deferred: DeferredTests | undefined;
  /** The tests that `--changed` leaves out, by their area. */
  readonly leftOut: ReadonlyMap<string, readonly string[]>;
  /** Further flags for `deno test`. */
  readonly flags: readonly string[];
  readonly seed: number | undefined;
  readonly jobs: number;
  /** How many busy processes run beside the tests. */
  readonly busy: number;
  /** Whether a test may be skipped, given its name. */
  readonly maySkip: (name: string) => boolean;
  /** Whether to print every test, with its time. */
  readonly isVerbose: boolean;
}

interface TestStep extends GateStep {
  readonly env: Readonly<Record<string, string>>;
  /** The names under which its times are recorded: its files, or its own name. */
  readonly timed: readonly string[];
  /** Where Deno writes its JUnit report, for a step with several files. */
  readonly report?: string;
  /** The part of `test:e2e` whose budget it uses. */
  readonly part?: Part | undefined;
}

/** Whether no other test may run beside a file. Limits on real time count only without busy processes. */
function runsAlone(test: string, { busy }: Options): boolean {
  if (ALONE.includes(test)) return true;
  return busy === 0 && importsRig(test, "real_time.ts");
}

function deferredTests(
  task: Options["task"],
  parts: readonly Part[],
  files: readonly string[],
): DeferredTests | undefined {
  if (task !== "test:sim" && task !== "test:e2e") return undefined;
  const { rig, mark } = DEFERRALS[task];
  const imports = new RegExp(`^import \\{.*\\b${rig}\\b.*\\} from ".*/slow\\.ts";`, "m");
  return {
    files: GATE_TIERS.flatMap((tier) => selectTests(tier, files, []))
      .filter((test) => task === "test:sim" || parts.includes(partOfVerySlow(test)))
      .filter((test) => imports.test(Deno.readTextFileSync(join(ROOT, test)))),
    mark,
  };
}

/** Builds the program that tests start, and returns the variables by which they find it. */
async function buildProgram(
  isExecutable: boolean,
  folder: string,
): Promise<Record<string, string>> {
  if (!isExecutable) {
    // The same modules as in the executable, which takes longer to build. The sources load too slowly.
    const args = ["run", "-A", "tests/e2e/shared/program.ts", join(folder, "program")];
    return { OVID_PROGRAM: (await runDeno(args)).trim() };
  }
  console.log("Building the executable");
  const executable = join(folder, "ovid");
  await runDeno(["task", "compile", "--self-extracting", "--level", "1", "--out", executable]);
  return { OVID_PROGRAM: executable, OVID_BINARY: executable, OVID_CACHE: join(folder, "cache") };
}

const partIfAny = (test: string): Part | undefined =>
  tierOf(test) === "test:e2e" ? partOf(test) : undefined;

/** What the tests of a file start. */
function programOf(test: string): "nothing" | "modules" | "executable" {
  if (GATE_TIERS.includes(tierOf(test))) return "nothing";
  return partIfAny(test)?.needsExecutable ? "executable" : "modules";
}

/** The steps that may run side by side, and those that run alone afterwards. */
async function planSteps(
  runner: StepRunner,
  options: Options,
): Promise<{ together: TestStep[]; alone: TestStep[] }> {
  const { task, tests, flags, seed, busy } = options;
  const shared = {
    OVID_BUILDS: await Deno.makeTempDir({ dir: runner.folder }),
    ...seed !== undefined && { OVID_SEED: `${seed}` },
    ...task === "nightly" && { OVID_LONG: "1" },
    ...busy > 0 && { OVID_BUSY: "1" },
  };
  const together: TestStep[] = [];
  const alone: TestStep[] = [];
  for (const [program, own] of Map.groupBy(tests, programOf)) {
    const env = {
      ...shared,
      ...options.isQuick && { OVID_QUICK: "1" },
      ...program !== "nothing" && await buildProgram(program === "executable", runner.folder),
    };
    for (const [name, files] of groupTests(own)) {
      const report = join(runner.folder, `${name.replaceAll("/", "-")}.xml`);
      const step = files.includes(name) ? { ...runner.testStep(name, files, flags), env } : {
        ...runner.testStep(name, files, [...flags, `--junit-path=${report}`]),
        env,
        report,
      };
      (files.some((file) => runsAlone(file, options)) ? alone : together).push({
        ...step,
        timed: files,
        part: files.map(partIfAny)[0],
      });
    }
  }
  if (options.deferred !== undefined) {
    const { files, mark } = options.deferred;
    for (const [group, own] of groupTests(files)) {
      const step = runner.testStep(`${group} ${mark}`, own, [`--filter=${mark}`]);
      const part = task === "test:e2e" ? own.map(partOfVerySlow)[0] : undefined;
      together.push({ ...step, env: shared, timed: [step.name], part });
    }
  }
  if (options.withExamples) {
    const args = [...DENO_TEST, "--doc", "--ignore=dist,**/*_test.ts"];
    const name = "examples in comments and pages";
    together.unshift({ name, args, env: shared, timed: [name], part: EXAMPLES_PART });
  }
  return { together, alone };
}

async function runTests(
  runner: StepRunner,
  options: Options,
): Promise<{ totals: Totals; times: FileTime[]; secondsByPart: Map<Part, number> }> {
  const { together, alone } = await planSteps(runner, options);
  const totals: Totals[] = [];
  const times: FileTime[] = [];
  const secondsByPart = new Map<Part, number>();
  Deno.mkdirSync(TIMES_FOLDER, { recursive: true });
  const timesPath = join(TIMES_FOLDER, `${options.task.replace(":", "_")}.json`);
  async function run(step: TestStep): Promise<GateStepResult> {
    const start = performance.now();
    const outcome = await runner.run(step, step.env);
    const seconds = (performance.now() - start) / 1000;
    if (step.part) secondsByPart.set(step.part, (secondsByPart.get(step.part) ?? 0) + seconds);
    if (options.isVerbose && outcome.success) console.log(outcome.output.trimEnd());
    else if (outcome.success) readStaleSeeds(outcome.output).forEach((line) => console.log(line));
    const taken: FileTime[] = step.report === undefined
      ? [[step.name, seconds]]
      // A module that fails to load leaves no report.
      : readFileTimes(await Deno.readTextFile(step.report).catch(() => ""));
    times.push(...taken);
    // With a filter, only a part of each file has run.
    if (options.flags.length === 0) recordTimes(timesPath, taken);
    const own = readTotals(outcome);
    totals.push(own);
    return { ...outcome, summary: formatTotals(own) };
  }
  const steps = together.length + alone.length;
  const beside = options.busy > 0 ? `, beside ${options.busy} busy processes` : "";
  console.log(`Running ${options.tests.length} files of tests in ${steps} steps${beside}`);
  await using _busy = await startBusyProcesses(options.busy);
  // Tests that compute for long take one job, beside the others, which mostly wait. Jobs that have no other tests left
  // help with them.
  const ordered = slowestFirst(together, readTimes(timesPath));
  const lanes = Map.groupBy(ordered, ({ name }) => COMPUTING.test(name));
  const long = (lanes.get(true) ?? []).values();
  const others = (lanes.get(false) ?? []).values();
  const print = console.log;
  await Promise.all([
    runSteps(chain(long, others), { stepsMax: 1, run, print }),
    runSteps(chain(others, long), { stepsMax: options.jobs - 1, run, print }),
  ]);
  await runSteps(alone, { stepsMax: 1, run, print });
  return { totals: addTotals(totals), times, secondsByPart };
}

function* chain<T>(first: Iterable<T>, second: Iterable<T>): Generator<T> {
  yield* first;
  yield* second;
}

/** The parts of `test:e2e` that `--part` names, or else all that `tiers` have. */
function readParts(call: ParsedArguments, tiers: readonly Tier[]): readonly Part[] {
  const names = call.value("part")?.split(",");
  if (tiers.includes("test:e2e")) return names?.map(partNamed) ?? PARTS;
  if (names === undefined) return [];
  throw new UsageError("Only test:e2e has parts: run deno task test:e2e --part NAME");
}

/** @throws {UsageError | RangeError} if the arguments are wrong. */
async function readOptions(call: ParsedArguments): Promise<Options> {
  const name = call.value("tier") ?? "test";
  const tier = TIERS.find((each) => each === name);
  if (tier === undefined) {
    throw new UsageError(`Cannot run the tier "${name}", expected one of ${TIERS.join(", ")}`);
  }
  const task = call.has("nightly") ? "nightly" : tier;
  const tiers = task === "nightly" ? TIERS : [tier];
  // A task runs in the project's folder, wherever it was typed.
  const typedIn = Deno.env.get("INIT_CWD") ?? Deno.cwd();
  const paths = call.operands.map((path) => relative(ROOT, resolve(typedIn, path)));
  const files = await projectFiles(ROOT);
  const filter = call.value("filter");
  const skippable = call.value("may-skip")?.split(",").filter((part) => part !== "") ?? [];
  const isCi = Boolean(Deno.env.get("CI"));
  const isGate = task !== "nightly" && GATE_TIERS.includes(task);
  // The tests of `test:e2e` mostly wait for processes. Any other file needs a processor.
  const jobs = navigator.hardwareConcurrency + (tiers.includes("test:e2e") ? 1 : 0);
  const isWhole = paths.length === 0 && filter === undefined;
  const parts = readParts(call, tiers);
  const tests = [...new Set(tiers.flatMap((tier) => selectTests(tier, files, paths)))]
    .filter((test) =>
      call.value("part") === undefined || parts.some((part) => part === partIfAny(test))
    );
  const base = call.value("changed");
  const leftOut = base === undefined ? new Map() : unaffectedTests(tests, changedPaths(base, ROOT));
  const omitted = new Set([...leftOut.values()].flat());
  return {
    task,
    tests: tests.filter((test) => !omitted.has(test)),
    leftOut,
    parts: isWhole && base === undefined ? parts : [],
    withExamples: parts.includes(EXAMPLES_PART) && isWhole,
    isQuick: isGate && isWhole,
    deferred: isWhole ? deferredTests(task, parts, files) : undefined,
    flags: filter === undefined ? [] : [`--filter=${filter}`],
    seed: call.integer("seed", 0, SEED_MAX) ??
      (task === "nightly" ? randomInt(SEED_MAX) : undefined),
    jobs: call.integer("jobs", 1, 16) ?? Math.min(8, jobs),
    busy: call.integer("busy", 0, 64) ?? 0,
    maySkip: (test) => !isCi || skippable.some((part) => test.includes(part)),
    isVerbose: call.has("verbose"),
  };
}

async function main(options: Options): Promise<void> {
  const start = performance.now();
  const { task, seed, maySkip } = options;
  if (seed !== undefined) console.log(`Seed ${seed}`);
  for (const [area, tests] of options.leftOut) {
    console.log(`Left out, as nothing changed that concerns ${area}: ${tests.join(" ")}`);
  }
  await withStepRunner(async (runner) => {
    const { totals: { passed, failed, skipped }, times, secondsByPart } = await runTests(
      runner,
      options,
    );
    if (times.length > 1) console.log(["Slowest:", ...formatSlowest(times, SLOWEST)].join("\n"));
    for (const part of options.parts) console.log(formatBudget(part, secondsByPart.get(part) ?? 0));
    const missed = skipped.filter((name) => !maySkip(name));
    const totals = { passed, failed: failed + missed.length, skipped: skipped.filter(maySkip) };
    for (const name of totals.skipped) console.log(`skipped: ${name}`);
    for (const name of missed) console.log(`FAILED, as CI skips no test: ${name}`);
    if (missed.length > 0) console.log("Install what they need, or name them with --may-skip TEXT");
    const isEmpty = passed + failed + skipped.length === 0 &&
      (options.tests.length > 0 || options.leftOut.size === 0);
    if (isEmpty) console.log("No test ran: --filter takes a part of a test's name, or /a pattern/");
    if (failed > 0 && seed !== undefined) {
      console.log(`Again with: deno task ${task} --seed ${seed} PATH`);
    }
    const success = totals.failed === 0 && !isEmpty;
    const seconds = Math.round((performance.now() - start) / 1000);
    console.log(`${success ? "ok" : "FAILED"}: ${formatTotals(totals)}, in ${seconds} s`);
    if (!success) Deno.exitCode = 1;
  });
}

/** Runs the tests that the arguments of a task ask for, and sets the exit code. */
export async function testTier(args: readonly string[]): Promise<void> {
  let options: Options | undefined;
  try {
    options = await readOptions(readArguments(SYNOPSIS, args));
  } catch (error) {
    if (!(error instanceof UsageError || error instanceof RangeError)) throw error;
    console.error(error.message);
    Deno.exitCode = 2;
  }
  if (options !== undefined) await main(options);
}

if (import.meta.main) await testTier(Deno.args);
