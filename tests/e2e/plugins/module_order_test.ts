// The order in which a box runs CommonJS packages, and the names that it finds in them, where tsx differs.

import { assertEquals } from "@std/assert";
import { gridOf, Project, teller } from "../shared/packages_support.ts";

const note = (name: string) => `(globalThis.order ??= []).push("${name}");`;

function packageOf(name: string, code: string, manifest = {}) {
  return {
    [`node_modules/${name}/package.json`]: { name, version: "1.0.0", ...manifest },
    [`node_modules/${name}/index.js`]: code,
  };
}

async function saidBy(files: object, head: string, expression: string): Promise<string> {
  using project = new Project().write({
    "package.json": { type: "module" },
    "grid.json": gridOf(),
    "a.ts": teller(head, expression),
    ...files,
  });
  return await project.said("grid.json");
}

const ordered = {
  ...packageOf("setup", note("setup")),
  ...packageOf("above", `${note("above")} exports.a = 1;`),
  ...packageOf("below", `${note("below")} exports.b = 1;`),
  "config.ts": `${note("config")} export {};`,
};

Deno.test("a package that is imported without names runs before the modules above it", async () => {
  const head = `import "./config.ts"; import { a } from "above"; import "setup";
import { b } from "below"; void [a, b];`;
  assertEquals(await saidBy(ordered, head, "globalThis.order"), "above,setup,config,below");
});

Deno.test("such an import in another module leaves later packages in their turn", async () => {
  const files = { ...ordered, "env.ts": `import "setup"; ${note("env")}` };
  const head = `import { a } from "above"; import "./config.ts"; import "./env.ts";
import { b } from "below"; void [a, b];`;
  assertEquals(await saidBy(files, head, "globalThis.order"), "above,setup,config,env,below");
});

Deno.test("a package destructures names of CommonJS that no lexer finds", async () => {
  const code = 'import * as all from "old"; const { a, b: c } = all; export default a + c;';
  const files = {
    ...packageOf("old", "Object.assign(exports, { a: 1, b: 2 });"),
    ...packageOf("modern", code, { type: "module" }),
  };
  assertEquals(await saidBy(files, 'import sum from "modern";', "sum"), "3");
});
