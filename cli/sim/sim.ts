// `ovid sim`: runs a grid of agents in virtual time with every kind of fault, from a seed.

import { join, resolve } from "@std/path";
import { formatCount, inColumns, plural } from "../../core/text/wording.ts";
import { messageOf } from "../../core/error.ts";
import { decodeSavedText } from "../../core/config/saved_text.ts";
import type { ReportedRun } from "../../web/viewer/page.ts";
import { historyLines } from "../../sim/checker/history.ts";
import { diagramSvg } from "../../sim/report/diagram/svg.ts";
import { diagramEventsMaxDefault } from "../../sim/report/diagram/layout.ts";
import { ownEventsOf } from "../../sim/report/own_story.ts";
import { Guide, type SeedTrial } from "../../sim/search/guide.ts";
import { mermaidText } from "../../sim/report/diagram/mermaid.ts";
import { formatEvent, formatMs, type WorldEvent } from "../../sim/world/event.ts";
import { type RehearsalBaseline, repeatCommand } from "../../sim/report/repeat_command.ts";
import { findInevitable } from "../../sim/search/inevitable.ts";
import { type Result, runScenario } from "../../sim/search/run.ts";
import { builtInScenarios, caseScenarios } from "../../sim/scenarios/registry.ts";
import { shrink, type Shrunk, shrunkStoryLines } from "../../sim/search/shrink.ts";
import { isFailure, sometimesRunsMin, Summary } from "../../sim/report/summary.ts";
import {
  type Command,
  drawSeed,
  exitCodes,
  type ParsedArguments,
  readSeed,
  refuseFlags,
  UsageError,
  verdictCodes,
} from "../shell/command.ts";
import { writeOutput } from "../shell/files.ts";
import { runBatch, serveSeeds } from "./batch.ts";
import { workOnOtherMachine } from "./kept_reads.ts";
import { type SeedBatch, trialOf } from "./trial.ts";
import { changeFlags, findScenario, readChanges, requirePlan } from "./call.ts";
import { InterruptListener } from "../shell/signals.ts";
import {
  formatFailure,
  formatHeadline,
  formatMissed,
  formatRun,
  formatSummary,
  formatUnjudged,
  type SummaryCountOptions,
  tellDates,
  tellFailure,
} from "../../sim/report/report.ts";
import { ProgressLine } from "../shell/progress.ts";
import { screenForPool, ShrinkPool } from "./shrink_pool.ts";
import { RunRecorder } from "./passed_run.ts";
import { runPluginsFlag } from "./grid_scenario.ts";
import { runComparison } from "./compare/compare.ts";
import { loadUntested, reportUntested } from "./untested.ts";
import type { Untested } from "../../sim/simulate/untested.ts";
import { muteAgents, print, printError } from "../shell/output.ts";

/** How many failures of a batch are listed, each with its command. */
const listedFailuresMax = 10;

const scenarioList = inColumns(
  [...builtInScenarios.values()].map(({ name, doc }) => [`  ${name}`, doc]),
);

/** The names of the exact cases, wrapped into lines for the help. */
const caseList = [...caseScenarios.keys()].join(", ").match(/.{1,116}(?:, |$)/g) ?? [];

export const command: Command = {
  name: "sim",
  synopsis: "GRID|SCENARIO [SEED]",
  doc:
    `\`ovid sim grid.json --runs 100\` tests your own service with generated clients, crashes and lost messages. The grid
file may name invariants and a workload under "simulation": see docs/testing/simulation.md. The seed, an unsigned 64-bit
number, decides everything in a run, on every machine. Without SEED, a random one is used and printed.
Plugins run in this program, with your permissions. A grid that asks for a sandbox needs --run-plugins.

SCENARIO is a module with \`export default defineScenario({ ... })\`, or a built-in one:
${scenarioList.join("\n")}

In these exact cases, only the named fault happens:
${caseList.map((line) => `  ${line.trimEnd()}`).join("\n")}

A module may also export a replica from \`makeVrReplica\` or \`makePaxosMember\`, to run in the scenario vr or paxos.
\`ovid sim compare A B\` runs protocols or grids with the same clients and faults, and prints their messages and latencies.
--vary takes size, loss, delay, regions, clients or AGENT.ATTR: see docs/teaching/plots.md.

Exit codes: 0 fine, 10 something happened that must never happen, 11 something that must happen did not, 12 a seed
does not always give the same run, 1 a history is too hard to judge or a batch of ${sometimesRunsMin} seeds and more has not
reached what it should, or with --fail-on-untested something is untested, 2 wrong usage, such as a bad seed.`,
  words: [...builtInScenarios.keys(), ...caseScenarios.keys(), "compare"],
  operands: [1, 8],
  alternatives: [["guided", "steps"], ["from", "apply-to"]],
  repeatable: ["accept-untested", "vary"],
  flags: {
    "--seed N": "Seed of a comparison, or in place of SEED; default: random",
    "--vary NAME=VALUE,...": "Compare at each of these values; several give all combinations",
    "--csv FILE": "Write all figures of a comparison to FILE",
    "--from OLD_GRID":
      "Rehearse an upgrade: start with the code of OLD_GRID, and upgrade the boxes one by one",
    "--apply-to GRID": "Rehearse `ovid apply`: start with GRID, and change it while it runs",
    "--lost BOX,...": "With --apply-to: these boxes go down for good before the change",
    "--idle": "With --apply-to: make the change without clients and invariants",
    "--runs N": "Run N seeds, counting up from SEED",
    "--seconds S": "Start no new seed after S seconds",
    "--guided": "Aim more faults at moments that few runs have reached; for long searches",
    "--until-failure":
      "Start no new seed after a failure; go on after a history that is too hard to judge",
    "--fail-on-untested KIND":
      "Fail if `lines` of handlers never ran, or `requests` never changed anything; or for `all`",
    "--accept-untested ITEM,...":
      "With --fail-on-untested: let these pass, each FILE, FILE:LINE, FILE:FIRST-LAST or AGENT.REQUEST",
    "--jobs N": "Number of processes; default: one per processor",
    "--shrink": "Shorten a failure as far as possible; another seed may show it in a shorter run",
    "--check-determinism": "Run each seed twice, and show the first step that differs",
    "--counts": "Print the counters of faults, notes and messages",
    "--parts":
      "Show the parts of agents with boxes: in a story, a diagram and a report, and all counts",
    "--trace FILE": "Write every event of the run to FILE",
    "--history FILE": "Write the clients' calls and answers to FILE, as JSON lines",
    "--diagram FILE":
      "Draw the run, or the first failure of several, as an SVG; after --shrink if given",
    "--report FILE":
      "Write the run as a page to click through; for --runs a folder, with a page for each failure; for a comparison, its plots",
    "--against FILE": "Show another run beside it in the report, as --trace FILE.jsonl wrote it",
    "--mermaid": "Print the drawing as Mermaid text, and nothing else",
    "--json": "Print the results as JSON, one line per seed",
    ...changeFlags,
    ...runPluginsFlag,
    // Hidden: makes this process a worker, which reads one seed per line from standard input.
    "--worker": "",
    // Hidden: the worker also reports which source lines its runs reach.
    "--count-lines": "",
    // Hidden: packages in the worker see a different simulated machine; see kept_reads.ts.
    "--other-machine": "",
  },
  examples: {
    "ovid sim examples/service/grid.json 1 --runs 10": "Ten runs of a service",
    "ovid sim kvs 1 --runs 1000": "The seeds 1 to 1000, on all processors",
    "ovid sim kvs 1 --guided --seconds 2": "A search that learns where to strike; give it a night",
    "ovid sim examples/guide/03_counter/broken.json 2 --shrink": {
      doc: "The shortest run with this failure",
      code: 10,
    },
    "ovid sim examples/guide/11_upgrade/repaired.json 1 --from examples/guide/11_upgrade/old.json --runs 20":
      "A rolling upgrade among all other faults",
    "ovid sim examples/growing/five.json 1 --apply-to examples/growing/one.json":
      "A change from one box to five, with crashes at its stages",
    "ovid sim compare paxos vr --seed 1": "Two protocols under the same faults",
    "ovid sim compare examples/caspaxos/regions.json vr --vary size=3,5 --without all --seed 1 --runs 2":
      "A protocol of your own beside Ovid's, at two sizes",
    "ovid sim compare examples/guide/05_two_copies/repaired.json examples/guide/06_majorities/repaired.json --runs 20":
      "Messages and latencies of agents of your own",
  },
  async run(call) {
    const [name = "", seed = call.value("seed")] = call.operands;
    const from = readOrigin(call);
    if (name === "compare") {
      refuseFlags(call, notCompared, "in a comparison");
      return runComparison(call);
    }
    refuseFlags(call, ["vary", "csv"], `outside a comparison. Run: ovid sim compare ${name}`);
    if ((call.value("seed") ?? seed) !== seed) {
      throw new UsageError(`Cannot use --seed beside the seed ${seed}. Leave out one of them`);
    }
    if (call.operands.length > 2) {
      throw new UsageError(
        `Cannot use ${call.operands[2]} as a second seed. For several seeds, add --runs N`,
      );
    }
    const first = seed === undefined ? drawSeed() : readSeed(seed);
    const untested = await loadUntested(name, from, call);
    const scenario = from === undefined
      ? untested?.scenario ?? await findScenario(name, call)
      : await (await import("./rehearsal.ts")).loadRehearsal(name, from, call);
    const batch = readBatch(call, { scenario, name, from, first, lines: untested?.coverage });
    if (call.has("worker")) {
      const serve = call.has("other-machine") ? workOnOtherMachine : serveSeeds;
      await (call.has("shrink") ? screenForPool : serve)(batch);
      return exitCodes.fine;
    }
    if (batch.guide !== undefined && batch.runsMax === 1) {
      throw new UsageError("Cannot use --guided for one run: add --runs N or --seconds S");
    }
    requirePlan(scenario, first, batch.changes);
    const code = batch.runsMax === 1
      ? await runSeed(batch, call)
      : await runSeeds(batch, call, untested);
    return batch.interruption.code ?? code;
  },
};

function readOrigin(call: ParsedArguments): RehearsalBaseline | undefined {
  const from = call.value("from");
  const to = call.value("apply-to");
  if (to !== undefined) {
    return { to, lost: call.value("lost")?.split(",") ?? [], isIdle: call.has("idle") };
  }
  refuseFlags(call, ["lost", "idle"], "without --apply-to GRID");
  return from === undefined ? undefined : { from };
}

/** Builds the batch from the flags that say how many seeds run, and how. */
function readBatch(
  call: ParsedArguments,
  subject: Pick<SeedBatch, "scenario" | "name" | "from" | "first" | "lines">,
): SeedBatch {
  const { scenario, first } = subject;
  const runs = call.integer("runs", 1, 1_000_000_000);
  const seconds = call.integer("seconds", 1, 1_000_000);
  const jobs = call.integer("jobs", 1, 256) ?? navigator.hardwareConcurrency;
  const interruption = new InterruptListener();
  const changes = readChanges(call);
  return {
    ...subject,
    runsMax: runs ?? (seconds === undefined ? 1 : Infinity),
    msMax: seconds === undefined ? Infinity : 1000 * seconds,
    untilFailure: call.has("until-failure"),
    jobs,
    changes,
    guide: call.has("guided") ? new Guide(scenario, { seed: first, changes }) : undefined,
    runsPlugins: call.has("run-plugins"),
    twice: call.has("check-determinism"),
    showsParts: call.has("parts"),
    interruption,
  };
}

const showsAllCounts = (call: ParsedArguments): boolean => call.has("counts") || call.has("parts");

function countOptions({ scenario }: SeedBatch, call: ParsedArguments): SummaryCountOptions {
  return { scenario, askForAll: showsAllCounts(call) ? undefined : "add --counts" };
}

/** The flags that `ovid sim compare` refuses. */
const notCompared = [
  "from",
  "apply-to",
  "fail-on-untested",
  "accept-untested",
  "seconds",
  "guided",
  "until-failure",
  "shrink",
  "check-determinism",
  "counts",
  "parts",
  "trace",
  "history",
  "diagram",
  "against",
  "mermaid",
];

/** A result as one line of JSON, without `finding`, which is internal. */
const formatJson = (result: Result): string => JSON.stringify({ ...result, finding: undefined });

/** Runs `act` with the agents' `console.log` muted, as a repeated run or a batch needs. */
async function quietly<T>(act: () => T | Promise<T>): Promise<T> {
  using _silence = muteAgents();
  return await act();
}

const formatQuietly = (...args: Parameters<typeof formatFailure>): Promise<string> =>
  quietly(() => formatFailure(...args));

async function runSeed(batch: SeedBatch, call: ParsedArguments): Promise<number> {
  const { first: seed, changes } = batch;
  const trial = { seed, changes };
  const mermaid = call.has("mermaid");
  const against = call.value("against");
  if (against !== undefined && call.value("report") === undefined) {
    throw new UsageError("Cannot use --against without --report FILE");
  }
  // With --mermaid, standard output carries only the drawing, whose title names the seed.
  const say = mermaid ? printError : print;
  const muteIfNeeded = mermaid || call.has("json") ? quietly : (act: () => Promise<void>) => act();
  if (!mermaid && !call.has("json") && call.operands[1] === undefined) say(`seed ${seed}`);
  await quietly(() => writeRecords(batch, call));
  let result: Result | undefined;
  const recorder = new RunRecorder(batch.scenario);
  const progress = new ProgressLine();
  const onSlowSeed = (text: string) => progress.showOrLog(() => text);
  const onFirstFailure = (text: string) => progress.announce(text);
  const recorded = { ...batch, scenario: recorder.scenario, onSlowSeed, onFirstFailure };
  await muteIfNeeded(() => runBatch(recorded, (each) => result = each));
  progress.end();
  if (result === undefined) return exitCodes.failure;
  if (call.has("json")) print(formatJson(result));
  else if (result.verdict === "fine") {
    const sentences = showsAllCounts(call) ? undefined : recorder.describe(result, changes);
    if (!mermaid) say(formatRun(result, batch.scenario, sentences));
  } else if (call.has("shrink")) say(formatHeadline(batch, result, changes));
  else say(await formatQuietly(batch, result, changes));
  const shrunk = call.has("shrink") ? await shrinkAndPrint(batch, result, say) : undefined;
  await draw(call, batch, shrunk ?? trial);
  const report = call.value("report");
  if (report !== undefined) {
    await writeReport(report, batch, shrunk ?? trial, {
      findsInevitable: true,
      against,
      isShrunk: shrunk !== undefined,
    });
    if (!mermaid && !call.has("json")) say(`wrote ${report}`);
  }
  return verdictCodes[result.verdict];
}

async function runSeeds(
  batch: SeedBatch,
  call: ParsedArguments,
  untested: Untested | undefined,
): Promise<number> {
  const { scenario, name, from, first, guide } = batch;
  const changesOf = (result: Result) => trialOf(batch, result).changes;
  const oneRunFlags = ["trace", "history", "against", "mermaid"];
  refuseFlags(call, oneRunFlags, "for more than one run. Leave out --runs and --seconds");
  const json = call.has("json");
  if (!json) print(`seed ${first} and up`);
  const summary = new Summary(scenario);
  const progress = new ProgressLine();
  const done = () =>
    `${summary.runs}${batch.runsMax === Infinity ? "" : ` of ${batch.runsMax}`} seeds`;
  const onSlowSeed = (text: string) => progress.showOrLog(() => `${done()}; ${text}`);
  const show = (result: Result) => {
    summary.add(result);
    if (json) print(formatJson(result));
    progress.show(() =>
      `${done()}, ${formatCount(summary.events / progress.seconds)} events a second, ` +
      plural(summary.failed, "failure")
    );
  };
  const onFirstFailure = (text: string) => progress.announce(text);
  await quietly(() => runBatch({ ...batch, onSlowSeed, onFirstFailure }, show));
  progress.end();
  const failures = summary.failures.filter(isFailure);
  const unjudged = summary.failures.filter((result) => !isFailure(result));
  const [failure] = failures;
  const shrinks = call.has("shrink") && !batch.interruption.signal.aborted;
  if (!json) {
    for (const each of failures.slice(0, listedFailuresMax)) {
      print(formatHeadline(batch, each, changesOf(each)));
    }
    const more = failures.length - listedFailuresMax;
    if (more > 0) print(`and ${more} more`);
    if (failure !== undefined && !shrinks) {
      print(`\n${await formatQuietly(batch, failure, changesOf(failure))}\n`);
    }
    print(formatSummary(summary, progress.seconds, countOptions(batch, call), guide?.reached));
    if (unjudged.length > 0) {
      const listed = unjudged.slice(0, listedFailuresMax);
      const commands = listed.map((each) => repeatCommand(name, each.seed, changesOf(each), from));
      print(`\n${formatUnjudged(unjudged.length, commands)}`);
    }
  } else if (summary.missed.length > 0) printError(`ovid: ${formatMissed(summary.missed)}`);
  if (failure === undefined) {
    const isUntested = untested !== undefined && !batch.interruption.signal.aborted &&
      reportUntested(untested, summary, call);
    return isUntested || summary.missed.length + unjudged.length > 0
      ? exitCodes.failure
      : exitCodes.fine;
  }
  const shrunk = shrinks ? await shrinkAndPrint(batch, failure, print) : undefined;
  const drawn = shrunk ?? trialOf(batch, failure);
  await draw(call, batch, drawn);
  const folder = call.value("report");
  const reported = folder === undefined ? [] : failures.slice(0, listedFailuresMax);
  for (const [index, each] of reported.entries()) {
    const trial = index === 0 ? drawn : trialOf(batch, each);
    // Several runs of a guided search may have the same seed.
    const file = each.script === undefined ? `${each.seed}.html` : `${each.seed}_${index}.html`;
    await Deno.mkdir(`${folder}`, { recursive: true });
    await writeReport(join(`${folder}`, file), batch, trial, { isShrunk: trial === shrunk });
  }
  if (folder !== undefined && !json) print(`wrote reports to ${folder}`);
  return verdictCodes[failure.verdict];
}

/** Shrinks a failure and prints the result. Returns undefined if there is nothing to shrink. */
async function shrinkAndPrint(
  batch: SeedBatch,
  failed: Result,
  say: (text: string) => void,
): Promise<Shrunk | undefined> {
  const { scenario, interruption } = batch;
  const { seed, changes } = trialOf(batch, failed);
  if (failed.verdict === "fine" || failed.verdict === "determinism") {
    const why = failed.verdict === "fine" ? "fine" : "not the same twice";
    say(`\nThere is nothing to shrink: the run is ${why}`);
    return undefined;
  }
  const progress = new ProgressLine();
  const found = (best: Shrunk) => {
    progress.end();
    const command = repeatCommand(batch.name, String(best.seed), best.changes, batch.from);
    printError(`so far ${plural(best.result.events, "event")}: ${command}`);
  };
  const tried = async (runs: number) => {
    progress.show(() => `shrinking, ${runs} runs; Ctrl-C shows the shortest so far`);
    await interruption.look();
  };
  const { signal } = interruption;
  const shrunk = await quietly(async () => {
    using _listening = interruption.listen();
    await using screen = new ShrinkPool(batch);
    return await shrink(scenario, seed, changes, { tried, found, screen, signal });
  });
  progress.end();
  const result = runScenario(scenario, shrunk.seed, {
    changes: shrunk.changes,
    storyLines: shrunkStoryLines,
  });
  say(`\nShrunk in ${plural(shrunk.runs, "run")} to ${plural(result.events, "event")}:\n`);
  if (shrunk.seed !== seed) {
    say(`Seed ${shrunk.seed} fails in the same way as seed ${seed}, in a shorter run.\n`);
  }
  say(await formatQuietly(batch, result, shrunk.changes, { isShrunk: true }));
  return shrunk;
}

/** Whether drawings show the parts of agents with `boxes`. Built-in scenarios test those parts. */
const drawsParts = ({ name, showsParts = false }: SeedBatch) =>
  showsParts || builtInScenarios.has(name);

async function draw(
  call: ParsedArguments,
  batch: SeedBatch,
  { seed, changes }: SeedTrial,
): Promise<void> {
  const path = call.value("diagram");
  if (path === undefined && !call.has("mermaid")) return;
  const { scenario } = batch;
  using _silence = muteAgents();
  let events: WorldEvent[] = [];
  const observer = (event: WorldEvent) => void events.push(event);
  const result = runScenario(scenario, seed, {
    changes,
    observer,
    flying: observer,
    // For a long run, draw the events behind the contradictory answers, not the last events.
    storyLines: diagramEventsMaxDefault,
    story: (story) => events = [...story],
  });
  const own = drawsParts(batch) ? undefined : ownEventsOf(scenario, result, changes);
  const { failure, storyTitle } = own === undefined ? result : { ...result, storyTitle: undefined };
  const title = `${scenario.name} ${seed}${storyTitle === undefined ? "" : `: ${storyTitle}`}`;
  // A grid's own events omit what its clients type and print, so the arrows show fields.
  const options = { title, showsFields: own !== undefined, ...failure && { failure } };
  if (path !== undefined) await write(path, diagramSvg(own ?? events, options));
  if (call.has("mermaid")) print(mermaidText(own ?? events, options).trimEnd());
}

/** Reads the trace of an earlier run, for --against. */
async function readEarlierRun(path: string): Promise<ReportedRun> {
  const { readTrace } = await import("../../web/viewer/replay.ts");
  try {
    return { trace: readTrace(decodeSavedText(await Deno.readFile(path), path)), command: path };
  } catch (error) {
    throw new UsageError(`Cannot compare with ${JSON.stringify(path)}: ${messageOf(error)}`);
  }
}

/** Writes the page of --report. Its modules load on demand, since few runs need them. */
async function writeReport(
  path: string,
  batch: SeedBatch,
  { seed, changes }: SeedTrial,
  { findsInevitable = false, against, isShrunk = false }: {
    /** Whether the run is a shrunk one, whose story may be longer. */
    readonly isShrunk?: boolean;
    /** Whether to find out when a failure became inevitable, which takes a few dozen runs. */
    readonly findsInevitable?: boolean;
    /**
     * The trace file of a run to show beside this one. Default: a run that began in the same way
     * and did not fail.
     */
    readonly against?: string | undefined;
  } = {},
): Promise<void> {
  const [{ traceRun }, { reportPage }, { momentsUntilFailure, readRun }] = await Promise.all([
    import("../../web/viewer/trace.ts"),
    import("../../web/viewer/page.ts"),
    import("../../web/viewer/run.ts"),
  ]);
  const { scenario, name, from } = batch;
  const command = repeatCommand(name, String(seed), changes, from);
  using _silence = muteAgents();
  let trace = traceRun(scenario, seed, changes);
  let other = against === undefined ? undefined : await readEarlierRun(against);
  if (trace.head.verdict === "safety" && findsInevitable) {
    const progress = new ProgressLine();
    let runs = 0;
    const tried = () => progress.show(() => `when it became inevitable, ${++runs} runs`);
    const moments = momentsUntilFailure(readRun(trace, command));
    const found = await findInevitable(scenario, seed, changes, moments, tried);
    progress.end();
    trace = { ...trace, head: { ...trace.head, inevitableUs: found.atUs, odds: found.odds } };
    if (other === undefined && found.spared !== undefined) {
      other = {
        trace: traceRun(scenario, seed, { ...changes, fork: found.spared }),
        command: `the same with other chances from ${formatMs(found.spared.atUs)} ms on`,
      };
    }
  }
  const failed = trace.head.verdict === "fine"
    ? undefined
    : runScenario(scenario, seed, { changes, ...isShrunk && { storyLines: shrunkStoryLines } });
  const options = {
    story: failed ? tellFailure(batch, failed, changes).story : [],
    dates: failed?.dates && tellDates(failed.dates),
    other,
    isBeside: against !== undefined,
    showsInternals: drawsParts(batch),
  };
  await writeOutput(path, await reportPage({ trace, command }, options));
}

/** Writes the files of --trace and --history. */
async function writeRecords(
  { scenario, first: seed, changes }: SeedBatch,
  call: ParsedArguments,
): Promise<void> {
  const trace = call.value("trace");
  if (trace?.endsWith(".jsonl")) {
    const { traceLines, traceRun } = await import("../../web/viewer/trace.ts");
    await write(trace, traceLines(traceRun(scenario, seed, changes)).join(""));
  } else if (trace !== undefined) {
    let text = "";
    runScenario(scenario, seed, { changes, observer: (each) => text += `${formatEvent(each)}\n` });
    await write(trace, text);
  }
  const path = call.value("history");
  if (path === undefined) return;
  let lines: string[] = [];
  runScenario(scenario, seed, { changes, history: (calls) => lines = [...historyLines(calls)] });
  await write(path, lines.join(""));
}

async function write(path: string, text: string): Promise<void> {
  await writeOutput(path, text);
  // This goes to standard error, since standard output may carry JSON or Mermaid.
  printError(`wrote ${resolve(path)}`);
}
