// Grades a folder of scripts. A master runs each script, and the output is compared with the
// expected one. All servers of a script are gone before another one gets their ports.

import { join } from "@std/path";
import { quote } from "../core/text/wording.ts";
import { assert, messageOf } from "../core/error.ts";
import { compareBytes } from "../core/id.ts";
import { asInCode } from "../core/text/option_name.ts";
import { busyMsMax, busyPorts, closingPorts, timeWaitMs, untilFree } from "./busy_ports.ts";
import type { DiffLine } from "./diff.ts";
import { scriptOf } from "./drawn_script.ts";
import { comparable, compare } from "./expected.ts";
import { FairClock } from "./fair_clock.ts";
import { LabMaster } from "./lab_master.ts";
import type { Lab } from "./labs.ts";
import { Master } from "./master.ts";
import { fairMachine, type ServerPlatform, thisMachine } from "./platform.ts";
import type { Worth } from "./points.ts";
import { PortBlock } from "./port_block.ts";
import { type Launcher, temporaryFolder } from "./process.ts";
import { retryUnderLoad, type TestAttempt } from "./retry.ts";
import type { ScriptQuestion, ScriptResult } from "./script_run.ts";
import {
  findTests,
  type FoundTest,
  type FoundTests,
  pointsFile,
  readGridOf,
  readPoints,
} from "./suite.ts";
import {
  type ComparedLine,
  type GradingReport,
  plainRun,
  type TestRun,
  type TestVerdict,
} from "./report.ts";
import { Schedule, type ScheduleOptions, type TestWorker, withPoints } from "./schedule.ts";
import type { ScriptDialect } from "./script.ts";
import { type ReadTest, readTestFiles, type TestFileOptions } from "./test_files.ts";
import { either } from "./wait.ts";

export interface GradeOptions extends ScheduleOptions, TestFileOptions {
  readonly launcher: Launcher;
  /** Identifies the submission. Scripts with a secret seed depend on it. */
  readonly submission?: string;
  /** Creates the platform on which a test runs. Default: this machine. */
  readonly platform?: (dialect: ScriptDialect, lab?: Lab) => ServerPlatform;
  /**
   * The time limit for each answer. The default is 10 s for foreign servers, 30 s for those of
   * labs, and none for Ovid's own.
   */
  readonly answerMsMax?: number | undefined;
  readonly portOffset?: number;
  /** Includes the servers' output in the notes. */
  readonly debug?: boolean;
  /** Called with the reason whenever a test has to wait. */
  readonly onWait?: (why: string) => void;
}

/** The state of files and ports before the first test. */
interface InitialState {
  readonly files: ChangeTimes;
  /** The ports that were in TIME_WAIT. */
  readonly ports: readonly number[];
  /** When those ports will have left TIME_WAIT. */
  readonly portsFreeAt: number;
}

type Test = FoundTest & ReadTest;

// The time limits for an answer, in a first run and in the run that counts. A server that misses
// the second will never answer. One that misses the first may just be slow, so that failure does
// not count.
const answerMs = [3000, 10_000] as const;
// In labs, an answer may have to wait for several elections.
const labAnswerMs = [10_000, 30_000] as const;
// How much a script may print beyond twice the expected output: a server that never stops printing
// must not fill the memory.
const excessLengthMax = 1024 * 1024;
const notesMax = 10_000;
const namedMax = 5;
const bindFailure =
  /address (already )?in use|E?ADDRINUSE|\bbind\S* (fail|error)|(not|n't|to|on) bind/i;

/**
 * Grades all tests of a folder. They run side by side only if the launcher's servers can move to
 * other ports.
 *
 * @example
 * ```ts ignore
 * const report = await gradeFolder("tests", { launcher: foreignLauncher("./process") });
 * console.log(formatSummary(report, { colour: false, verbose: false }));
 * Deno.exitCode = allPass(report) ? 0 : 1;
 * ```
 *
 * @throws {Error} if the folder cannot be read.
 */
export async function gradeFolder(folder: string, options: GradeOptions): Promise<GradingReport> {
  const found = await readTests(folder, options.submission);
  const { scripts, simulations, worth } = found;
  const { nameOption = asInCode } = options;
  const why = `it is a simulation, which needs ${nameOption("agents")}`;
  const skipped = [
    ...found.skipped,
    ...simulations.map(({ name }) => ({ file: `${name}.json`, why })),
  ];
  const files = await readTestFiles(scripts, options);
  const withFiles = async <T extends TestRun | undefined>(
    test: FoundTest,
    grade: (test: Test) => Promise<T>,
  ) => {
    const read = files.get(test.name);
    assert(read !== undefined, "every script has been read");
    if (read instanceof Error) return plainRun(test.name, "ungraded", 0, read.message);
    const run = await grade({ ...test, ...read });
    return run === undefined ? run : withWarnings(run, read, options.launcher);
  };
  const original: InitialState = {
    files: await changeTimes(options.launcher),
    ports: options.launcher.needsPauses === true ? closingPorts() : [],
    portsFreeAt: performance.now() + timeWaitMs,
  };
  const openJob = (): TestWorker | undefined => {
    const block = options.launcher.linkPorts && PortBlock.claim();
    return block && {
      grade: (test, limits) =>
        withFiles(test, (test) => gradeInBlock(test, { ...options, ...limits }, block)),
      [Symbol.dispose]: () => block[Symbol.dispose](),
    };
  };
  return await new Schedule(folder, scripts, {
    ...options,
    worth,
    skipped,
    openJob,
    grade: (test, limits) =>
      withFiles(test, (test) => gradeTest(test, { ...options, ...limits }, original)),
  }).run();
}

/** Adds the warnings about a test's files. A failure that they may have caused becomes ungraded. */
function withWarnings(
  run: TestRun,
  { warnings, isDoubtful, isUnmeetable }: ReadTest,
  { needsPauses: isForeign = false }: Launcher,
): TestRun {
  if (warnings.length === 0) return run;
  const isExcused = isDoubtful || isUnmeetable && isForeign;
  if (run.verdict === "correct" || !isExcused) return { ...run, warnings };
  const faults = [...warnings, ...run.faults];
  const notes = [...warnings, ...run.notes];
  return { ...run, verdict: "ungraded", faults, notes };
}

/** Runs a test on the ports of a block; undefined if its servers cannot move there. */
async function gradeInBlock(
  test: Test,
  options: GradeOptions,
  block: PortBlock,
): Promise<TestRun | undefined> {
  using clock = new FairClock();
  // Use real time on a quiet machine: servers there wait only for those of other jobs, which must
  // not extend each pause.
  const machine = (options.capacity?.() ?? 1) < 1 ? fairMachine(clock) : thisMachine;
  const { launcher, platform, refused } = block.move(options.launcher, machine);
  const signal = either(clock.signal, either(refused, options.signal));
  const moved = { launcher, platform: () => platform, signal };
  const run = await runTest(test, { ...options, ...moved }, "beside");
  return refused.aborted ? undefined : run;
}

/** The tests of a folder, each kind sorted by name, and what they are worth. */
export async function readTests(
  folder: string,
  submission = "",
): Promise<FoundTests & { readonly worth: ReadonlyMap<string, Worth> }> {
  const { scripts, simulations, skipped } = await findTests(folder);
  const worth = await readPoints(folder, [...scripts, ...simulations].map(({ name }) => name));
  for (const [test, { seed }] of worth) {
    if (seed === undefined) continue;
    const drawn = await scriptOf(seed, { folder, test, submission });
    scripts.push({ name: test, input: join(folder, pointsFile), drawn });
  }
  scripts.sort((a, b) => compareBytes(a.name, b.name));
  return { scripts, simulations, skipped, worth };
}

/** The report on servers that cannot be built: no test is correct, and each says why. */
export async function reportFailedBuild(folder: string, why: string): Promise<GradingReport> {
  const { scripts, worth } = await readTests(folder);
  const tests = scripts.map(({ name }) => withPoints(plainRun(name, "error", 0, why), worth));
  return { folder, tests, ms: 0, interrupted: false };
}

/**
 * Runs a test, first without the original master's pauses. A correct foreign server may fail that
 * run: the course gives servers three seconds to become ready, and no query can prove that a server
 * is ready. So a failure counts only if it also happens with the pauses.
 */
async function gradeTest(
  test: Test,
  options: GradeOptions,
  original: InitialState,
): Promise<TestRun> {
  const { launcher, signal } = options;
  if (launcher.needsPauses !== true) {
    const run = await retryUnderLoad(() => runAlone(test, options, "quick"), options);
    return isFinal(run, signal) ? run : await passOfLaterYears(test, options) ?? run;
  }
  const earlier = await runAlone(test, options, "quick");
  const first = earlier.run;
  if (isFinal(first, signal)) return first;
  const { verdict, faults, diff } = first;
  const firstRun = { verdict, faults, ...diff && { diff } };
  const before = await changeTimes(launcher);
  let latest = earlier;
  const second = await retryUnderLoad(async () => {
    const busy = await waitForPorts(test, latest.run, original, options);
    if (busy.length === 0) return latest = await runAlone(test, options, "pauses");
    const why = `Cannot run it again: port ${busy.join(", ")} is still in use`;
    return { run: plainRun(test.name, "ungraded", 0, why), contention: "none" };
  }, { ...options, earlier });
  if (latest === earlier) return { ...second, ms: first.ms, firstRun };
  const note =
    `Run again with the full pauses of the original master; without them: ${first.verdict}`;
  const notes = [note, ...second.notes];
  const result = { ...second, runs: 1 + second.runs, ms: first.ms + second.ms, notes, firstRun };
  if (second.verdict === "correct") return result;
  const after = await changeTimes(launcher);
  // The files that existed before this run, and that servers have written since grading began.
  const kept = [...before.keys()].filter((path) =>
    after.has(path) && after.get(path) !== original.files.get(path)
  );
  return kept.length === 0 ? result : { ...result, faults: [...result.faults, describeKept(kept)] };
}

/** Whether another run cannot change the verdict. */
function isFinal({ verdict, actual }: TestRun, signal: AbortSignal | undefined): boolean {
  return verdict === "correct" || actual === undefined || signal?.aborted === true;
}

/** Runs a test while no other one runs, and measures the contention from other programs. */
async function runAlone(test: Test, options: GradeOptions, mode: Mode): Promise<TestAttempt> {
  using clock = new FairClock();
  const { platform = () => fairMachine(clock) } = options;
  const signal = either(clock.signal, options.signal);
  const run = await runTest(test, { ...options, platform, signal }, mode);
  return { run, contention: clock.contention };
}

/**
 * Retries a failed script under the rules of a lab's later years, since Ovid's own servers follow
 * those of its first year by default.
 */
async function passOfLaterYears(test: Test, options: GradeOptions): Promise<TestRun | undefined> {
  const later = test.lab?.later;
  if (later === undefined || !later.differs.test(test.script)) return undefined;
  const run = await retryUnderLoad(
    () => runAlone({ ...test, lab: later.lab }, options, "quick"),
    options,
  );
  if (run.verdict === "ungraded") return run;
  const { nameOption = asInCode } = options;
  const note = `It passes with the servers of ${nameOption("lab", later.lab.name)}`;
  return run.verdict === "correct" ? { ...run, notes: [note, ...run.notes] } : undefined;
}

/**
 * Waits for the ports that earlier runs have left in TIME_WAIT. Returns those of the script that
 * stay in use.
 */
async function waitForPorts(
  { name, script }: Test,
  { faults }: TestRun,
  { ports, portsFreeAt }: InitialState,
  { portOffset = 0, onWait, signal }: GradeOptions,
): Promise<number[]> {
  const starts = script.matchAll(/^(?:\S+ start\w*|addReplica)(?: \d+)* (\d+)$/gm);
  const named = Array.from(starts, ([, port]) => Number(port) + portOffset);
  const busy = await busyPorts(named, {
    before: ports,
    wasRefused: faults.some((text) => bindFailure.test(text)),
    isEarly: performance.now() < portsFreeAt,
  });
  if (busy.length === 0) return [];
  onWait?.(
    `${name} waits up to ${busyMsMax / 1000} s for port ${busy.join(", ")}, which is in ` +
      "TIME_WAIT; servers that set SO_REUSEADDR need not wait",
  );
  return (await untilFree(busy, signal)).filter((port) => named.includes(port));
}

function describeKept(files: readonly string[]): string {
  const more = files.length > namedMax ? ` and ${files.length - namedMax} more` : "";
  const named = files.slice(0, namedMax).join(", ") + more;
  return `The servers found files of earlier runs: ${named}. ` +
    "If they read them, ./stopall must remove them";
}

/**
 * How a script is run: in parallel with others, alone without the original master's pauses, or
 * alone with them.
 */
type Mode = "beside" | "quick" | "pauses";

async function runTest(test: Test, options: GradeOptions, mode: Mode): Promise<TestRun> {
  const start = performance.now();
  const ms = () => performance.now() - start;
  const notes: string[] = [];
  const failure = (verdict: TestVerdict, ...why: string[]) => ({
    ...plainRun(test.name, verdict, ms(), ...why),
    notes: [...notes, ...why],
  });
  try {
    const { script, lab, expected: { written: expected, meant } } = test;
    const problem = lab === undefined ? options.launcher.validate?.() : undefined;
    if (problem !== undefined) return failure("error", problem);
    const lengthMax = 2 * expected.length + excessLengthMax;
    const output = new ScriptOutput(lengthMax);
    const outcome = await runScript(test, { ...options, mode }, output, notes);
    if (output.flood.signal.aborted) {
      const last = quote(output.lines.at(-1)?.slice(0, 200) ?? "");
      return failure(
        "error",
        `Ended after ${lengthMax} characters of output, the last line being ${last}`,
        ...outcome.errorOutputs,
      );
    }
    const actual = comparable(output.lines.join("\n"));
    const diff = compare(test.expected, actual, lab);
    const isRight = diff.every(({ side }) => side === "both");
    // Matching output alone proves a pass only in a lab, and not if it is empty, since idle servers
    // also print nothing. Nor does it in a parallel run, where a script that was cut short might
    // have printed more.
    const isConclusive = lab !== undefined && meant !== "" && mode !== "beside";
    const verdict = verdictOf(outcome, isRight, isConclusive);
    // Show a generated script, since the user has no file with it.
    const drawn = test.drawn === undefined ? [] : [`The script:\n${script.trimEnd()}`];
    const clues = verdict === "correct" ? [] : [...outcome.errorOutputs, ...drawn];
    const result = {
      ...plainRun(test.name, verdict, ms()),
      faults: verdict === "correct" ? [] : [...outcome.faults, ...clues],
      notes: [...notes, ...clues],
      expected,
      actual,
    };
    return isRight ? result : { ...result, diff: output.withQuestions(diff) };
  } catch (error) {
    // Anything thrown here is the fault of the tests or of this machine, not of the submission.
    return failure("ungraded", messageOf(error));
  }
}

// The output may be right by chance although a server hung or survived its crash; the chatroom's
// original master would have failed there. The masters of the labs accepted the right output, even
// after their time limit.
function verdictOf(
  { ended, hindered, faults }: ScriptResult,
  same: boolean,
  isConclusive: boolean,
): TestVerdict {
  if (hindered) return "ungraded";
  if (same && isConclusive && ended !== "signal") return "correct";
  if (ended !== "script") return "timeout";
  if (!same) return "wrong";
  return faults.length > 0 ? "error" : "correct";
}

/** What a script prints, up to a limit. */
class ScriptOutput {
  readonly lines: string[] = [];
  /** Aborts when the output exceeds the limit. */
  readonly flood = new AbortController();
  readonly #questions: (ScriptQuestion | undefined)[] = [];
  #length = 0;

  constructor(readonly lengthMax: number) {}

  readonly add = (line: string, question?: ScriptQuestion): void => {
    this.#length += line.length + 1;
    if (this.#length > this.lengthMax) return this.flood.abort();
    this.lines.push(line);
    this.#questions.push(question);
  };

  /** Adds to each actual line of a diff the command that it answers. */
  withQuestions(diff: readonly DiffLine[]): ComparedLine[] {
    const next = this.#questions.values();
    return diff.map((line) => line.side === "expected" ? line : { ...line, ...next.next().value });
  }
}

async function runScript(
  { input, script, lab, dialect }: Test,
  options: GradeOptions & { readonly mode: Mode },
  output: ScriptOutput,
  notes: string[],
): Promise<ScriptResult> {
  const { config, nameOption, mode } = options;
  const pauses = mode === "pauses";
  const grid = dialect === "box" && await readGridOf(input, config, nameOption);
  using data = temporaryFolder("ovid-grade-");
  const common = {
    ...options,
    dataDir: data.path,
    signal: either(output.flood.signal, options.signal),
    platform: options.platform?.(dialect, lab),
    answerMsMax: answerLimit(options, lab),
    out: output.add,
    note: (line: string) => {
      if (notes.length < notesMax) notes.push(line);
    },
  };
  if (lab !== undefined) return await new LabMaster({ ...common, lab, isSlow: pauses }).run(script);
  const lines = ReadableStream.from(script.split("\n"));
  return await new Master({ ...common, ...grid, dialect, pauses }).run(lines);
}

function answerLimit(
  { answerMsMax, launcher, mode }: GradeOptions & { readonly mode: Mode },
  lab: Lab | undefined,
): number | undefined {
  if (launcher.needsPauses !== true && mode !== "beside") return answerMsMax;
  const [firstMsMax, msDefault] = lab === undefined ? answerMs : labAnswerMs;
  const ms = answerMsMax ?? msDefault;
  return mode === "pauses" ? ms : Math.min(ms, firstMsMax);
}

/** The files below a folder, by path, and when each was last changed. */
type ChangeTimes = ReadonlyMap<string, number>;

const filesMax = 1000;
// Folders that tools write, and servers do not.
const skipped = /^(\..*|node_modules|__pycache__)$/;

/** The modification times of the first `filesMax` files below the folder of foreign servers. */
async function changeTimes({ folder }: Launcher): Promise<ChangeTimes> {
  const times = new Map<string, number>();
  if (folder === undefined) return times;
  const folders = [""];
  for (const prefix of folders) {
    try {
      for await (const { name, isDirectory } of Deno.readDir(join(folder, prefix))) {
        if (times.size >= filesMax) return times;
        const path = join(prefix, name);
        if (!isDirectory) {
          times.set(path, (await Deno.lstat(join(folder, path))).mtime?.getTime() ?? 0);
        } else if (!skipped.test(name)) folders.push(path);
      }
    } catch {
      // The folder was removed meanwhile, or cannot be read.
    }
  }
  return times;
}
