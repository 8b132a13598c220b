// Holds each format against a schema written from its specification; see the comments in
// writers.ts.

import { assertEquals, assertStringIncludes, assertThrows } from "@std/assert";
import { resolve } from "@std/path";
import { z } from "zod";
import type { GradingReport, TestResult } from "./report.ts";
import { type WriterContext, writers } from "./writers.ts";

const visibility = z.enum(["hidden", "after_due_date", "after_published", "visible"]);

const gradescopeSchema = z.strictObject({
  score: z.number().optional(),
  execution_time: z.number().optional(),
  output: z.string().optional(),
  visibility: visibility.optional(),
  stdout_visibility: visibility.optional(),
  extra_data: z.record(z.string(), z.unknown()).optional(),
  tests: z.array(z.strictObject({
    score: z.number().optional(),
    max_score: z.number().optional(),
    status: z.enum(["passed", "failed"]).optional(),
    name: z.string().optional(),
    number: z.string().optional(),
    output: z.string().optional(),
    tags: z.array(z.string()).optional(),
    visibility: visibility.optional(),
    extra_data: z.record(z.string(), z.unknown()).optional(),
  })).optional(),
}).refine(({ score, tests = [] }) => score !== undefined || tests.every((test) => "score" in test));

const count = z.int().min(0);
const text = z.string().min(1);
const classroom50Schema = z.strictObject({
  schema: z.literal("classroom50/result/v1"),
  classroom: text,
  assignment: text,
  assignment_type: z.enum(["individual", "group", "team"]),
  owner: text,
  submission: z.string().startsWith("submit/"),
  commit: text,
  release: text,
  review: text,
  datetime: z.string().regex(/^\d{4}-\d{2}-\d{2}T\d{2}:\d{2}:\d{2}Z$/),
  score: count,
  "max-score": count,
  tests: z.array(
    z.looseObject({ "test-name": text, passed: z.boolean(), score: count, "max-score": count })
      .refine((test) => test.score <= test["max-score"]),
  ),
}).refine((result) => result.score <= result["max-score"]);

const run = { runs: 1, ms: 1500, faults: [], notes: [], visibility: "visible" } as const;
const right: TestResult = { ...run, name: "right", verdict: "correct", points: 2, pointsMax: 2 };
const wrong: TestResult = {
  ...{ ...run, name: "wrong", verdict: "wrong", points: 1, pointsMax: 3 },
  faults: ['Server 0 said "<\u0007&"'],
  visibility: "after_due_date",
};
const ungraded: TestResult = { ...run, name: "late", verdict: "ungraded", pointsMax: 5 };

const environment: Record<string, string> = {
  CLASSROOM: "distributed",
  ASSIGNMENT: "chatroom",
  USERNAME: "ann",
  SUBMISSION_TAG: "submit/2026-06-01T14-32-05Z-a1b2c3d",
  COMMIT_URL: "https://example.com/commit",
  RELEASE_URL: "https://example.com/release",
  REVIEW_URL: "",
};

function write(
  format: string,
  tests: TestResult[],
  { submission = "all/ann", ...more }: Partial<WriterContext> & { submission?: string } = {},
) {
  const report: GradingReport = {
    folder: "tests",
    submission,
    tests,
    ms: 3000,
    interrupted: false,
  };
  const env = (name: string) => environment[name];
  const context = { now: 0, env, file: "all/grades.csv", before: undefined, ...more };
  return writers[format]?.(report, context);
}

Deno.test("gradescope: an ungraded test has no score, and is no zero", () => {
  const result = gradescopeSchema.parse(
    JSON.parse(write("gradescope", [right, wrong, ungraded]) ?? ""),
  );
  assertEquals(
    result.tests?.map(({ score, max_score, status, visibility }) => [
      ...[score, max_score, status, visibility],
    ]),
    [
      [2, 2, "passed", "visible"],
      [1, 3, "failed", "after_due_date"],
      [undefined, 5, undefined, "visible"],
    ],
  );
  assertEquals(result.score, 3);
  assertStringIncludes(result.output ?? "", "1 of 3 tests");
  const none = gradescopeSchema.parse(JSON.parse(write("gradescope", [ungraded]) ?? ""));
  assertEquals([none.score, none.tests?.[0]?.score], [0, undefined]);
  assertStringIncludes(none.output ?? "", "1 of 1 tests are not graded");
});

Deno.test("classroom50: a result has the points, and who it is about from the environment", () => {
  const result = classroom50Schema.parse(
    JSON.parse(write("classroom50", [right, wrong, ungraded]) ?? ""),
  );
  assertEquals([result.score, result["max-score"]], [3, 10]);
  assertEquals([result.owner, result.review], ["ann", "https://example.com/commit"]);
  assertEquals(result.tests.map((test) => "output" in test), [true, false, true]);
  assertEquals(write("classroom50", [ungraded]), undefined);
  assertThrows(
    () => write("classroom50", [right], { env: () => undefined }),
    Error,
    "sets COMMIT_URL",
  );
});

Deno.test("junit: a wrong test is a failure, an ungraded one an error, and all text is escaped", () => {
  assertEquals(
    write("junit", [right, wrong, ungraded]),
    `<?xml version="1.0" encoding="UTF-8"?>
<testsuite name="tests" tests="3" failures="1" errors="1" time="3.000">
  <testcase name="right" classname="tests" time="1.500"/>
  <testcase name="wrong" classname="tests" time="1.500">
    <failure message="wrong">wrong wrong (1.5 s)
  Server 0 said &quot;&lt;\\u0007&amp;&quot;</failure>
  </testcase>
  <testcase name="late" classname="tests" time="1.500">
    <error message="ungraded">late ungraded (1.5 s)</error>
  </testcase>
</testsuite>
`,
  );
});

Deno.test("csv: each submission has a row, which its next grading replaces", () => {
  const before = "submission,points,max,right,late\nann,2,7,2,0\nbob,7,7,2,5\n";
  const after = "submission,points,max,right,late\nann,,7,2,\nbob,7,7,2,5\n";
  assertEquals(write("csv", [right, ungraded], { before }), after);
  // As Excel saves it.
  assertEquals(
    write("csv", [right, ungraded], { before: `\uFEFF${before.replaceAll("\n", "\r\n")}` }),
    `\uFEFF${after}`,
  );
  assertEquals(write("csv", [right]), "submission,points,max,right\nann,2,2,2\n");
  const named = (name: string) => write("csv", [{ ...right, name }])?.split("\n")[0];
  assertEquals(named('a,"b'), 'submission,points,max,"a,""b"');
  assertEquals(named("=1+1"), "submission,points,max,'=1+1");
  assertThrows(() => write("csv", [right], { before }), Error, "its columns are");
});

Deno.test("csv: submissions in folders of the same name have different rows", () => {
  let before: string | undefined;
  const folders = [
    "all/ann/lab0",
    "all/bob/lab0",
    "./all/ann/lab0/",
    resolve("all/bob/lab0"),
    "all",
  ];
  for (const submission of folders) before = write("csv", [right], { submission, before });
  assertEquals(before, "submission,points,max,right\nann/lab0,2,2,2\nbob/lab0,2,2,2\n.,2,2,2\n");
});
