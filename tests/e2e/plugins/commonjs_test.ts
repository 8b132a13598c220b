// What the drawn projects of tests/loader leave out: imports of CommonJS on which tsx is no guide.

import { assertEquals, assertMatch } from "@std/assert";
import { gridOf, Project, teller } from "../shared/packages_support.ts";

/** Runs a plugin with the lines `head`, which prints the value of `expression` as JSON. */
async function outputOf(files: object, head: string, expression: string): Promise<string> {
  using project = new Project().write({
    ...files,
    "a.ts": teller(`${head}\nconsole.log("=", JSON.stringify(${expression}));`, "0"),
    "grid.json": gridOf(),
  });
  const { stdout, stderr } = await project.run("check", "grid.json", "--run-plugins");
  return /^= (.*)/m.exec(stdout)?.[1] ?? stderr;
}

const note = (name: string) => `(globalThis.order ??= []).push("${name}");`;

Deno.test("export * has all names of CommonJS, which runs in its turn", async () => {
  const files = {
    "env.cjs": note("env"),
    "barrel.ts": 'export * from "./db.cjs";',
    "db.cjs": `${note("db")} module.exports = { a: 1, b: require("./b.ts").b };`,
    "b.ts": 'export { b } from "./deep";',
    "deep.ts": "export const b: number = 2;",
    "later.cjs": note("later"),
  };
  const head =
    'import "./env.cjs"; import * as all from "./barrel.ts"; await import("./later.cjs");';
  const said = await outputOf(files, head, "[{ ...all }, globalThis.order]");
  assertEquals(JSON.parse(said), [{ a: 1, b: 2 }, ["env", "db", "later"]]);
});

Deno.test("import * and import() have all names of CommonJS, and none of Ovid's", async () => {
  const files = { "lib.cjs": "Object.assign(exports, { b: 2, a: 1 });" };
  const head = 'import * as all from "./lib.cjs"; const again = await import("./lib.cjs");';
  const said = await outputOf(
    files,
    head,
    "[all, again].map((it) => [Object.keys(it).sort(), it.b])",
  );
  assertEquals(JSON.parse(said), Array(2).fill([["a", "b", "default"], 2]));
});

Deno.test("a name that CommonJS lacks is an error with its place, unless it is a type", async () => {
  const files = { "lib.cjs": "exports.region = 1;" };
  const typed = 'import { region, Region } from "./lib.cjs"; const it: Region = region;';
  assertEquals(await outputOf(files, typed, "it"), "1");
  const said = await outputOf(files, '\nimport { regoin } from "./lib.cjs";', "regoin");
  assertMatch(said, /'\.\/lib\.cjs' does not provide an export named 'regoin' at .*a\.ts:2:10/);
});

Deno.test("a file without imports and exports runs once, in its turn, however it is asked for", async () => {
  const files = { "one.ts": note("one"), "two.js": note("two"), "lib.cjs": note("lib") };
  const head = 'import "./one.ts"; import "./lib.cjs"; require("./two.js"); require("./one.ts");';
  const said = await outputOf(files, `${head} await import("./two.js");`, "globalThis.order");
  assertEquals(JSON.parse(said), ["one", "lib", "two"]);
});

Deno.test("a computed require runs no other script of its folder", async () => {
  const files = {
    "index.cjs": 'exports.all = [require(__dirname + "/job.ts").job];',
    "job.ts": 'export { job } from "./deep";',
    "deep.ts": 'export const job = "job";',
    "migrate.ts": `export * from "./db.cjs"; await 0; ${note("migrate")}`,
    "db.cjs": note("db"),
  };
  const said = await outputOf(
    files,
    'import { all } from "./index.cjs";',
    "[all, globalThis.order]",
  );
  assertEquals(JSON.parse(said), [["job"], null]);
});
