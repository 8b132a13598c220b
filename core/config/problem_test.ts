import { assertEquals } from "@std/assert";
import { gridLimits } from "./form.ts";
import { describeProblem, noSource, type Problem, Problems } from "./problem.ts";

const problem: Problem = {
  file: "grid.json",
  path: "200.routes.2",
  line: 12,
  column: 20,
  severity: "error",
  found: 'names agent "320"',
  wanted: "one of 100, 200, 300",
};

Deno.test("describeProblem: says where, what was found, and what is wanted", () => {
  assertEquals(
    describeProblem(problem),
    'grid.json:12:20: 200.routes.2 names agent "320", expected one of 100, 200, 300',
  );
});

Deno.test("describeProblem: marks warnings and adds hints, on one line", () => {
  assertEquals(
    describeProblem({ ...problem, severity: "warning", hint: "Try\r\n  this\n" }),
    'grid.json:12:20: warning: 200.routes.2 names agent "320", expected one of 100, 200, 300. Try this',
  );
});

Deno.test("describeProblem: a cause follows a colon, and keeps its spelling", () => {
  assertEquals(
    describeProblem({ ...problem, found: "does not load", wanted: "", hint: "doc is empty" }),
    "grid.json:12:20: 200.routes.2 does not load: doc is empty",
  );
});

Deno.test("describeProblem: speaks of the grid where there is no path, and leaves out what there is not", () => {
  const found = "has no agents";
  const wanted = "at least one";
  const place = noSource.locate([]);
  assertEquals(
    describeProblem({ ...place, severity: "error", found, wanted }),
    "the grid has no agents, expected at least one",
  );
  assertEquals(
    describeProblem({ ...place, file: "a.json", severity: "error", found, wanted }),
    "a.json: the grid has no agents, expected at least one",
  );
});

Deno.test("noSource: names the path and has no lines", () => {
  assertEquals(noSource.locate(["1", "attrs", "a", 0]), {
    file: "",
    path: "1.attrs.a[0]",
    line: 0,
    column: 0,
  });
});

Deno.test("Problems: lists problems by place, and fails by errors alone", () => {
  const problems = new Problems("a");
  const at = (line: number, column: number) => ({ file: "a", path: "", line, column });
  const words = { found: "f", wanted: "w" };
  problems.warn(at(2, 2), words);
  assertEquals(problems.failed, false);
  problems.add(at(2, 1), { ...words, hint: undefined });
  problems.add(at(1, 9), { ...words, hint: "h" });
  problems.warn(at(2, 3), words);
  assertEquals(problems.failed, true);
  assertEquals(problems.list(), [
    { ...at(1, 9), severity: "error", ...words, hint: "h" },
    { ...at(2, 1), severity: "error", ...words },
    { ...at(2, 2), severity: "warning", ...words },
    { ...at(2, 3), severity: "warning", ...words },
  ]);
});

Deno.test("Problems: counts those beyond its limit", () => {
  const problems = new Problems("a");
  const words = { found: "f", wanted: "w" };
  for (let i = 0; i < gridLimits.problemsMax; i++) problems.warn(noSource.locate([i]), words);
  // A problem that it has already is not counted again.
  problems.warn(noSource.locate([0]), words);
  assertEquals(problems.list().length, gridLimits.problemsMax);
  problems.add(noSource.locate([]), words);
  const listed = problems.list();
  assertEquals(listed.length, gridLimits.problemsMax + 1);
  assertEquals(
    listed.slice(-1).map(describeProblem),
    ["a: the grid has 1 more problem. Correct those above first"],
  );
  assertEquals(listed.at(-1)?.severity, "error");
});
