// `ovid sim compare`: what protocols cost with the same clients and the same faults, as a table, as
// CSV and as plots.

import { dirname } from "@std/path";
import { messageOf } from "../../../core/error.ts";
import { csvLine } from "../../../core/text/csv.ts";
import { printable } from "../../../core/text/escape.ts";
import { plural, shellWord } from "../../../core/text/wording.ts";
import { type Axis, parseAxis, pointsOf } from "../../../sim/compare/axes.ts";
import { figuresFor } from "../../../sim/compare/figures.ts";
import { failuresOf, type SweepResults, verdictOf } from "../../../sim/compare/results.ts";
import {
  figuresTable,
  numbersTable,
  sweepTable,
  type TextTable,
} from "../../../sim/compare/tables.ts";
import { formatChanges, repeatCommand } from "../../../sim/report/repeat_command.ts";
import { stepsOf } from "../../../sim/scenarios/group/compare.ts";
import { makePlan } from "../../../sim/search/plan.ts";
import {
  drawSeed,
  exitCodes,
  givenByUser,
  type ParsedArguments,
  readSeed,
  UsageError,
} from "../../shell/command.ts";
import { fileError, writeOutput } from "../../shell/files.ts";
import { print, printError } from "../../shell/output.ts";
import { InterruptListener } from "../../shell/signals.ts";
import { readChanges, requirePlan } from "../call.ts";
import { loadProtocols } from "./protocols.ts";
import { describeSetup, runSweep, serveSweep, setupsOf, type SweepPlan } from "./sweep.ts";

/** How many seeds a sweep or a page of plots runs by default, so that it can show their spread. */
const plottedRuns = 10;

/** The most runs of a comparison, which keeps the figures of each in memory. */
const runsMax = 1_000_000;

/** How many failures are listed. */
const listedFailuresMax = 5;

export async function runComparison(call: ParsedArguments): Promise<number> {
  const axes = call.values("vary").map(readAxis);
  const sweep = await readSweep(call, axes);
  if (call.has("worker")) {
    await serveSweep(sweep);
    return exitCodes.fine;
  }
  const csv = call.value("csv");
  const page = call.value("report");
  for (const path of [csv, page]) if (path !== undefined) await requireFolderOf(path);
  const sameFaults = await haveSameFaults(sweep);
  const measurements = await runSweep(sweep);
  if (measurements === undefined) return sweep.interruption.code ?? exitCodes.failure;
  const figures = figuresFor(measurements.flatMap(({ runs }) => runs));
  const comparison = { axes, figures, measurements };
  if (call.has("json")) print(formatJson(sweep, comparison, sameFaults));
  else printComparison(sweep, comparison, sameFaults);
  if (csv !== undefined) {
    await write(csv, numbersTable(comparison).map((row) => `${csvLine(row)}\n`).join(""));
  }
  if (page !== undefined) {
    // The plotting library is large, and no other command needs it.
    const { plotsPage } = await import("../../../web/plots/page.ts");
    const words = [...sweep.words, ...sweep.runsPlugins ? ["--run-plugins"] : []];
    await write(page, plotsPage(comparison, `ovid sim compare ${words.map(shellWord).join(" ")}`));
  }
  const isFine = measurements.every((each) => verdictOf(each) === "fine");
  return isFine ? exitCodes.fine : exitCodes.failure;
}

function readAxis(text: string): Axis {
  try {
    return parseAxis(text);
  } catch (error) {
    throw new UsageError(`Cannot use ${JSON.stringify(text)} for --vary: ${messageOf(error)}`);
  }
}

async function readSweep(call: ParsedArguments, axes: readonly Axis[]): Promise<SweepPlan> {
  const [, ...operands] = call.operands;
  if (operands.length === 0) {
    throw new UsageError("There is nothing to compare. Name some protocols or grid files");
  }
  const seed = call.value("seed");
  const first = seed === undefined ? drawSeed() : readSeed(seed);
  const changes = readChanges(call);
  const points = givenByUser(() => pointsOf(axes));
  if (changes.sizes?.clients !== undefined && axes.some(({ name }) => name === "clients")) {
    throw new UsageError("Cannot both set and vary clients. Leave out one of them");
  }
  const isPlotted = axes.length > 0 || call.value("report") !== undefined;
  const runs = call.integer("runs", 1, Math.floor(runsMax / operands.length / points.length)) ??
    (isPlotted ? plottedRuns : 1);
  return {
    setups: setupsOf(await loadProtocols(operands, axes, call), points),
    first,
    runs,
    changes,
    jobs: call.integer("jobs", 1, 256) ?? navigator.hardwareConcurrency,
    words: [
      ...operands,
      ...call.values("vary").flatMap((text) => ["--vary", text]),
      ...formatChanges(changes),
      `--seed=${first}`,
      `--runs=${runs}`,
    ],
    runsPlugins: call.has("run-plugins"),
    interruption: new InterruptListener(),
  };
}

/** Finds a mistyped path before the runs, which may take long. */
async function requireFolderOf(path: string): Promise<void> {
  await Deno.stat(dirname(path)).catch((error) => {
    throw fileError(`write ${JSON.stringify(path)}`, error, "folder");
  });
}

async function write(path: string, text: string): Promise<void> {
  await writeOutput(path, text);
  printError(`wrote ${path}`);
}

/**
 * Whether the first seed gives all protocols the same faults at each point.
 *
 * @throws {UsageError} if a setup cannot run.
 */
async function haveSameFaults({ setups, first, changes }: SweepPlan): Promise<boolean> {
  const faults = new Map<unknown, Set<string>>();
  for (const setup of setups) {
    const scenario = await setup.scenario();
    requirePlan(scenario, first, changes);
    const { profile, schedule } = makePlan(scenario, first, changes);
    faults.getOrInsert(setup.point, new Set()).add(JSON.stringify([profile, schedule]));
  }
  return faults.values().every(({ size }) => size === 1);
}

function formatJson(
  { first, runs }: SweepPlan,
  { figures, measurements }: SweepResults,
  sameFaults: boolean,
): string {
  const rows = measurements.map((each) => ({
    protocol: each.protocol,
    values: Object.fromEntries(each.point),
    verdict: verdictOf(each),
    failed: failuresOf(each).map(({ seed }) => seed),
    figures: Object.fromEntries(figures.map(({ id, of }) => [id, of(each.runs) ?? null])),
  }));
  return JSON.stringify({ seed: String(first), runs, sameFaults, rows });
}

function printComparison(sweep: SweepPlan, comparison: SweepResults, sameFaults: boolean): void {
  const { first, runs, changes } = sweep;
  const seeds = runs === 1 ? `seed ${first}` : `seed ${first} and up, ${runs} runs`;
  const hint = changes.without === undefined ? ", with faults; --without all leaves them out" : "";
  print(`${seeds}${hint}`);
  const table = comparison.axes.length > 0
    ? sweepTable(comparison)
    : [...figuresTable(comparison), ...criticalPathsOf(sweep)];
  for (const line of aligned(table)) print(line);
  if (!sameFaults) {
    print("\nThe faults differ, because the boxes, timers or spared faults of these protocols do");
  }
  printFailures(sweep, comparison);
}

/** The rows of the message delays and syncs of one operation, if only replicas are compared. */
function criticalPathsOf({ setups }: SweepPlan): TextTable {
  const paths = setups.flatMap(({ protocol: { replica } }) => replica ? stepsOf(replica) : []);
  return paths.length < setups.length ? [] : [
    ["message delays of an operation, all being well", ...paths.map(({ delays }) => `${delays}`)],
    ["syncs in its way", ...paths.map(({ syncs }) => `${syncs}`)],
  ];
}

/** The lines of a table whose first column has names, and whose others have numbers. */
function aligned(table: TextTable): string[] {
  const rows = table.map((row) => row.map(printable));
  const widths = rows[0]?.map((_, at) => Math.max(...rows.map((row) => row[at]?.length ?? 0)));
  const pad = (cell: string, at: number) =>
    at === 0 ? cell.padEnd(widths?.[at] ?? 0) : cell.padStart(widths?.[at] ?? 0);
  return rows.map((row) => `  ${row.map(pad).join("  ")}`);
}

function printFailures({ setups, changes }: SweepPlan, { measurements }: SweepResults): void {
  const failures = measurements.flatMap((each, at) => {
    const [sample] = failuresOf(each);
    const setup = setups[at];
    return sample && setup ? { setup, sample } : [];
  });
  for (
    const { setup, sample: { seed, verdict, failure = "" } } of failures.slice(0, listedFailuresMax)
  ) {
    print(`\n${describeSetup(setup)}, seed ${seed}, ${verdict}: ${failure.split("\n", 1)[0]}`);
    if (setup.protocol.replica !== undefined) continue;
    const how = setup.point.length === 0 ? "" : " write these values into the grid, and";
    print(`For its story,${how} run: ${repeatCommand(setup.protocol.operand, seed, changes)}`);
  }
  const more = failures.length - listedFailuresMax;
  if (more > 0) print(`\nSeeds also fail in ${plural(more, "more row")}`);
}
