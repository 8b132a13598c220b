import { assertEquals, assertStringIncludes } from "@std/assert";
import { formatReport } from "../tests/rigs/grade_report.ts";
import { diffLines } from "./diff.ts";
import { allPass, formatResult, type GradingReport, jsonReport } from "./report.ts";
import { slow } from "../tests/rigs/slow.ts";

const plain = { colour: false, verbose: false };
const right = {
  name: "a/alive",
  verdict: "correct",
  runs: 1,
  ms: 1234,
  faults: [],
  notes: ["Box b took its time"],
  expected: "alive 0",
  actual: "alive 0",
  points: 1,
  pointsMax: 1,
  visibility: "visible",
} as const;
const wrong = {
  points: 0,
  pointsMax: 1,
  visibility: "visible",
  name: "b",
  verdict: "wrong",
  runs: 2,
  ms: 80,
  faults: ["Server 0 has crashed\nand more"],
  notes: ["a note", "Server 0 has crashed\nand more"],
  expected: "messages \nalive 0",
  actual: "messages\nalive 0",
  diff: [
    { side: "expected", text: "messages " },
    { side: "actual", text: "messages", line: 7, command: "1 get", server: "1" },
    { side: "both", text: "alive 0", line: 8, command: "0 alive", server: "0" },
  ],
} as const;

function compared(expected: string, actual: string): GradingReport["tests"][number] {
  return { ...wrong, expected, actual, diff: diffLines(expected, actual) };
}

function report(tests: GradingReport["tests"], interrupted = false): GradingReport {
  return { folder: "tests", tests, ms: 3000, interrupted };
}

Deno.test("formatReport: a line for each test, what was wrong, and a summary", () => {
  assertEquals(
    formatReport(report([right, wrong]), plain),
    `a/alive correct (1.2 s)
b wrong (0.1 s)
  Server 0 has crashed
  and more
  - expected, + actual:
  - messages·
  + messages  (line 7: 1 get)
    alive 0
1 of 2 correct (3.0 s)`,
  );
});

Deno.test("formatReport: shows what a terminal would hide or obey, such as the end of a text in C", () => {
  const result = { ...compared("alive 0", "alive 0\0"), faults: ["\x1b[2K\ttab\uFEFF"] };
  assertStringIncludes(
    formatResult(result, plain),
    "\n  \\u001b[2K\ttab\\ufeff\n  - expected, + actual:\n  - alive 0\n  + alive 0\\u0000",
  );
});

Deno.test("formatReport: has the points unless they are the number of correct tests", () => {
  const lastLine = (tests: GradingReport["tests"]) =>
    formatReport(report(tests), plain).split("\n").at(-1);
  assertEquals(
    lastLine([{ ...right, points: 2, pointsMax: 2 }, { ...wrong, pointsMax: 0 }]),
    "1 of 2 correct, 2 of 2 points (3.0 s)",
  );
  assertEquals(lastLine([right, right]), "2 of 2 correct (3.0 s)");
});

Deno.test("formatReport: has colours only where they are wanted", () => {
  const escape = "\u001b";
  assertEquals(formatReport(report([right, wrong]), plain).includes(escape), false);
});

Deno.test("formatReport: says that there is no test, or that not all were run", () => {
  assertEquals(
    formatReport(report([]), plain),
    'No test found in "tests", expected files NAME.input and NAME.output, ' +
      'or with `agents` grid files with a "simulation"',
  );
  assertEquals(formatReport(report([], true), plain), "0 of 0 correct (3.0 s); interrupted");
});

Deno.test("formatResult: verbose shows all notes, also of a test that passes", () => {
  const verbose = { ...plain, verbose: true };
  assertEquals(formatResult(right, verbose), "a/alive correct (1.2 s)\n  Box b took its time");
  assertStringIncludes(formatResult(wrong, verbose), "\n  a note\n  Server 0 has crashed\n");
});

Deno.test("formatResult: says that only the second run was correct", () => {
  assertEquals(
    formatResult({ ...right, runs: 2 }, plain),
    "a/alive correct, at the second run (1.2 s)",
  );
});

Deno.test("formatResult: a test that did not run has no difference to show", () => {
  const { expected: _, actual: __, diff: ___, ...rest } = wrong;
  const result = { ...rest, verdict: "error", faults: ["There is no output"] } as const;
  assertEquals(formatResult(result, plain), "b error (0.1 s)\n  There is no output");
});

slow.test("formatResult: leaves out what is far from a difference, and the rest of a long one", () => {
  const lines = Array.from({ length: 200 }, (_, index) => `line ${index}`);
  const middle = lines.with(100, "other");
  const one = compared(lines.join("\n"), middle.join("\n"));
  assertEquals(formatResult(one, plain).split("\n").slice(3), [
    "  - expected, + actual:",
    "    (98 the same)",
    "    line 98",
    "    line 99",
    "  - line 100",
    "  + other",
    "    line 101",
    "    line 102",
    "    (97 the same)",
  ]);
  const many = compared(lines.join("\n"), "");
  const shown = formatResult(many, plain).split("\n");
  assertEquals([shown.length, shown.at(-1)], [45, "    (160 more; `verbose` shows them)"]);
  const all = formatResult(many, { ...plain, verbose: true }).split("\n");
  assertEquals(all.length, 1 + 3 + 1 + 200);
  const babble = compared("", "\n".repeat(500_000));
  assertEquals(
    formatResult(babble, { ...plain, verbose: true }).split("\n").length,
    1 + 3 + 1 + 500_001,
  );
});

Deno.test("formatResult: shortens long lines", () => {
  const long = compared("a".repeat(501), "a".repeat(500));
  const shown = formatResult(long, plain);
  assertStringIncludes(shown, `- ${"a".repeat(500)}... (501 characters)\n`);
  assertStringIncludes(shown, `+ ${"a".repeat(500)}`);
});

Deno.test("allPass: wants at least one test, no failure, and no interruption", () => {
  assertEquals(allPass(report([right])), true);
  assertEquals(allPass(report([])), false);
  assertEquals(allPass(report([right], true)), false);
  for (const verdict of ["wrong", "timeout", "error", "ungraded"] as const) {
    assertEquals(allPass(report([right, { ...right, verdict }])), false);
  }
});

Deno.test("jsonReport: has all of it, the difference included, and survives JSON", () => {
  const json = jsonReport({ ...report([right, { ...wrong, ms: 80.4 }]), submission: "ann" });
  assertEquals(JSON.parse(JSON.stringify(json)), {
    folder: "tests",
    submission: "ann",
    passed: 1,
    failed: 1,
    ungraded: 0,
    points: 1,
    pointsMax: 2,
    ms: 3000,
    interrupted: false,
    tests: [right, wrong],
  });
});
