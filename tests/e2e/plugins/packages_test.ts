// Users' files import the packages of their project: in boxes, sandboxes, simulations, pages, tests and exports.

import { assert, assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { join, toFileUrl } from "@std/path";
import { parse } from "@std/yaml";
import type { StatefulSet } from "kubernetes-types/apps";
import type { ConfigMap, Secret } from "kubernetes-types/core";
import { eventually } from "../../eventually.ts";
import { hasBrowser, withPage } from "../shared/browser.ts";
import { gridOf, Project, teller } from "../shared/packages_support.ts";

const store = "node_modules/.pnpm";

/** A workspace as pnpm lays it out, with the grid two folders below its packages. */
function workspace(): Project {
  const imports = `import { esm } from "modern";
import { sub } from "modern/sub";
import old, { named } from "old";
import { linked } from "linked";
import { own } from "#own";
import { near } from "@app/near.js";
import { defineAgent as again } from "ovid";`;
  const all = "[esm, sub, old.default, named, linked, own, near, old.ovid() === again]";
  return new Project().write({
    "package.json": { type: "module" },
    "node_modules/ovid/package.json": { name: "ovid", main: "wrong.js" },
    "node_modules/ovid/wrong.js": 'throw new Error("Not the running Ovid");',
    [`${store}/modern@1/node_modules/modern/package.json`]: {
      name: "modern",
      version: "1.0.0",
      type: "module",
      exports: { ".": { require: "./wrong.js", import: "./main.js" }, "./*": "./lib/*.js" },
    },
    [`${store}/modern@1/node_modules/modern/main.js`]: 'export { deep as esm } from "deep";',
    [`${store}/modern@1/node_modules/modern/lib/sub.js`]: 'export const sub = "sub";',
    [`${store}/modern@1/node_modules/deep/package.json`]: { name: "deep", version: "1.0.0" },
    [`${store}/modern@1/node_modules/deep/index.js`]: 'export const deep = "deep 1";',
    [`${store}/old@1/node_modules/old/package.json`]: {
      name: "old",
      version: "1.0.0",
      main: "lib",
    },
    [`${store}/old@1/node_modules/old/lib/words.json`]: { word: "json" },
    [`${store}/old@1/node_modules/old/lib/index.js`]: `const { defineAgent } = require("ovid");
      try { require("optional"); } catch {}
      require("util");
      Object.defineProperty(exports, "__esModule", { value: true });
      Object.assign(exports, { default: require("./words").word, named: require("deep").deep });
      exports.ovid = () => defineAgent;`,
    [`${store}/old@1/node_modules/deep/package.json`]: {
      name: "deep",
      version: "2.0.0",
      type: "module",
    },
    [`${store}/old@1/node_modules/deep/index.js`]: 'export * from "./more.js";',
    [`${store}/old@1/node_modules/deep/more.js`]: 'export const deep = "deep 2";',
    "apps/a/linked/package.json": { name: "linked", exports: "./mod.ts" },
    "apps/a/linked/mod.ts": 'export const linked: string = "linked";',
    "apps/a/package.json": { type: "module", imports: { "#own": "./own.ts" } },
    "tsconfig.json": { compilerOptions: { paths: { "@app/*": ["./apps/a/*"] } } },
    "apps/a/own.ts": 'export const own = "own";',
    "apps/a/near.ts": 'export const near = "near";',
    "apps/a/a.ts": teller(imports, all),
    "apps/a/grid.json": gridOf(),
  }).link("node_modules/modern", ".pnpm/modern@1/node_modules/modern")
    .link("node_modules/old", ".pnpm/old@1/node_modules/old")
    .link("apps/a/node_modules/linked", "../linked");
}
const workspaceGrid = "apps/a/grid.json";
const workspaceSays = "deep 1,sub,json,deep 2,linked,own,near,true";

/** The files of a pod, as `ovid export kubernetes` describes them, in the folder `grid` of a new project. */
async function podOf(project: Project, grid: string, ...flags: string[]): Promise<Project> {
  const manifest = await project.fine("export", "kubernetes", grid, "--insecure", ...flags);
  const [config, , , set, secret] = manifest.split("\n---\n").map(parse) as [
    ConfigMap,
    unknown,
    unknown,
    StatefulSet,
    Secret,
  ];
  const texts = { ...config.data, ...secret.stringData };
  const items = (set.spec?.template.spec?.volumes?.[0]?.projected?.sources ?? [])
    .flatMap((each) => (each.secret ?? each.configMap)?.items ?? []);
  return new Project().write(
    Object.fromEntries(items.map(({ key, path }) => [`grid/${path}`, texts[key]])),
  );
}

/** What a container of `ovid export compose` has mounted, in a new project, and the path of its grid. */
async function containerOf(project: Project, grid: string): Promise<[Project, string]> {
  const { services } = parse(await project.fine("export", "compose", grid, "--insecure")) as {
    services: Record<string, {
      command: string[];
      environment: Record<string, string>;
      volumes: { type: string; source: string; target: string }[];
    }>;
  };
  const [service] = Object.values(services);
  assert(service !== undefined);
  const container = new Project();
  for (const { source, target } of service.volumes.filter(({ type }) => type === "bind")) {
    Deno.mkdirSync(join(container.file(target), ".."), { recursive: true });
    await project.install("cp", "-a", source, container.file(target));
  }
  return [container, `.${service.command[1]}`];
}

/** Asserts that each kind of export runs after the project is gone. */
async function assertExportsRun(project: Project, grid: string, says: string): Promise<void> {
  using copy = new Project();
  await project.fine("export", "folder", grid, "--out", copy.file("out"));
  using pod = await podOf(project, grid);
  const [mounted, mountedGrid] = await containerOf(project, grid);
  using container = mounted;
  Deno.renameSync(project.path, `${project.path}.away`);
  try {
    assertEquals(await copy.said("out/grid.json"), says);
    assertEquals(await pod.said("grid/grid.json"), says);
    if (project.env.DENO_DIR !== undefined) {
      Object.assign(container.env, project.env, { DENO_DIR: container.file("cache/deno") });
    }
    assertEquals(await container.said(mountedGrid), says);
  } finally {
    Deno.renameSync(`${project.path}.away`, project.path);
  }
}

Deno.test("a plugin imports ES modules and CommonJS from a workspace", async (test) => {
  using project = workspace();
  for (const flags of [[], ["--sandbox"]]) {
    await test.step(`ovid box ${flags}`, async () => {
      assertEquals(await project.said(workspaceGrid, ...flags), workspaceSays);
    });
  }
  await test.step("each export runs without the project", async () => {
    await assertExportsRun(project, workspaceGrid, workspaceSays);
  });
  await test.step("a pod whose image has the packages gets only the way to them", async () => {
    using pod = await podOf(project, workspaceGrid, "--packages-in-image");
    const map = Deno.readTextFileSync(pod.file("grid/deno.jsonc"));
    assertStringIncludes(map, '"modern": "file:///node_modules/modern@1.0.0/main.js"');
    assert(
      !Array.from(Deno.readDirSync(pod.file("grid"))).some(({ name }) => name === "node_modules"),
    );
  });
  await test.step("a native addon does not fit into a ConfigMap", async () => {
    // The record of the last export has --packages-in-image.
    Deno.removeSync(project.file("apps/a/grid.volumes"));
    project.write({ "node_modules/old/build/fast.node": "" });
    const { code, stderr } = await project.run("export", "kubernetes", workspaceGrid, "--insecure");
    assertEquals(code, 3);
    assertMatch(stderr, /native addon fast\.node; .* --packages-in-image/);
  });
  await test.step("--watch reloads a plugin once its new package is installed", async () => {
    await using box = project.start("box", workspaceGrid, "--watch");
    await box.up();
    assertEquals(await project.ask(workspaceGrid), workspaceSays);
    project.write({ "apps/a/a.ts": teller('import late from "late";', "late") });
    await eventually("the advice", () => box.stderr.includes("run `npm install late`"));
    project.write({
      "node_modules/late/package.json": {},
      "node_modules/late/index.js": 'module.exports = "late";',
    });
    project.write({ "apps/a/package.json": { dependencies: { late: "1" } } });
    await eventually("a reload", () => box.stderr.includes("reloaded"));
    assertEquals(await project.ask(workspaceGrid), "late");
  });
});

Deno.test("CommonJS requires ES modules while other files are being imported", async () => {
  const chain = Array.from({ length: 200 }, (_, n) => [`c${n}.ts`, `import "./c${n + 1}.ts";`]);
  const head = `import "./c0"; import { all } from "old"; import { own } from "./own.cjs";
    const { late } = await import("./late.cjs");`;
  using project = new Project().write({
    ...Object.fromEntries(chain),
    "c200.ts": "",
    "node_modules/old/package.json": { name: "old" },
    "node_modules/old/index.js": `exports.all = [typeof require("ovid").defineAgent];
      try { exports.all.push(typeof require("ovid/sim").defineInvariant); } catch {}`,
    "own.cjs": `const word = require("./word.mjs");
      exports.own = [word.__esModule, word.default];
      try { require("./broken.mjs"); } catch (error) { exports.own.push(error.message); }`,
    "word.mjs": 'export default "word";',
    "broken.mjs": 'throw new Error("caught");',
    "late.cjs": 'exports.late = require("./late.mjs").late;',
    "late.mjs": 'export const late = "late";',
    "a.ts": teller(head, "[all, own, late]"),
    "grid.json": gridOf(),
  });
  assertEquals(await project.said("grid.json"), "function,function,true,word,caught,late");
});

/** An agent whose schemas are of three libraries, with an activity, a stand-in and an invariant that import them too. */
const realFiles = {
  "package.json": { type: "module" },
  "a.ts": `import { defineAgent } from "ovid";
import { type } from "arktype";
import debug from "debug";
import * as v from "valibot";
import { z } from "zod";
export default defineAgent({
  type: "teller",
  protocol: { ask: v.object({ n: v.optional(v.number()) }), told: type({ text: "string" }), other: z.object({}) },
  queries: { ask: "told" },
  on: {
    ask(_state, _message, ctx) {
      debug("teller")("asked");
      ctx.answer({ type: "told", text: "_zod" in z.string() ? "zod 4" : "zod 3" });
    },
  },
});`,
  "invariant.ts": `import { defineInvariant } from "ovid/sim"; import * as v from "valibot";
export default defineInvariant({ doc: "Holds.", always: () => void v.parse(v.null(), null) });`,
  "a_test.ts": `import { assertThrows } from "@std/assert";
import { rig } from "ovid";
import agent from "./a.ts";
Deno.test("passes", () => {
  console.log("said in a passing test");
  assertThrows(() => rig(agent, { peers: ["ann"] }).deliver("ann", { type: "ask", n: "1" }), TypeError, "n: Invalid type");
});
Deno.test("fails", () => {
  console.log("said in a failing test");
  throw new Error("as it should");
});`,
};
const realPackages = ["valibot@1.6.0", "arktype@3.0.7", "zod@3.25.76", "debug@4.4.3"];

async function realProject(): Promise<Project> {
  const project = new Project().write({
    ...realFiles,
    "grid.json": gridOf({}, { invariants: ["./invariant.ts"] }),
  });
  await project.install(
    "npm",
    "install",
    "--no-audit",
    "--no-fund",
    "--prefer-offline",
    ...realPackages,
  );
  return project;
}

// The browser's driver keeps a process and timers of its own until it has closed.
const withBrowser = { sanitizeOps: false, sanitizeResources: false };

Deno.test("valibot, arktype and another zod, installed by npm", withBrowser, async (test) => {
  using project = await realProject();
  await test.step("ovid check, in a sandbox", async () =>
    void await project.fine("check", "grid.json"));
  await test.step("ovid sim, in two processes", async () => {
    assertMatch(await project.fine("sim", "grid.json", "--runs", "2", "--jobs", "2"), /hash/);
  });
  await test.step("ovid test shows what tests print, and where they fail", async () => {
    const { code, stdout } = await project.run("test");
    assertEquals(code, 1);
    assertMatch(stdout, /2 tests from \.\/a_test\.ts[^]*in a passing test[^]*in a failing test/);
    assertMatch(stdout, /a_test\.ts:10:9[^]*1 passed \| 1 failed/);
    assertMatch(stdout, /FAILURES[^]* => \S*a_test\.ts:\d+:1\b/);
  });
  await test.step("ovid test leaves vitest's files to it", async () => {
    await Deno.writeTextFile(project.file("b.test.ts"), 'import { test } from "vitest";');
    const { stdout, stderr } = await project.run("test");
    await Deno.remove(project.file("b.test.ts"));
    assertStringIncludes(stderr, "Left to vitest: b.test.ts; run npx --no -- vitest run");
    assertMatch(stdout, /1 passed \| 1 failed/);
  });
  await test.step("a pod has them all", async () => {
    using pod = await podOf(project, "grid.json");
    assertEquals(await pod.said("grid/grid.json"), "zod 3");
  });
  await test.step({
    name: "ovid play runs them in the page, with the hash of ovid sim",
    ignore: !hasBrowser,
    async fn() {
      await project.fine("play", "grid.json", "--file", "page.html");
      const printed = await project.fine("sim", "grid.json", "1");
      await withPage(toFileUrl(project.file("page.html")).href, async (page) => {
        const hash = await page.evaluate(() =>
          Reflect.get(globalThis, "ovid").run("grid.json", 1).hash
        );
        assertStringIncludes(printed, hash);
      });
    },
  });
});

Deno.test("a plugin imports what deno.json names, from Deno's cache", async () => {
  const modules: Record<string, unknown> = {
    "/@own/words/meta.json": { scope: "own", name: "words", versions: { "1.2.0": {} } },
    "/@own/words/1.2.0/mod.ts": 'export { Word } from "./lib/word.ts";',
    "/@own/words/1.2.0/lib/word.ts":
      'import ms from "npm:ms@^2.1.3"; export enum Word { second = ms("1s") }',
  };
  const manifest: Record<string, unknown> = {};
  for (const path of ["/mod.ts", "/lib/word.ts"]) {
    const bytes = new TextEncoder().encode(String(modules[`/@own/words/1.2.0${path}`]));
    const hash = new Uint8Array(await crypto.subtle.digest("SHA-256", bytes)).toHex();
    manifest[path] = { size: bytes.length, checksum: `sha256-${hash}` };
  }
  modules["/@own/words/1.2.0_meta.json"] = { exports: { ".": "./mod.ts" }, manifest };
  const head =
    'import { Word } from "@own/words"; import log from "log"; import { own } from "lib/own.ts";';
  using project = new Project().write({
    "deno.jsonc": `// With a comment.
      { "imports": { "@own/words": "jsr:@own/words@^1.0.0", "log": "npm:debug@4.4.3", "lib/": "./src/" } }`,
    "src/own.ts": 'export const own = "own";',
    "a.ts": teller(head, "[Word.second, log.humanize(2000), own]"),
    "grid.json": gridOf(),
  });
  {
    await using jsr = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, ({ url }) => {
      const found = modules[new URL(url).pathname];
      if (found === undefined) return new Response(null, { status: 404 });
      if (typeof found !== "string") return Response.json(found);
      return new Response(found, { headers: { "content-type": "text/typescript" } });
    });
    project.env.JSR_URL = `http://127.0.0.1:${jsr.addr.port}`;
    const { stderr } = await project.run("check", "grid.json");
    assertStringIncludes(stderr, `is not installed; run \`deno install\` in ${project.path}`);
    project.env.DENO_DIR = project.file(".cache");
    await project.install(Deno.execPath(), "install", "--allow-import");
  }
  const says = "1000,2s,own";
  assertEquals(await project.said("grid.json"), says);
  await project.fine("check", "grid.json");
  await assertExportsRun(project, "grid.json", says);
});

Deno.test("an activity imports packages and Node's modules", async () => {
  using project = new Project().write({
    "node_modules/reader/package.json": { name: "reader" },
    "node_modules/reader/word.txt": "beside it",
    "node_modules/reader/index.js":
      'exports.read = () => require("fs").readFileSync(__dirname + "/word.txt", "utf8");',
    "calls.ts":
      `import { basename } from "path"; import { EOL } from "node:os"; import { read } from "reader";
      export default { call: () => (console.log(basename("/a/" + read()) + EOL.length), "") };`,
    "a.ts": `import { defineAgent } from "ovid"; import { z } from "zod";
      export default defineAgent({
        type: "caller", protocol: {}, on: {},
        activities: { call: { input: z.null(), output: z.string() } },
        start: (_state, ctx) => void ctx.run("call", null),
        onResult: { call() {} },
      });`,
    "grid.json": { ...gridOf({ activities: "./calls.ts" }), simulation: undefined },
  });
  await project.fine("export", "folder", "grid.json", "--out", "out");
  Deno.removeSync(project.file("node_modules"), { recursive: true });
  await using box = project.start("box", "out/grid.json");
  await eventually("the result", () => (box.stdout + box.stderr).includes("beside it1"));
});

Deno.test("an exported folder passes a check without its simulation, and its grid stays private", async () => {
  const agents = { it: { type: "dummy", box: "127.0.0.1:1" } };
  using project = new Project().write({
    "grid.json": { agents, simulation: { workload: "./workload.ts" } },
    "workload.ts": 'import "only-for-tests";',
  });
  Deno.chmodSync(project.file("grid.json"), 0o400);
  await project.fine("export", "folder", "grid.json", "--out", "out");
  await project.fine("check", "out/grid.json");
  const copy = project.file("out/grid.json");
  assertEquals(JSON.parse(Deno.readTextFileSync(copy)), { agents });
  assertEquals((Deno.statSync(copy).mode ?? 0) & 0o777, 0o400);
});

Deno.test("errors name the author's line, and advise what helps", async () => {
  using project = new Project().write({
    "package.json": { dependencies: { listed: "1" } },
    "pnpm-lock.yaml": "",
    "node_modules/thrower/package.json": { name: "thrower", type: "module", exports: "./index.js" },
    "node_modules/thrower/index.js": 'export function fail() { throw new Error("boom"); }',
    "grid.json": gridOf(),
  });
  project.env.NO_COLOR = "";
  const file = project.file("a.ts");
  const errors = {
    'import "nanoid";':
      `"nanoid" at ${file}:2:8: the package nanoid is not installed; run \`pnpm add nanoid\` in ${project.path}`,
    'import "thrower/x";': `"thrower/x" at ${file}:2:8: Package subpath './x' is not defined`,
    'import { fail } from "thrower";\nfail();': `boom at ${file}:3:1`,
  };
  for (const [text, error] of Object.entries(errors)) {
    project.write({ "a.ts": `// A line.\n${text}` });
    const { code, stderr } = await project.run("check", "grid.json", "--run-plugins");
    assertEquals(code, 3);
    assertStringIncludes(stderr, error);
    assert(!stderr.includes("\x1b["), stderr);
  }
});

Deno.test("ovid test --check knows the types of packages", async () => {
  using project = new Project().write({
    "package.json": { type: "module" },
    "a.ts":
      'import * as v from "valibot"; import { text } from "ovid"; text;\nexport const n: number = v.parse(v.string(), "");',
  });
  await project.install(
    "npm",
    "install",
    "--no-audit",
    "--no-fund",
    "--prefer-offline",
    "valibot@1.6.0",
  );
  const { code, stderr } = await project.run("test", "--check");
  assertEquals(code, 1);
  assertEquals(stderr.match(/TS\d+.*/g), [
    "TS2322 [ERROR]: Type 'string' is not assignable to type 'number'.",
  ]);
});
