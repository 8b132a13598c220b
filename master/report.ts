// Formats the results of a grading: one line for each test, the differences where there are any,
// and a summary; or everything as JSON.

import { green, red } from "@std/fmt/colors";
import { printable, printableEntry, printableLines } from "../core/text/escape.ts";
import { asInCode, type OptionNamer } from "../core/text/option_name.ts";
import type { DiffLine } from "./diff.ts";
import type { ScriptQuestion } from "./script_run.ts";

/**
 * The verdict on a test. `ungraded` means that it could not be judged, through no fault of the
 * server.
 */
export type TestVerdict = "correct" | "wrong" | "timeout" | "error" | "ungraded";

/** A line of a comparison, and the command that it answers where that is known. */
export type ComparedLine = DiffLine & Partial<ScriptQuestion>;

/** Gradescope's values for when students can see a test's result. */
export const visibilities = ["visible", "after_due_date", "after_published", "hidden"] as const;

export type Visibility = typeof visibilities[number];

/** The result of running a test, or of failing to run it. */
export interface TestRun {
  /** The script's path below the folder, without `.input`. */
  readonly name: string;
  readonly verdict: TestVerdict;
  /** How many times the script was run; the last run counts. */
  readonly runs: number;
  readonly ms: number;
  /** Why the test could not run, or errors other than a wrong output. */
  readonly faults: readonly string[];
  /** The master's standard error output, including the problems in `faults`. */
  readonly notes: readonly string[];
  /** The expected and the actual output; undefined if the test did not run. */
  readonly expected?: string;
  readonly actual?: string;
  /** How the output differs from the expected one; undefined if it does not. */
  readonly diff?: readonly ComparedLine[];
  /** Problems in the test's own files that did not invalidate the verdict. */
  readonly warnings?: readonly string[];
  /** How the first run failed, if the script was run again with the pauses. */
  readonly firstRun?: Pick<TestRun, "verdict" | "faults" | "diff">;
}

/** A file that looks like a part of a test, and is not used. */
export interface Skipped {
  /** The file's path below the folder. */
  readonly file: string;
  readonly why: string;
}

export interface TestResult extends TestRun {
  /** The points that the test earned; undefined if it is ungraded. */
  readonly points?: number;
  readonly pointsMax: number;
  readonly visibility: Visibility;
}

/** The results of a folder of tests. */
export interface GradingReport {
  readonly folder: string;
  /** The folder of the servers; undefined for Ovid's own. */
  readonly submission?: string;
  readonly tests: readonly TestResult[];
  readonly ms: number;
  /** Whether the grading was stopped before the last test. */
  readonly interrupted: boolean;
  readonly skipped?: readonly Skipped[];
}

export interface ReportStyle {
  readonly colour: boolean;
  /** Shows the master's notes, and differences in full. */
  readonly verbose: boolean;
  /** How advice names an option; by default as a program writes it. */
  readonly nameOption?: OptionNamer;
}

const contextLines = 2;
const diffLinesMax = 40;
const lineLengthMax = 500;

/** A run with nothing to show but its verdict and its faults. */
export function plainRun(
  name: string,
  verdict: TestVerdict,
  ms: number,
  ...faults: string[]
): TestRun {
  return { name, verdict, runs: 1, ms, faults, notes: faults };
}

/** Whether there are any tests, and all of them pass. */
export function allPass(report: GradingReport): boolean {
  return !report.interrupted && report.tests.length > 0 &&
    report.tests.every(({ verdict }) => verdict === "correct");
}

/** The points that the tests have earned, and the most that they could earn. */
export function sumOf(tests: readonly TestResult[]): { points: number; pointsMax: number } {
  return {
    points: tests.reduce((sum, { points = 0 }) => sum + points, 0),
    pointsMax: tests.reduce((sum, { pointsMax }) => sum + pointsMax, 0),
  };
}

/** A test's line, and the details if it fails. No line feed at the end. */
export function formatResult(result: TestRun, style: ReportStyle): string {
  const { name, verdict, runs, ms, faults, notes, diff, warnings = [] } = result;
  const paint = style.colour ? (verdict === "correct" ? green : red) : String;
  const said = style.verbose ? notes : verdict === "correct" ? [] : faults;
  const lastRun = runs === 2 ? "the second run" : `run ${runs}`;
  const late = verdict === "correct" && runs > 1 ? `, at ${lastRun}` : "";
  return [
    `${printable(name)} ${paint(verdict)}${late} (${seconds(ms)})`,
    ...warnings.map((text) => `  warning: ${printable(text)}`),
    ...said.map((text) => `  ${printableEntry(text, "  ")}`),
    ...diff === undefined ? [] : formatDiff(diff, style),
    ...formatFirstRun(result, style),
  ].join("\n");
}

function formatFirstRun({ firstRun, ...second }: TestRun, style: ReportStyle): string[] {
  if (firstRun === undefined) return [];
  const detailsOf = ({ faults, diff }: Pick<TestRun, "faults" | "diff">) => [
    ...faults.map((text) => `    ${printableEntry(text, "    ")}`),
    ...diff === undefined ? [] : formatDiff(diff, style).map((line) => `  ${line}`),
  ];
  const details = detailsOf(firstRun);
  const heading = `  The first run, without the course's pauses: ${firstRun.verdict}`;
  const isSame = details.join("\n") === detailsOf(second).join("\n");
  return isSame ? [`${heading}, in the same way`] : [heading, ...details];
}

/** The end of a report: the files that were skipped, and a line with the sum. */
export function formatSummary(report: GradingReport, style: ReportStyle): string {
  const skipped = report.skipped?.map(formatSkipped) ?? [];
  return [...skipped, formatSum(report, style)].join("\n");
}

export function formatSkipped({ file, why }: Skipped): string {
  return printable(`Skipped ${JSON.stringify(file)}: ${why}`);
}

function formatSum(report: GradingReport, style: ReportStyle): string {
  const { folder, tests, ms } = report;
  if (tests.length === 0 && !report.interrupted) {
    const { nameOption = asInCode } = style;
    return `No test found in ${printable(JSON.stringify(folder))}, expected files NAME.input and ` +
      `NAME.output, or with ${nameOption("agents")} grid files with a "simulation"`;
  }
  const { passed, ungraded, points, pointsMax } = jsonReport(report);
  const count = [
    `${passed} of ${tests.length} correct`,
    // Omit the points if they only repeat the count, as when there is no points.json.
    ...points === passed && pointsMax === tests.length ? [] : [`${points} of ${pointsMax} points`],
    ...ungraded === 0 ? [] : [`${ungraded} not graded`],
  ].join(", ");
  const paint = style.colour ? (allPass(report) ? green : red) : String;
  const stop = report.interrupted ? "; interrupted" : "";
  return `${paint(count)} (${seconds(ms)})${stop}`;
}

/** A report for programs, ready for `JSON.stringify`. */
export function jsonReport(report: GradingReport) {
  const { tests, ms, ...rest } = report;
  const count = (wanted: TestVerdict) => tests.filter(({ verdict }) => verdict === wanted).length;
  const passed = count("correct");
  const ungraded = count("ungraded");
  return {
    ...rest,
    passed,
    failed: tests.length - passed - ungraded,
    ungraded,
    ...sumOf(tests),
    ms: Math.round(ms),
    tests: tests.map((result) => ({ ...result, ms: Math.round(result.ms) })),
  };
}

function formatDiff(
  diff: readonly ComparedLine[],
  { colour, verbose, nameOption = asInCode }: ReportStyle,
): string[] {
  const lines = ["  - expected, + actual:"];
  let skipped = 0;
  for (const [index, { side, text, line, command }] of diff.entries()) {
    const near = diff.slice(Math.max(0, index - contextLines), index + contextLines + 1);
    if (!verbose && near.every(({ side }) => side === "both")) {
      skipped++;
      continue;
    }
    if (skipped > 0) lines.push(`    (${skipped} the same)`);
    skipped = 0;
    if (!verbose && lines.length > diffLinesMax) {
      lines.push(`    (${diff.length - index} more; ${nameOption("verbose")} shows them)`);
      return lines;
    }
    const origin = side === "both" || line === undefined
      ? ""
      : `  (line ${line}: ${printable(command ?? "")})`;
    const part = printableLines(verbose ? text : shorten(text));
    lines.push(`  ${formatLine(side, part, colour)}${origin}`);
  }
  if (skipped > 0) lines.push(`    (${skipped} the same)`);
  return lines;
}

function formatLine(side: DiffLine["side"], line: string, colour: boolean): string {
  // Show trailing spaces as dots, since they count but are invisible.
  const text = line.replace(/ +$/, (blanks) => "·".repeat(blanks.length));
  if (side === "both") return `  ${text}`;
  const marked = side === "expected" ? `- ${text}` : `+ ${text}`;
  if (!colour) return marked;
  return side === "expected" ? green(marked) : red(marked);
}

function shorten(line: string): string {
  return line.length <= lineLengthMax
    ? line
    : `${line.slice(0, lineLengthMax)}... (${line.length} characters)`;
}

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}
