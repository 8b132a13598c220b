import { assertEquals } from "@std/assert";
import { temporary } from "../../tests/rigs/embedded.ts";
import { Exports } from "./exports.ts";
import { findApiProblems } from "./main.ts";
import { findTaught, teaches } from "./taught.ts";

const library = `
/** Starts it. */ export function start(options: Options): Engine { return hidden() as Spare; }
/** Its options. */ export interface Options {
  /** A limit. */ limit: Limit;
  /** For tests. @internal */ spare: Spare;
}
/** A limit. */ export type Limit = number;
/** What runs. */ export class Engine {
  #spare?: Spare;
  constructor(spare: Spare) {}
}
/** Not for users. */ export interface Spare {}
export function bare() {}
`;

const needed = "start, type Options, type Limit, type Engine";

/** The problems of two entry points with these exports of the library, up to their advice. */
function problemsOf(page: string, main: string, sim = ""): string[] {
  using folder = temporary();
  Deno.writeTextFileSync(folder.file("library.ts"), library);
  const files = new Map([["ovid", folder.file("main.ts")], ["ovid/sim", folder.file("sim.ts")]]);
  Deno.writeTextFileSync(folder.file("main.ts"), `export { ${main} } from "./library.ts";`);
  Deno.writeTextFileSync(folder.file("sim.ts"), `export { ${sim} } from "./library.ts";`);
  const taught = findTaught(new Map([["docs/reference/api/ovid.md", page]]));
  return findApiProblems(new Exports(files), taught).map((line) => line.split(/:| and /)[0]);
}

Deno.test("an import, a section or inline code teaches a name, and a generated line does not", () => {
  const lessons = [
    '```ts\nimport { start as go } from "ovid";\n```',
    "## start",
    "Call `start()`.",
  ];
  for (const page of lessons) assertEquals(problemsOf(page, needed), [], page);
  const others = [
    "<!-- deno task docs: main -->\n- `start`: Starts it.\n<!-- end -->",
    "`` ` `` start `world.start()`",
    "```ts\nstart();\n```",
  ];
  for (const page of others) {
    assertEquals(problemsOf(page, "start"), [
      "ovid exports start, which the manual does not teach",
    ]);
  }
});

Deno.test("entry points export exactly the types that taught signatures need", () => {
  assertEquals(problemsOf("## start", `${needed}, type Spare`), [
    "ovid exports Spare, which the manual does not teach",
  ]);
  assertEquals(problemsOf("## start", "start, type Options, Engine"), [
    "ovid exports Engine, of which users need only the type",
    "Options needs Limit",
  ]);
  assertEquals(problemsOf("## Engine", "Engine"), ["Engine needs Spare"]);
  assertEquals(problemsOf("## bare", "bare"), ["bare has no comment", "bare has no written type"]);
});

Deno.test("a name has two entry points only if the manual imports it from both", () => {
  assertEquals(problemsOf("## start", needed, "start"), ["ovid/sim exports start, as ovid does"]);
  assertEquals(problemsOf('## start\nimport { start } from "ovid/sim";', needed, "start"), []);
});

Deno.test("teaches() holds for the manual, the examples and the templates", () => {
  const lessons = ["README.md", "docs/gobby/jobs.md", "examples/a/b.ts", "cli/project/new.ts"];
  const others = ["CHANGELOG.md", "docs/reference/upgrading.md", "cli/project/new_test.ts"];
  assertEquals([...lessons, ...others].filter(teaches), lessons);
});
