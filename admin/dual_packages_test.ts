import { assertEquals } from "@std/assert";
import { Folder } from "../tests/rigs/boxes.ts";
import { checkDualPackages } from "./dual_packages.ts";

const packages = {
  "node_modules/dual/package.json": JSON.stringify({
    name: "dual",
    exports: { import: "./a.mjs", require: "./a.cjs" },
  }),
  "node_modules/dual/a.mjs": "",
  "node_modules/dual/a.cjs": "",
  "node_modules/single/index.js": "",
};

/** The place of each problem of two modules with these texts. */
async function placesOf(a: string, b: string, manifest = {}): Promise<string[]> {
  using folder = new Folder();
  const files = { ...packages, "package.json": JSON.stringify(manifest) };
  for (const [name, text] of Object.entries(files)) folder.write(name, text);
  const problems = await checkDualPackages([folder.write("a.ts", a), folder.write("b.ts", b)]);
  return problems.map(({ file, line }) => `${file.slice(-4)}:${line}`);
}

Deno.test("checkDualPackages() refuses only a package that tsx would run once, and Ovid twice", async () => {
  const [imports, requires] = ['\nimport { a } from "dual";', 'require("dual");'];
  assertEquals(await placesOf(imports, requires), ["a.ts:2"]);
  assertEquals(await placesOf(imports, requires, { type: "module" }), []);
  assertEquals(await placesOf('import type { A } from "dual";', requires), []);
  assertEquals(await placesOf(imports, imports), []);
  assertEquals(await placesOf('import "single";', 'require("single");'), []);
});
