import { assertEquals, assertRejects } from "@std/assert";
import { join } from "@std/path";
import { diffLines } from "./diff.ts";
import { earned, findTests, gridsBeside, readPoints } from "./suite.ts";
import { worthDefault } from "./points.ts";
import type { TestRun, TestVerdict } from "./report.ts";

async function read(text: string | undefined, tests = ["a", "b/c"]) {
  const folder = await Deno.makeTempDir();
  try {
    if (text !== undefined) await Deno.writeTextFile(join(folder, "points.json"), text);
    return Object.fromEntries(await readPoints(folder, tests));
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}

Deno.test("readPoints() takes a number or an object for each test, and none without a file", async () => {
  const hidden = { points: 0, visibility: "hidden", partial: true } as const;
  assertEquals(await read(`{ "a": 5, "b/c": ${JSON.stringify(hidden)} }`), {
    a: { ...worthDefault, points: 5 },
    "b/c": hidden,
  });
  assertEquals(await read(undefined), {});
});

Deno.test("readPoints() refuses mistakes, each with its place", async () => {
  for (
    const [text, why] of [
      ['{ "a": -1 }', "line 1: a is -1, expected a whole number from 0 to 1000"],
      ['{ "a": { "point": 1 } }', 'a has the key "point", expected one of points, '],
      [
        '{ "a":\n{ "visibility": "after-due-date" } }',
        'line 2: a.visibility is "after-due-date", expected one of visible, after_due_date',
      ],
      ['{ "a": 1,\n"a": 2 }', 'line 2: duplicate key "a"'],
      ["[1]", "it is an array"],
      ['{ "d": 1 }', 'there is no test "d", expected one of a, b/c'],
      ['{ "a": { "seed": 1 } }', 'test "a" has a seed and a file'],
      ["{", "points.json"],
    ]
  ) await assertRejects(() => read(text), Error, why);
});

Deno.test("findTests() skips what editors and archives of a Mac leave beside the scripts", async () => {
  const folder = await Deno.makeTempDir();
  try {
    await Deno.mkdir(join(folder, "__MACOSX"));
    for (const name of ["a.input", "._a.input", "__MACOSX/._a.input", "g.json", "._g.json"]) {
      await Deno.writeTextFile(join(folder, name), "");
    }
    const { scripts, simulations } = await findTests(folder);
    assertEquals([scripts.map(({ name }) => name), simulations], [["a"], []]);
    assertEquals(await gridsBeside(join(folder, "a.input")), [join(folder, "g.json")]);
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
});

Deno.test("earned() gives part of the points for lines that are right, and never all for a wrong output", () => {
  const worth = { ...worthDefault, points: 10, partial: true };
  const run = (verdict: TestVerdict, expected: string, actual: string): TestRun => ({
    ...{ name: "a", verdict, runs: 1, ms: 1, faults: [], notes: [] },
    ...expected === actual ? {} : { diff: diffLines(expected, actual) },
  });
  assertEquals(earned(run("correct", "1", "1"), worth), 10);
  assertEquals(earned(run("wrong", "1\n2\n3", "1\n2\n4"), worth), 6);
  assertEquals(earned(run("wrong", "1\n2\n3", "1\n2\n4"), { ...worth, partial: false }), 0);
  assertEquals(earned(run("timeout", "1\n2", "1"), worth), 5);
  assertEquals(earned(run("wrong", "1\n2", "1\n2\n3"), worth), 6);
  assertEquals(earned(run("error", "1", "1"), worth), 0);
  assertEquals(earned(run("ungraded", "1", ""), worth), undefined);
});
