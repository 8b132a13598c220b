// Grades agents by the simulations of a lab. Each simulation runs in a process of its own, because
// a submission may end that process, or never return, and must not have the grader's permissions.

import { basename, dirname, join, SEPARATOR } from "@std/path";
import { parseGrid } from "../../core/config/parse.ts";
import { describeProblem } from "../../core/config/problem.ts";
import { messageOf } from "../../core/error.ts";
import { FairClock } from "../../master/fair_clock.ts";
import { tooBusy } from "../../master/retry.ts";
import { isFile } from "../../master/foreign.ts";
import { temporaryFolder } from "../../master/process.ts";
import { repeatCommand } from "../../sim/report/repeat_command.ts";
import type { Result } from "../../sim/search/run.ts";
import { readTests } from "../../master/grader.ts";
import {
  type GradingReport,
  plainRun,
  type TestRun,
  type TestVerdict,
} from "../../master/report.ts";
import {
  type Grading,
  type Limits,
  Schedule,
  type ScheduleOptions,
} from "../../master/schedule.ts";
import { type FoundTest, jsonOf } from "../../master/suite.ts";
import { exitCodes } from "../shell/command.ts";
import { startConfined } from "./confined.ts";
import { headingOf } from "../../sim/report/report.ts";
import { readLines } from "../shell/terminal.ts";
import { slashed } from "../../box/system.ts";

export interface AgentOptions extends ScheduleOptions {
  /** The folder with the agents. */
  readonly submission: string;
}

/** How many seeds of each simulation are run. */
const runsDefault = 100;
/** How long to look for a shorter run with the same failure. */
const shrinkMs = 20_000;
const errorLengthMax = 10_000;

/** Grades a submission by all simulations below a folder. */
export async function gradeAgents(lab: string, options: AgentOptions): Promise<GradingReport> {
  const { scripts, simulations, worth, ...found } = await readTests(lab);
  const why = "it is a script for servers, which --agents does not run";
  const skipped = [
    ...found.skipped,
    ...scripts.map(({ name, drawn }) => ({ file: drawn ? name : `${name}.input`, why })),
  ];
  const grade: Grading["grade"] = async (test, limits) => {
    const runs = worth.get(test.name)?.runs ?? runsDefault;
    using copy = temporaryFolder("ovid-grade-");
    await copyFolder(options.submission, copy.path, await Deno.realPath(options.submission));
    // The files of the test replace those of the same name: a submission cannot bring its own
    // invariants.
    await copyFolder(dirname(test.input), copy.path);
    const run = await simulate(test, await Deno.realPath(copy.path), runs, limits);
    const problems = run.verdict === "error" ? await mistakesIn(test.input) : [];
    return problems.length === 0
      ? run
      : { ...run, verdict: "ungraded", faults: problems, notes: problems };
  };
  const openJob = () => ({ grade, [Symbol.dispose]() {} });
  // A wrong result depends only on the seed, so it is final. A timeout or a dead process may be due
  // to the machine's load.
  const isConclusive = ({ verdict }: TestRun) => verdict === "wrong";
  const grading = { ...options, worth, skipped, grade, openJob, isConclusive };
  return await new Schedule(lab, simulations, grading).run();
}

/** The errors in a test's own grid file, which no submission could cause. */
async function mistakesIn(file: string): Promise<string[]> {
  try {
    const { problems } = parseGrid(await jsonOf(file), basename(file));
    return problems.filter(({ severity }) => severity === "error").map(describeProblem);
  } catch (error) {
    return [messageOf(error)];
  }
}

async function simulate(
  { name, input }: FoundTest,
  folder: string,
  runs: number,
  { timeoutMs, signal }: Limits,
): Promise<TestRun> {
  const start = performance.now();
  const grid = basename(input);
  using clock = new FairClock();
  const late = new AbortController();
  const limit = clock.startTimer(timeoutMs, () => late.abort());
  const stop = AbortSignal.any([signal, late.signal, clock.signal]);
  const flags = ["--runs", `${runs}`, "--until-failure", "--jobs", "1", "--json"];
  let fine = 0;
  let failed: Result | undefined;
  const { code, error, hasPassed } = await run([grid, "1", ...flags], folder, stop, (line) => {
    // Agents may print too, so look for the simulator's JSON at the end of the line.
    const [text] = /\{"scenario":.*$/.exec(line) ?? [];
    if (text === undefined) return;
    const result: Result = JSON.parse(text);
    if (result.verdict === "fine") fine++;
    // A batch continues after a history that is too hard to judge, so a later real failure replaces
    // that verdict.
    else if (failed === undefined || failed.verdict === "unknown") failed = result;
  }, clock).finally(() => limit.stop());
  const end = (verdict: TestVerdict, ...problems: string[]) =>
    plainRun(name, verdict, performance.now() - start, ...problems);
  if (failed !== undefined) {
    const verdict = failed.verdict === "unknown" ? "ungraded" : "wrong";
    return end(verdict, await explain(failed, grid, folder, signal));
  }
  if (clock.signal.aborted) return end("ungraded", tooBusy);
  const progress = `${fine} of ${runs} runs were fine`;
  const errors = error === "" ? [] : [error];
  if (late.signal.aborted) {
    return end("timeout", `It took longer than ${timeoutMs / 1000} s; ${progress}`, ...errors);
  }
  // Exit code 0 without a pass means that an agent ended the process.
  if (code === exitCodes.fine && (!hasPassed || fine < runs)) {
    return end("error", `The simulation ended early; ${progress}`, ...errors);
  }
  if (code === exitCodes.fine) return end("correct");
  return end(code === exitCodes.failure ? "wrong" : "error", error);
}

/** Describes a failure by the shortest failing run that shrinking finds within `shrinkMs`. */
async function explain(
  { verdict, seed, failure, finding }: Result,
  grid: string,
  folder: string,
  signal: AbortSignal,
): Promise<string> {
  const heading = headingOf({ verdict, finding });
  const stop = AbortSignal.any([signal, AbortSignal.timeout(shrinkMs)]);
  const lines: string[] = [];
  await run([grid, seed, "--shrink", "--jobs", "1"], folder, stop, (line) => {
    if (line === heading || lines.length > 0) lines.push(line);
  });
  if (lines.length > 0) return lines.join("\n").trimEnd();
  return `${heading}\n  ${failure}\n\nAgain with:\n  ${repeatCommand(grid, seed, {})}`;
}

/** Runs `ovid sim` in a folder, and strips the folder's path from its output and errors. */
async function run(
  args: readonly string[],
  folder: string,
  signal: AbortSignal,
  read: (line: string) => void,
  clock?: FairClock,
): Promise<{ code: number; error: string; hasPassed: boolean }> {
  const child = startConfined(args, folder, signal);
  const token = crypto.randomUUID();
  let hasPassed = false;
  // The write fails if the process has ended, which its exit code reports.
  const sent = new Blob([token]).stream().pipeTo(child.stdin).catch(() => {});
  clock?.watch(child.pid, false);
  const local = (text: string) =>
    text.replaceAll(`file://${slashed(join("/", folder))}/`, "")
      .replaceAll(join(folder, "/"), "").replaceAll(`${slashed(folder)}/`, "");
  let error = "";
  const readErrors = async () => {
    for await (const line of readLines(child.stderr)) {
      if (error.length < errorLengthMax) error += `${line}\n`;
    }
  };
  const readOutput = async () => {
    for await (const line of readLines(child.stdout)) {
      if (line.endsWith(token)) hasPassed = true;
      else read(local(line));
    }
  };
  try {
    await Promise.all([sent, readErrors(), readOutput()]);
  } catch {
    child.kill("SIGKILL");
    error = "An agent printed a line that is too long, or not text";
  }
  const { code } = await child.status;
  return { code, error: local(error).trim(), hasPassed };
}

/**
 * Copies files and folders. A link to a folder is skipped, since it may form a cycle.
 *
 * @param root Links that lead out of this folder are skipped too.
 */
async function copyFolder(from: string, to: string, root?: string): Promise<void> {
  for await (const { name, isDirectory } of Deno.readDir(from)) {
    if (name.startsWith(".") || name === "node_modules") continue;
    const source = join(from, name);
    const target = join(to, name);
    if (isDirectory) {
      await Deno.mkdir(target, { recursive: true });
      await copyFolder(source, target, root);
    } else if (await isFile(source)) {
      const isInside = root === undefined ||
        (await Deno.realPath(source)).startsWith(join(root, SEPARATOR));
      if (isInside) await Deno.copyFile(source, target);
    }
  }
}
