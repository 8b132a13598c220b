// How a user's imports load: through links, by aliases, with two versions of zod, and between CommonJS and ES modules.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { gridOf, Project, teller } from "../shared/packages_support.ts";

/** A plugin that prints a value while it loads. */
function printer(head: string, expression: string): string {
  return teller(`${head}\nconsole.log("<" + ${expression} + ">");`, "0");
}

async function assertPrints(project: Project, text: string, grid = "grid.json"): Promise<void> {
  assertStringIncludes(await project.fine("check", grid, "--run-plugins"), `<${text}>`);
}

Deno.test("a linked folder has the packages above its real place", async () => {
  using project = new Project().write({
    "releases/1/node_modules/driver/package.json": {},
    "releases/1/node_modules/driver/index.js": 'module.exports = require("types");',
    "releases/1/node_modules/types/package.json": {},
    "releases/1/node_modules/types/index.js": 'exports.word = "stored";',
    "releases/1/app/a.ts": printer('import { word } from "driver";', "word"),
    "releases/1/app/grid.json": gridOf(),
  }).link("current", "releases/1/app");
  await assertPrints(project, "stored", "current/grid.json");
  await project.fine("check", "current/grid.json");
});

Deno.test("a folder with scopes for its packages runs behind the links of a ConfigMap", async () => {
  using project = new Project().write({
    "..1/deno.jsonc": { scopes: { "./a.ts": { driver: "./node_modules/driver@1/index.js" } } },
    "..1/node_modules/deno.jsonc": {
      scopes: { "./driver@1/index.js": { types: "./types@1/index.js" } },
    },
    "..1/node_modules/driver@1/index.js": 'module.exports = require("types");',
    "..1/node_modules/types@1/index.js": 'exports.word = "stored";',
    "..1/a.ts": printer('import { word } from "driver";', "word"),
    "..1/grid.json": gridOf(),
  }).link("..data", "..1");
  for (const name of ["deno.jsonc", "node_modules", "a.ts", "grid.json"]) {
    project.link(name, `..data/${name}`);
  }
  await assertPrints(project, "stored");
});

Deno.test("CommonJS requires ES modules, at once and later, and shares them with imports", async () => {
  using project = new Project().write({
    "node_modules/old/package.json": {},
    "node_modules/old/index.js": `exports.same = require("modern").one;
      exports.late = () => require("./late.mjs").word;
      exports.imported = import("./more.js");`,
    "node_modules/old/late.mjs": 'export * from "./word.mjs";',
    "node_modules/old/word.mjs": 'export const word = "late";',
    "node_modules/old/more.js": 'module.exports = "more";',
    "node_modules/modern/package.json": { type: "module" },
    "node_modules/modern/index.js": 'export * from "deep";',
    "node_modules/deep/package.json": { type: "module" },
    "node_modules/deep/index.js": "export const one = {};",
    "a.ts": printer(
      'import { one } from "modern"; import { same, late, imported } from "old";',
      "[one === same, late(), (await imported).default, import.meta.resolve('./node_modules/old/more.js').slice(-7)]",
    ),
    "grid.json": gridOf(),
  });
  await assertPrints(project, "true,late,more,more.js");
});

Deno.test("the paths of a tsconfig.json work in boxes, sandboxes and the check of types", async () => {
  using project = new Project().write({
    "package.json": { type: "commonjs" },
    "tsconfig.json": { compilerOptions: { paths: { "@/*": ["./lib/*"] } } },
    "lib/limits.ts": "export const limit: number = 3;",
    "a.ts": printer('import { limit } from "@/limits";', "limit"),
    "a_test.ts": 'import { limit } from "@/limits"; Deno.test("it", () => void limit.toFixed());',
    "grid.json": gridOf(),
  });
  await assertPrints(project, "3");
  await project.fine("check", "grid.json");
  await project.fine("test", "--check", "a_test.ts");
});

Deno.test("a plugin that needs zod 4 is refused in a project with zod 3, until it imports zod/v4", async () => {
  const plugins = {
    "3.25.76": printer("", "z.int().parse(1)"),
    "3.23.8": teller("", "1"),
  };
  for (const [version, plugin] of Object.entries(plugins)) {
    using project = new Project().write({
      "package.json": {},
      "a.ts": plugin,
      "grid.json": gridOf(),
    });
    await project.install("npm", "install", "--no-audit", "--prefer-offline", `zod@${version}`);
    for (const command of ["check", "box"]) {
      const { code, stdout, stderr } = await project.run(command, "grid.json");
      assertEquals(code, 3, stderr);
      assertStringIncludes(stdout + stderr, `zod ${version}, so import "zod/v4"`);
    }
    project.write({ "a.ts": plugin.replace('"zod"', '"zod/v4"') });
    await project.fine("check", "grid.json");
  }
});
