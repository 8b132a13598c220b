import { assertEquals, assertStringIncludes, assertThrows } from "@std/assert";
import { join } from "@std/path";
import { Folder } from "../../tests/rigs/boxes.ts";
import config from "../../deno.json" with { type: "json" };
import { lockedDependency, mayFit } from "./deno_cache.ts";
import { isPlain } from "./import.ts";
import { zodVersion } from "./project.ts";
import { Resolver } from "./resolver.ts";

type Files = Record<string, unknown>;

/** Calls `act` with the path of src/a.ts in a folder with these files, and a function that hides the folder. */
function inProject<T>(files: Files, act: (file: string, hide: (text: string) => string) => T): T {
  using folder = new Folder();
  for (const [name, content] of Object.entries(files)) {
    folder.write(name, typeof content === "string" ? content : JSON.stringify(content));
  }
  return act(join(folder.path, "src/a.ts"), (text) => text.replaceAll(folder.path, "."));
}

/** What an import means, or why it fails. */
function meaning(specifier: string, files: Files, on: "node" | "browser" = "node"): string {
  return inProject(files, (file, hide) => {
    try {
      const { module, external } = new Resolver().resolve(specifier, file, [on, "import"]);
      return external ?? hide(module);
    } catch (error) {
      return hide((error as Error).message);
    }
  });
}

function installed(name: string, version: string, more: object = {}): Files {
  return {
    [`node_modules/${name}/package.json`]: { name, version, ...more },
    [`node_modules/${name}/index.js`]: "",
  };
}

Deno.test("zodVersion is that of deno.json", () => {
  assertEquals(`npm:zod@${zodVersion}`, config.imports.zod);
});

Deno.test("Resolver gives a project the zod that it has chosen, and otherwise Ovid's", () => {
  const chosen = { "package.json": { devDependencies: { zod: "3" } } };
  const three = installed("zod", "3.0.0");
  assertEquals(meaning("zod", { ...chosen, ...three }), "./node_modules/zod/index.js");
  assertEquals(meaning("zod", chosen), "zod");
  assertEquals(meaning("zod", { "package.json": {}, ...three }), "zod");
  assertEquals(meaning("zod/v4", { ...chosen, ...installed("zod", zodVersion) }), "zod");
  assertEquals(meaning("zod", { "deno.json": { imports: { zod: "npm:zod@4" } }, ...three }), "zod");
});

Deno.test("Resolver follows a deno.json: subpaths, scopes, and a map in a file of its own", () => {
  const files = {
    "deno.json": { importMap: "maps/map.json" },
    "maps/map.json": {
      imports: { v: "npm:valid@^1.2", w: "jsr:@own/w", lib: "../outer.ts" },
      scopes: { "../src/": { lib: "../inner.ts" } },
    },
    ...installed("valid", "1.3.0"),
    ...installed("@jsr/own__w", "1.0.0"),
    "node_modules/valid/sub.js": "",
  };
  assertEquals(meaning("v/sub", files), "./node_modules/valid/sub.js");
  assertEquals(meaning("w", files), "./node_modules/@jsr/own__w/index.js");
  assertEquals(meaning("lib", files), "./inner.ts");
});

Deno.test("Resolver gives a page the files that a package has for browsers", () => {
  const files = {
    ...installed("both", "1.0.0", { browser: { "./index.js": "./page.js" } }),
    "node_modules/both/page.js": "",
  };
  assertEquals(meaning("both", files), "./node_modules/both/index.js");
  assertEquals(meaning("both", files, "browser"), "./node_modules/both/page.js");
});

Deno.test("Resolver advises the command that installs a package in this kind of project", () => {
  const cases: [string, Files, string][] = [
    ["x/sub", {}, "the package x is not installed; run `npm install x` in ./src"],
    [
      "x",
      { "package.json": { dependencies: { x: "1" } } },
      "the package x is not installed; run `npm install` in .",
    ],
    [
      "x",
      { "package.json": {}, "yarn.lock": "" },
      "the package x is not installed; run `yarn add x` in .",
    ],
    [
      "npm:x@2",
      installed("x", "1.0.0"),
      "the package x@2 is not installed; run `npm install x@2` in ./src",
    ],
    ["x", { "deno.json": {} }, "the package x is not installed; run `deno add npm:x` in ."],
    [
      "jsr:@a/x",
      { "package.json": {} },
      "the package @a/x is not installed; run `npx jsr add @a/x` in .",
    ],
    [
      "x",
      { "deno.json": '{ "imports": {\n"x" } }' },
      "Cannot read ./deno.json: colon expected at 2:5",
    ],
  ];
  for (const [specifier, files, advice] of cases) {
    assertEquals(meaning(specifier, files), `Cannot import "${specifier}": ${advice}`);
  }
  assertThrows(
    () => new Resolver().resolve("@/x", "/a.ts", ["node", "import"]),
    Error,
    "names no package",
  );
});

Deno.test("lockedDependency() reads versions, aliases and peers of a deno.lock", () => {
  const npm = {
    "@a/user@1.0.0_peer@2.0.0": { dependencies: ["one", "two@2.0.0", "alias@npm:two@1.0.0"] },
    ...{ "one@1.0.0": {}, "two@1.0.0": {}, "two@2.0.0": {} },
  };
  const found = ["one", "two", "alias", "none"].map((name) =>
    Object.values(lockedDependency({ npm }, { name: "@a/user", version: "1.0.0" }, name) ?? {})
      .join("@")
  );
  assertEquals(found, ["one@1.0.0", "two@2.0.0", "two@1.0.0", ""]);
  assertEquals(["^0.2.1", "0.3", "*", "1"].map((range) => mayFit("0.2.5", range)), [
    true,
    false,
    true,
    false,
  ]);
});

Deno.test("isPlain() spares a plugin esbuild unless it needs more than Deno does itself", () => {
  const needs = (text: string, files: Files = {}) => {
    using folder = new Folder();
    for (const [name, content] of Object.entries(files)) {
      folder.write(name, typeof content === "string" ? content : JSON.stringify(content));
    }
    return !isPlain(folder.write("src/a.ts", text));
  };
  const usual =
    'import { z } from "zod"; import "node:fs"; import "ovid/sim";\n// Comes from "far".';
  const chosen = { "package.json": { dependencies: { zod: "4" } } };
  assertEquals(needs(usual, { ...chosen, ...installed("zod", zodVersion) }), false);
  assertEquals(needs(usual, { ...chosen, ...installed("zod", "4.0.0") }), true);
  assertEquals(needs('import "./b.ts";', { "src/b.ts": usual }), false);
  assertEquals(needs('import "./b.ts";', { "src/b.ts": 'export * from "x";' }), true);
  assertEquals(needs('import "./b.js";', { "src/b.ts": "" }), true);
  const barrel = 'export { b } from "./b.ts"; class A { constructor(private n: number) {} }';
  assertEquals(needs(barrel, { "src/b.ts": "export const b = 1;" }), false);
  assertEquals(needs(barrel, { "src/b.ts": "export type b = 1;" }), true);
  assertEquals(needs('await import("x");'), true);
  assertEquals(needs("await import(name);"), true);
  assertEquals(needs('import type { Pool } from "pg"; export { type Pool };'), false);
  assertEquals(needs('export { PathLike } from "node:fs";'), true);
  assertEquals(needs('if (typeof require === "function") main();'), true);
  const configs = [[{ target: "ES2021" }, true], [{ target: "ES2022" }, false]];
  for (const [compilerOptions, isNeeded] of configs) {
    assertEquals(needs("class A { n!: 1 }", { "tsconfig.json": { compilerOptions } }), isNeeded);
  }
});

Deno.test("Resolver follows the paths of a tsconfig.json, and of those that it extends", () => {
  const paths = {
    "@lib/*": ["gone/*", "lib/*"],
    "@lib/deep/*": ["deep/*.ts"],
    "exact": ["lib/a"],
    "typed": ["typed.d.ts"],
  };
  const files = {
    "tsconfig.json": { extends: ["shared", "./config/base"] },
    "config/base.json": { extends: "../tsconfig.json", compilerOptions: { baseUrl: ".." } },
    "node_modules/shared/tsconfig.json": { compilerOptions: { baseUrl: ".", paths } },
    ...{ "lib/a.ts": "", "deep/a.ts": "", "typed.d.ts": "", ...installed("typed", "1.0.0") },
  };
  const meanings = {
    "@lib/a.js": "./lib/a.ts",
    "@lib/deep/a": "./deep/a.ts",
    "exact": "./lib/a.ts",
    "lib/a": "./lib/a.ts",
    "typed": "./node_modules/typed/index.js",
    "@lib/b":
      'Cannot import "@lib/b": "@lib/*" in the "paths" of ./tsconfig.json leads to no file; correct the import or the alias',
  };
  for (const [name, expected] of Object.entries(meanings)) {
    assertEquals(meaning(name, files), expected);
  }
});

Deno.test("Resolver gives a project its zod 3, and refuses a file that calls a function of zod 4", () => {
  const zodOf = (text: string, version = "3.25.76") =>
    meaning("zod", { ...installed("zod", version), "src/a.ts": text });
  const own = "./node_modules/zod/index.js";
  assertEquals(zodOf("z.number().int(); quiz.email(); z.literal(1); // z.int()"), own);
  assertEquals(zodOf("defineAgent({})", "3.23.8"), own);
  assertEquals(zodOf("z.int()", "4.0.0"), own);
  const calls = {
    "z.int()": "z.int()",
    "z.iso.date(": "z.iso.date()",
    "z.literal([1": "z.literal([...])",
  };
  for (const [text, call] of Object.entries(calls)) {
    assertEquals(
      zodOf(`export default () => ${text}`),
      `Cannot import "zod": the file calls ${call}, but "zod" is the project's zod 3.25.76, so import "zod/v4" for the functions of zod 4`,
    );
  }
});

Deno.test("Resolver refuses a name that a tsconfig.json which cannot be read may have as an alias", () => {
  const files = { ...installed("pg", "1.0.0"), "node_modules/base/hidden.json": {} };
  const configs = [
    ["{ a }", "Cannot read ./tsconfig.json: invalid symbol at 1:3"],
    [{ extends: "./gone" }, 'Cannot find "./gone", which ./tsconfig.json:1:12 extends'],
    [{ extends: "base/hidden.json" }, 'Cannot find "base/hidden.json"'],
  ] as const;
  for (const [config, problem] of configs) {
    const base = { "node_modules/base/package.json": { exports: {} }, "tsconfig.json": config };
    assertStringIncludes(meaning("pg", { ...files, ...base }), problem);
  }
});
