// Writes a report in the formats of other programs: JUnit XML for CI, the results of Gradescope and
// of Classroom 50, and a row of a table with all submissions.

import { dirname, relative, resolve } from "@std/path";
import { csvCell, csvLine } from "../core/text/csv.ts";
import { printable, printableLines } from "../core/text/escape.ts";
import { element, escapeXml } from "../core/text/xml.ts";
import { formatResult, type GradingReport, jsonReport, sumOf, type TestResult } from "./report.ts";

/** What a writer may need besides the report. */
export interface WriterContext {
  /** The current time, in milliseconds since 1970. */
  readonly now: number;
  readonly env: (name: string) => string | undefined;
  /** The path of the file to write. */
  readonly file: string;
  /** The present text of the file; undefined if it is new. */
  readonly before: string | undefined;
}

/** Formats a report; returns undefined if there is nothing to write yet. */
export type ReportWriter = (report: GradingReport, context: WriterContext) => string | undefined;

/** The formats, by the names that `ovid grade --report` takes. */
export const writers: Readonly<Record<string, ReportWriter>> = {
  json: (report) => jsonText(jsonReport(report)),
  junit,
  gradescope,
  classroom50,
  csv,
};

/** Formats JSON with all terminal control characters escaped. */
export function jsonText(value: unknown): string {
  return `${printableLines(JSON.stringify(value, undefined, 2))}\n`;
}

function detailsOf(test: TestResult): string {
  return formatResult(test, { colour: false, verbose: false });
}

function isGraded({ points }: TestResult): boolean {
  return points !== undefined;
}

function junit({ folder, tests, ms }: GradingReport): string {
  const seconds = (ms: number) => (ms / 1000).toFixed(3);
  const failures = tests.filter((test) => isGraded(test) && test.verdict !== "correct").length;
  const errors = tests.filter((test) => !isGraded(test)).length;
  const cases = tests.map((test) => {
    const about = {
      name: printable(test.name),
      classname: printable(folder),
      time: seconds(test.ms),
    };
    if (test.verdict === "correct") return `  ${element("testcase", about)}`;
    const tag = isGraded(test) ? "failure" : "error";
    const details = element(tag, { message: test.verdict }, escapeXml(detailsOf(test)));
    return `  ${element("testcase", about, `\n    ${details}\n  `)}`;
  });
  const about = {
    name: printable(folder),
    tests: tests.length,
    failures,
    errors,
    time: seconds(ms),
  };
  const suite = element("testsuite", about, ["", ...cases, ""].join("\n"));
  return `<?xml version="1.0" encoding="UTF-8"?>\n${suite}\n`;
}

// https://gradescope-autograders.readthedocs.io/en/latest/specs/. A test may lack its score only if
// the file has one at the top.
function gradescope({ tests, ms }: GradingReport): string {
  const missing = tests.filter((test) => !isGraded(test)).length;
  return jsonText({
    score: sumOf(tests).points,
    execution_time: Math.round(ms / 1000),
    ...missing === 0 ? {} : {
      output: `${missing} of ${tests.length} tests are not graded, so the score is incomplete.`,
    },
    tests: tests.map((test) => ({
      name: test.name,
      ...isGraded(test)
        ? { score: test.points, status: test.verdict === "correct" ? "passed" : "failed" }
        : {},
      max_score: test.pointsMax,
      output: detailsOf(test),
      visibility: test.visibility,
    })),
  });
}

// https://github.com/foundation50/classroom50, schemas/result-v1.schema.json. A test needs a score
// there. So a run with ungraded tests must end with an exit code that makes Classroom 50 discard
// the file.
function classroom50({ tests }: GradingReport, { now, env }: WriterContext): string | undefined {
  if (!tests.some(isGraded)) return undefined;
  const need = (name: string) => {
    const value = env(name);
    if (value) return value;
    throw new Error(`Classroom 50 sets ${name} in the environment, where it is missing`);
  };
  const { points, pointsMax } = sumOf(tests);
  const commit = need("COMMIT_URL");
  return jsonText({
    schema: "classroom50/result/v1",
    classroom: need("CLASSROOM"),
    assignment: need("ASSIGNMENT"),
    assignment_type: env("ASSIGNMENT_TYPE") || "individual",
    owner: env("OWNER") || need("USERNAME"),
    submission: need("SUBMISSION_TAG"),
    commit,
    release: need("RELEASE_URL"),
    review: env("REVIEW_URL") || commit,
    // Classroom 50's runner replaces this with the time of the commit.
    datetime: new Date(now).toISOString().replace(/\.\d+Z$/, "Z"),
    score: points,
    "max-score": pointsMax,
    tests: tests.map((test) => ({
      "test-name": test.name,
      passed: test.verdict === "correct",
      score: test.points ?? 0,
      "max-score": test.pointsMax,
      ...test.visibility === "visible" ? { output: detailsOf(test) } : {},
    })),
  });
}

// A CSV table with a row for each submission. A row is named by the submission's path relative to
// the table, which is unique and does not depend on the working folder. An ungraded test is an
// empty cell, and leaves the sum empty, too.
function csv({ submission, tests }: GradingReport, { file, before = "" }: WriterContext): string {
  // Keep the byte order mark, which spreadsheets write and need in order to read non-ASCII text.
  const mark = before.startsWith("\uFEFF") ? "\uFEFF" : "";
  const { points, pointsMax } = sumOf(tests);
  const head = csvLine(["submission", "points", "max", ...tests.map(({ name }) => name)]);
  const name = submission === undefined
    ? ""
    : relative(dirname(resolve(file)), resolve(submission)) || ".";
  const row = csvLine([
    name,
    tests.every(isGraded) ? points : "",
    pointsMax,
    ...tests.map(({ points = "" }) => points),
  ]);
  const [headBefore = head, ...rows] = before.slice(mark.length).split(/\r?\n/).filter((line) =>
    line !== ""
  );
  if (headBefore !== head) {
    throw new Error(
      `its columns are ${printable(headBefore)}, expected ${head}; remove it to begin a new table`,
    );
  }
  const place = rows.findIndex((row) => row.startsWith(`${csvCell(name)},`));
  if (place < 0) rows.push(row);
  else rows[place] = row;
  return `${mark}${[head, ...rows].join("\n")}\n`;
}
