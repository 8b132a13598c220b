// `ovid grade`: runs a folder of scripts against their expected output.

import { availableMemory } from "node:process";
import { basename, dirname, join, relative, resolve } from "@std/path";
import { quote } from "../../core/text/wording.ts";
import { messageOf } from "../../core/error.ts";
import { printable } from "../../core/text/escape.ts";
import { Jail, keepLoopbackOnly } from "../../master/jail.ts";
import { capacityMeter } from "../../master/fair_clock.ts";
import { isFile, runBuild } from "../../master/foreign.ts";
import { gradeFolder, type GradeOptions, reportFailedBuild } from "../../master/grader.ts";
import { labs } from "../../master/labs.ts";
import {
  allPass,
  formatResult,
  formatSummary,
  type GradingReport,
  jsonReport,
  type ReportStyle,
} from "../../master/report.ts";
import type { GradingProgress } from "../../master/schedule.ts";
import { timeoutMsDefault } from "../../master/script_run.ts";
import { jsonText, type ReportWriter, writers } from "../../master/writers.ts";
import {
  blameUser,
  type Command,
  exitCodes,
  type ParsedArguments,
  refuseFlags,
  UsageError,
} from "../shell/command.ts";
import { describeFileError, updateFile } from "../shell/files.ts";
import { writeAll } from "../shell/terminal.ts";
import { gradeAgents } from "./agents.ts";
import { labFlag, readLab, readMasterOptions } from "./launcher.ts";
import { wantsColour } from "../shell/log.ts";
import { sandboxFlags } from "../grid/sandbox.ts";
import { onStopSignals } from "../shell/signals.ts";
import { simulated } from "./simulated_platform.ts";
import { print, printError, printRaw } from "../shell/output.ts";
import { asFlag } from "../shell/flag_name.ts";
import { requireUnix } from "../../box/system.ts";

/** The exit code if a test could not be graded, through no fault of the servers. */
const ungradedCode = 4;

// Scripts mostly wait: each needs a processor for a sixth of its time. Its servers need about half
// of `jobBytes`.
const scriptsPerProcessor = 8;
const jobBytes = 512 * 1024 ** 2;
const jobsMax = 256;

const formats = Object.keys(writers).join(", ");

export const command: Command = {
  name: "grade",
  synopsis: "DIR",
  doc:
    `Runs every NAME.input below DIR as a script of ovid master, and compares what it prints with NAME.output, blanks at
the ends aside. Each script gets fresh data, kept across its crashes. DIR/points.json may say what each test is worth, and
draw further scripts from seeds.
Exit code 0 only if all pass, 1 if one fails or no test is found, 2 if a file cannot be read or written, and 4 if a test
could not be graded through no fault of the servers.

Tests run side by side, except with --process, whose servers have fixed ports and share a folder. A script that fails
runs again, alone, and only that verdict counts. Time limits leave out the time in which servers waited for a processor.

With --agents, the tests are the grid files below DIR that have a "simulation". Ovid lays the files beside each over a
copy of FOLDER, which has the agents, and runs it there as ovid sim does. points.json may say how many "runs" (default 100).

Without --process or --agents, the servers are Ovid's own, which forget their messages in a crash.

Scripts of later labs are recognised by their commands and by the scripts beside them:
${labs.map(({ title }) => title).join(", ")}.`,
  operands: [1, 1],
  alternatives: [["simulated", "process", "agents"], ["lab", "agents"]],
  flags: {
    "--agents FOLDER": "Grade agents, written in TypeScript or JavaScript, by simulations",
    "--config GRID": "Grid for scripts that name boxes; default: the only .json file in DIR",
    "--process FILE":
      "Grade the server that this script starts: ./process ID N PORT or GRID BOX PORT",
    ...labFlag,
    "--build":
      "Run ./build in the folder of --process first, if there is one; no test passes if it fails",
    "--untrusted":
      "Run the submission in a copy of its folder, as another user, with limits; needs root",
    "--submission-id ID":
      "Whom scripts with a secret seed are drawn for; default: the name of the server's folder",
    "--simulated":
      "Run the scripts on Ovid's own servers in virtual time: the same verdicts, much sooner",
    "--jobs N":
      `Run up to N tests at once; default ${scriptsPerProcessor} per processor, or 1 per processor with --agents`,
    "--timeout S": "Time limit per script, in seconds; default 120",
    "--answer-timeout S":
      "Time limit per answer, in seconds; default 10 with --process (30 in later labs), otherwise none",
    "--port-offset N": "Add N to the ports of Ovid's own boxes; makes --jobs 1 the default",
    ...sandboxFlags,
    "--json": "Print the report as JSON",
    "--report FORMAT=FILE,...": `Also write it to files, after each test: ${formats}`,
    "--verbose": "Show the master's notes, and differences in full",
    "--debug": "Show what the servers print; implies --verbose",
  },
  examples: {
    "ovid grade examples/agent_lab/tests --agents examples/agent_lab/solution":
      "Simulations, against agents",
    "ovid grade tests/conformance/goovid/chatroom":
      "The original's tests, against Ovid's own servers",
    "ovid grade my_tests --process ./process": "Your tests, against a server in any language",
    "ovid grade my_tests --simulated":
      "Whether the scripts are right, in milliseconds; no process is started",
  },
  async run(call) {
    const [folder = ""] = call.operands;
    await requireFolder(folder);
    const style = {
      colour: wantsColour(Deno.stdout),
      verbose: call.has("verbose") || call.has("debug"),
      nameOption: asFlag,
    };
    const stop = new AbortController();
    let signalled = 130;
    using _signals = onStopSignals((code) => {
      signalled = code;
      stop.abort();
    });
    const agents = call.value("agents");
    if (agents !== undefined) await requireFolder(agents);
    const submission = agents ?? serversFolder(call);
    const ofSubmission = (report: GradingReport) =>
      submission === undefined ? report : { submission, ...report };
    const targets = readTargets(call);
    const jobs = readJobs(call);
    const save = (report: GradingReport) => saveReport(ofSubmission(report), targets);
    await using jail = call.has("untrusted")
      ? await openJail(call, [folder, ...targets.map(({ file }) => dirname(file))])
      : undefined;
    const options = {
      ...readOptions(call, jail),
      jobs,
      capacity: call.value("jobs") === undefined ? capacityMeter() : undefined,
      onProgress: showProgress(call, style),
      onReport: save,
      signal: stop.signal,
      nameOption: asFlag,
    };
    const unbuilt = call.has("build") ? await build(call, options, jail) : undefined;
    if (unbuilt !== undefined) printError(`ovid: ${unbuilt}`);
    const grading = agents !== undefined
      ? gradeAgents(folder, { ...options, submission: agents })
      : unbuilt === undefined
      ? gradeFolder(folder, options)
      : reportFailedBuild(folder, unbuilt);
    // Grading throws only for the user's input: the folder, its points.json, or a file that cannot
    // be written. So its errors count as wrong usage.
    const report = ofSubmission(await grading.catch(blameUser));
    if (unbuilt !== undefined) save(report);
    if (call.has("json")) print(jsonText(jsonReport(report)).trimEnd());
    else printRaw(formatSummary(report, style));
    if (await needsBuild(call, report)) {
      printError("ovid: no test passes, and ./build was not run; --build runs it first");
    }
    if (report.interrupted) return signalled;
    if (report.tests.some(({ verdict }) => verdict === "ungraded")) return ungradedCode;
    return allPass(report) ? exitCodes.fine : exitCodes.failure;
  },
};

interface Target {
  readonly file: string;
  readonly write: ReportWriter;
}

function readTargets(call: ParsedArguments): Target[] {
  return (call.value("report")?.split(",") ?? []).map((text) => {
    const [, format = "", file = ""] = /^([^=]*)=(.+)$/s.exec(text) ?? [];
    const write = Object.hasOwn(writers, format) ? writers[format] : undefined;
    if (write !== undefined) return { file, write };
    const expected = `FORMAT=FILE, with one of ${formats}`;
    throw new UsageError(`Cannot use ${quote(text)} for --report, expected ${expected}`);
  });
}

function saveReport(report: GradingReport, targets: readonly Target[]): void {
  const env = (name: string) => Deno.env.get(name);
  for (const { file, write } of targets) {
    try {
      Deno.mkdirSync(dirname(file), { recursive: true });
      updateFile(file, (before) => write(report, { now: Date.now(), env, file, before }));
    } catch (error) {
      throw new UsageError(`Cannot write report ${quote(file)}: ${messageOf(error)}`);
    }
  }
}

async function requireFolder(folder: string): Promise<void> {
  let why = "it is no folder";
  try {
    if ((await Deno.stat(folder)).isDirectory) return;
  } catch (error) {
    why = describeFileError(error, "folder");
  }
  throw new UsageError(`Cannot read folder ${JSON.stringify(folder)}: ${why}`);
}

function serversFolder(call: ParsedArguments): string | undefined {
  const processFile = call.value("process");
  return processFile === undefined ? undefined : dirname(processFile);
}

/**
 * Opens a jail for the submission, without network access if this machine has network namespaces.
 *
 * @param hidden The folders of the grader, which the submission must not be able to open.
 */
async function openJail(call: ParsedArguments, hidden: readonly string[]): Promise<Jail> {
  requireUnix("use --untrusted");
  const submission = serversFolder(call);
  if (submission === undefined) throw new UsageError("Cannot use --untrusted without --process");
  const jail = await Jail.open(submission).catch((error) => {
    throw new UsageError(`Cannot use --untrusted: ${messageOf(error)}`);
  });
  const problem = await whyNotHidden(jail, submission, hidden);
  if (problem !== undefined) {
    await jail[Symbol.asyncDispose]();
    throw new UsageError(problem);
  }
  if (!keepLoopbackOnly()) {
    printError(
      "ovid: the submission can use the network: this machine has no network namespaces",
    );
  }
  return jail;
}

async function whyNotHidden(
  jail: Jail,
  submission: string,
  folders: readonly string[],
): Promise<string | undefined> {
  for (const folder of folders) Deno.mkdirSync(folder, { recursive: true });
  const copied = Deno.realPathSync(submission);
  const inside = folders.find((path) =>
    !relative(copied, Deno.realPathSync(path)).startsWith("..")
  );
  if (inside !== undefined) {
    return `Cannot hide ${quote(inside)} from the submission: it is in the submission's folder`;
  }
  const open = await jail.reaches([...folders, submission].map((path) => resolve(path)));
  if (open.length === 0) return undefined;
  return `Cannot hide ${open.map(quote).join(", ")} from the submission: every user can open it, ` +
    "expected a folder of your own with chmod 700";
}

/** Runs ./build, if there is one. Returns why it failed, with its last output. */
async function build(
  call: ParsedArguments,
  { timeoutMs = timeoutMsDefault, signal }: Pick<GradeOptions, "timeoutMs" | "signal">,
  jail: Jail | undefined,
): Promise<string | undefined> {
  const folder = serversFolder(call);
  if (folder === undefined) throw new UsageError("Cannot use --build without --process");
  if (!await isFile(join(folder, "build"))) return undefined;
  const why = await runBuild({ folder: jail?.folder ?? folder, msMax: timeoutMs, jail, signal });
  return why === undefined || signal?.aborted ? undefined : `Cannot build ${quote(folder)}: ${why}`;
}

async function needsBuild(
  call: ParsedArguments,
  { tests, interrupted }: GradingReport,
): Promise<boolean> {
  const folder = serversFolder(call);
  if (folder === undefined || call.has("build") || interrupted) return false;
  if (tests.length === 0 || tests.some(({ verdict }) => verdict === "correct")) return false;
  return await isFile(join(folder, "build"));
}

function readOptions(call: ParsedArguments, jail: Jail | undefined) {
  const config = call.value("config");
  if (call.has("simulated")) {
    refuseFlags(call, ["sandbox"], "with --simulated, whose steps cannot wait for it");
  }
  const answerS = call.integer("answer-timeout", 1, 1_000_000);
  return {
    ...readMasterOptions(call, jail),
    ...call.has("simulated") ? simulated : {},
    submission: call.value("submission-id") ?? basename(resolve(serversFolder(call) ?? "")),
    config: config && resolve(config),
    answerMsMax: answerS && answerS * 1000,
    lab: readLab(call),
    onWait(why: string) {
      if (Deno.stderr.isTerminal()) writeAll(Deno.stderr, "\r\x1b[K");
      printError(`ovid: ${printable(why)}`);
    },
  };
}

function readJobs(call: ParsedArguments): number {
  const jobs = call.integer("jobs", 1, jobsMax);
  const why = call.value("process") !== undefined
    ? "with --process, scripts run one at a time: the servers have fixed ports and share a folder"
    : call.has("simulated")
    ? "with --simulated, scripts run one at a time: they never wait"
    : undefined;
  if (why !== undefined) {
    if (jobs !== undefined && jobs > 1) printError(`ovid: ${why}`);
    return 1;
  }
  if (jobs !== undefined) return jobs;
  // Run one script at a time, since parallel scripts would not keep to the ports that the user
  // chose.
  if (call.value("port-offset") !== undefined) return 1;
  const perProcessor = call.value("agents") === undefined ? scriptsPerProcessor : 1;
  const inMemory = Math.floor(availableMemory() / jobBytes);
  return Math.max(1, Math.min(perProcessor * navigator.hardwareConcurrency, inMemory));
}

// Prints a line for each test, in order. A terminal also gets a progress bar, which the next line
// replaces.
function showProgress(
  call: ParsedArguments,
  style: ReportStyle,
): (progress: GradingProgress) => void {
  const bar = Deno.stderr.isTerminal();
  return (progress) => {
    if (bar) writeAll(Deno.stderr, "\r\x1b[K");
    if (progress.kind === "ended" && !call.has("json")) {
      printRaw(formatResult(progress.result, style));
    }
    // A postponed test holds back the results of all later ones, so say why the output pauses.
    if (progress.kind === "postponed" && !call.has("json")) {
      const what = progress.run === undefined
        ? "cannot run beside other tests, and will run alone"
        : "did not pass, and will run again alone";
      printError(`ovid: ${printable(progress.name)} ${what}`);
    }
    if (bar && progress.running.length > 0) writeAll(Deno.stderr, formatBar(progress));
  };
}

function formatBar({ done, total, running }: GradingProgress): string {
  const width = 24;
  const filled = Math.round(done * width / total);
  const more = running.length > 1 ? ` and ${running.length - 1} more` : "";
  const line = `[${"#".repeat(filled).padEnd(width, ".")}] ${done} of ${total} ${
    running[0]
  }${more}`;
  // Cut the bar to the terminal's width, since only the last row of a wrapped line can be erased.
  return printable(line).slice(0, (Deno.consoleSize().columns || 80) - 1);
}
