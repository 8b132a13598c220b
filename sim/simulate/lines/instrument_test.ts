import { assertEquals, assertThrows } from "@std/assert";
import { SourceMap } from "node:module";
import { instrument, withoutProbes } from "./instrument.ts";
import { formatUnrun } from "./line_ranges.ts";

/**
 * Runs the function `f` of a module with each input. Returns its results, and the lines with sites
 * that never ran.
 */
function run(code: string, inputs: readonly unknown[]) {
  const made = instrument({ file: "/own/a.js", code }, (index) => `ran.add(${index})`);
  const ran = new Set<number>();
  const resultsOf = (text: string) => {
    const f = new Function("ran", `${text}\nreturn f;`)(ran);
    return inputs.map((input) => {
      try {
        return f(input);
      } catch (error) {
        return String(error);
      }
    });
  };
  assertEquals(resultsOf(made.code), resultsOf(code));
  assertEquals(withoutProbes(made.code), code);
  const linesOf = (sites: typeof made.sites) => [...new Set(sites.map(({ line }) => line))];
  return { all: linesOf(made.sites), unrun: linesOf(made.sites.filter((_, at) => !ran.has(at))) };
}

Deno.test("instrument() notes each statement and branch of a function, and keeps its results", () => {
  const code = `const top = 1
    function f(x) {
      if (x < 0) return "negative"
      if (x > 9) x = 9; else if (x === 5) x++; else {
        x += top
      }
      outer: for (const y of [1, 2]) while (y) continue outer
      switch (x) { case 6:
        return "six"
      }
      x === 3 && x++
      const sign = x > 100 ? "large" : "small"
      const same = x ?? 0
      const other = x ||
        "none"
      return [1].map((y) => ({ y, sign, same, other }))
    }`;
  const { all, unrun } = run(code, [1]);
  assertEquals(all, [3, 4, 5, 7, 8, 9, 11, 12, 13, 14, 15, 16]);
  assertEquals(unrun, [3, 4, 9, 11, 12, 15]);
  assertEquals(run(code, [-1, 2, 5, 10]).unrun, [12, 15]);
});

Deno.test("instrument() leaves out async functions, and those of schemas", () => {
  const code = `const z = { refine: (check) => check };
    const schema = z.refine((x) => x > 0);
    async function activity() { return [1].map((x) => x); }
    const f = () => 1;`;
  assertEquals(run(code, [0]).all, [1, 4]);
});

Deno.test("instrument() does not change the errors that quote code", () => {
  const quoted = ["(x ??\n 1)()", "(x ? 1 : 2).a.b()", "[...(x ??\n 1)]", "[x] = x ??\n 1"];
  const statements = [
    "for (const y of x ??\n 1);",
    "const { a } = x ??\n null",
    "const [a] = x ? 1 : 2",
  ];
  for (const each of [...quoted, ...statements]) run(`function f(x) { ${each} }`, [undefined]);
});

Deno.test("withoutProbes() restores the text of each function, also where several end together", () => {
  const code = "const f = (a) => (b) => b ? /a/ : (c) => ({ c: a ??\n c })";
  const textsOf = (text: string) => {
    const f = new Function("note", `${text}\nreturn f;`)(() => {});
    return [f, f(), f()()].map(String);
  };
  const made = instrument({ file: "/own/a.js", code }, () => "note()");
  assertEquals(textsOf(made.code).map(withoutProbes), textsOf(code));
});

Deno.test("instrument() maps its code to the columns of the file", () => {
  const code = "const f = (x) => { if (x) return x ? 1 : 2; throw new Error(); };";
  const made = instrument({ file: "/own/a.js", code }, () => "note()");
  const found = new SourceMap(JSON.parse(made.map)).findEntry(0, made.code.indexOf("new"));
  assertEquals("originalColumn" in found && found.originalColumn, code.indexOf("new"));
  assertThrows(() => instrument({ file: "/own/a.js", code: "}" }, String), SyntaxError);
});

Deno.test("formatUnrun() joins lines that no line between them separates", () => {
  const ran = [51, 53, 63];
  const lines = [51, 52, 53, 60, 62, 63, 64, 90].map((line) => [line, ran.includes(line)] as const);
  assertEquals(formatUnrun("a.ts", new Map(lines)), ["a.ts:52", "60-62", "64", "90"]);
});
