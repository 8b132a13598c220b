import { assertEquals } from "@std/assert";
import { dirname, join } from "@std/path";
import { Folder } from "../../tests/rigs/boxes.ts";
import { checkModules } from "./check_modules.ts";
import { differencesFromTsx } from "./tsx_differences.ts";

const project = {
  "own.cjs": "exports.fixed = 1; exports.pool = null; exports.open = () => { exports.pool = 1; };",
  "modern.ts": "export const a = 1;",
  "node_modules/compiled/package.json": "{}",
  "node_modules/compiled/index.js": "exports.__esModule = true; exports.default = 1;",
  "node_modules/dual/package.json": JSON.stringify({
    name: "dual",
    exports: { import: "./a.mjs", require: "./a.cjs" },
  }),
  "node_modules/dual/a.mjs": "",
  "node_modules/dual/a.cjs": "",
  "far/lib/linked.ts": 'import "../modern.ts";',
  "far/lib/fine.ts": 'import "./near.ts"; import "../only_far.ts";',
  "far/lib/near.ts": "",
  "far/only_far.ts": "",
  "far/modern.ts": "",
};

/** The place and the first words of each warning for a file with this text. */
function warningsOf(text: string, manifest = {}): string[] {
  using folder = new Folder();
  const files = { ...project, "a.ts": text, "package.json": JSON.stringify(manifest) };
  for (const [name, content] of Object.entries(files)) folder.write(name, content);
  const first = join(folder.path, "a.ts");
  Deno.symlinkSync(join(dirname(first), "far/lib"), join(dirname(first), "lib"), { type: "dir" });
  return differencesFromTsx([first])
    .map(({ line, column, found }) => `${line}:${column} ${found.split(" ", 4).join(" ")}`);
}

const always = {
  'export * from "./own.cjs";': "1:1 export * runs the",
  'import "./modern.ts"; import "compiled";': "1:23 this import runs the",
  "export const load = (name) => require(name);": "1:31 an ES module that",
  'import "./lib/linked.ts";': '1:1 "../modern.ts" means',
};

const withoutTypeModule = {
  'import one from "compiled";': "1:1 one is all exports",
  'import { fixed, pool } from "./own.cjs";': "1:17 pool is a copy,",
  'export const has = typeof __dirname !== "undefined";': "1:20 __dirname is undefined in",
  'import "dual"; require("dual");': "1:1 import and require get",
};

Deno.test("each difference from tsx that the manual lists has a warning with its place", () => {
  for (const [text, start] of Object.entries({ ...always, ...withoutTypeModule })) {
    assertEquals(warningsOf(text).map((each) => each.slice(0, start.length)), [start], text);
  }
});

Deno.test("a start finds the two errors, and parses nothing for a warning", async () => {
  using folder = new Folder();
  for (const [name, text] of Object.entries(project)) folder.write(name, text);
  folder.write("package.json", "{}");
  const found = [];
  for (const [at, text] of Object.keys(withoutTypeModule).entries()) {
    folder.write(`${at}.ts`, text);
    const problems = await checkModules([join(folder.path, `${at}.ts`)], false);
    found.push(problems.map(({ severity }) => severity));
  }
  assertEquals(found, [[], ["error"], [], ["error"]]);
});

Deno.test('with "type": "module", only the differences that remain have a warning', () => {
  const count = (text: string) => warningsOf(text, { type: "module" }).length;
  assertEquals(Object.keys(always).map(count), [1, 1, 1, 1]);
  assertEquals(Object.keys(withoutTypeModule).map(count), [0, 0, 0, 0]);
});

Deno.test("what each warning advises has no warning", () => {
  const texts = [
    'export { fixed } from "./own.cjs"; export * from "./modern.ts"; export type * from "./own.cjs";',
    'export const load = (name) => [require(`./mails/${name}`), require("./" + name), require(`dual`)];',
    'import "compiled"; import "./modern.ts"; import "./own.cjs"; await import("compiled");',
    'import "./lib/fine.ts";',
    'import all from "compiled"; export const one = all.default;',
    'import own, { fixed, open } from "./own.cjs";',
    'const require = createRequire(url); export const has = typeof require === "function";',
    'import "dual"; import "compiled"; require("compiled");',
  ];
  for (const text of texts) assertEquals(warningsOf(text), [], text);
});
