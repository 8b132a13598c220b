import { assertEquals, assertRejects, assertStringIncludes } from "@std/assert";
import { toFileUrl } from "@std/path";
import { type Random, randomInteger, seededRandom } from "../../core/random.ts";
import { Folder } from "../../tests/rigs/boxes.ts";
import { testSeed } from "../../tests/rigs/seed.ts";
import { importFromProject } from "./import.ts";
import { Runner } from "./runner.ts";
import { deno } from "./runtime.ts";
import { readSources } from "./sources.ts";

function folderOf(files: Record<string, string>): Folder {
  const folder = new Folder();
  for (const [name, text] of Object.entries(files)) folder.write(name, text);
  return folder;
}

/** The default export of main.ts. */
async function run(files: Record<string, string>): Promise<unknown> {
  using folder = folderOf(files);
  return (await new Runner(deno).import(`${folder.path}/main.ts`)).default;
}

/** Modules in circles, some of which await. Each reports when it begins and ends, and what it can call then. */
function drawModules(random: Random, prefix: string): Record<string, string> {
  const count = randomInteger(random, 3, 7);
  const numbers = Array.from({ length: count }, (_, at) => at);
  return Object.fromEntries(numbers.map((at) => {
    const imported = numbers.filter((other) => other !== at && random() < 0.4)
      .sort(() => random() - 0.5);
    const heads = imported.map((other) => `import { f${other} } from "./m${other}.js";`);
    const calls = imported.map((other) => `f${other}()`);
    const pause = random() < 0.3 ? `await globalThis.pause(${2 ** at});` : "";
    return [
      `${prefix}/m${at}.js`,
      `${heads.join("")} export function f${at}() { return ${at}; }
globalThis.reports.push("${at} begins " + [${calls}]); ${pause} globalThis.reports.push("${at} ends");`,
    ];
  }));
}

/** The reports of a load, during which the shortest pause ends whenever nothing else can happen. */
async function reportsOf(load: () => Promise<unknown>): Promise<string[]> {
  const reports: string[] = [];
  const pauses = new Map<number, () => void>();
  let timer;
  const release = () => {
    const first = Math.min(...pauses.keys());
    pauses.get(first)();
    pauses.delete(first);
    timer = pauses.size > 0 ? setTimeout(release) : undefined;
  };
  const pause = (rank: number) =>
    new Promise((resolve) => {
      pauses.set(rank, resolve);
      timer ??= setTimeout(release);
    });
  Object.assign(globalThis, { reports, pause });
  await load();
  return reports;
}

Deno.test("Runner runs drawn ES modules in the runtime's order, with circles and top-level awaits", async () => {
  const random = seededRandom(BigInt(testSeed));
  const names = Array.from({ length: 20 }, (_, at) => `p${at}`);
  using folder = folderOf(Object.assign({}, ...names.map((name) => drawModules(random, name))));
  const runner = new Runner(deno);
  for (const name of names) {
    const file = `${folder.path}/${name}/m0.js`;
    const wanted = await reportsOf(() => import(toFileUrl(file).href));
    assertEquals(await reportsOf(() => runner.import(file)), wanted, name);
  }
});

Deno.test("Runner keeps the meaning of each form of a top-level await", async () => {
  const main = `const said = [], later = (value) => Promise.resolve(value);
said.push(await later(null) ?? "default", (await later([1])).length, await later(1) + 1);
said.push(await (later(1), later(2)), (await later(() => "call"))(), typeof await later(1));
said.push(new (await later(Map))().size, await await later(3), await\n  later("line"));
outer: for await (const a of [later(1), later(2)]) for await (const b of [a]) { said.push(b); continue outer; }
{ await using _ = { async [Symbol.asyncDispose]() { await 0; said.push("disposed"); } }; }
said.push((await import("./b.ts")).b, "await (text)");
export default said.join();`;
  assertEquals(
    await run({ "main.ts": main, "b.ts": "export const b = await 4;" }),
    "default,1,2,2,call,number,0,3,line,1,2,disposed,4,await (text)",
  );
});

Deno.test("Runner lets no promise settle between two modules", async () => {
  const files = {
    "log.ts": "export const log: string[] = [];",
    "a.ts": 'import { log } from "./log"; queueMicrotask(() => log.push("later"));',
    "main.ts":
      'import "./a"; import { log } from "./log"; import "zod"; log.push("main"); export default log;',
  };
  assertEquals(await run(files), ["main", "later"]);
});

Deno.test("Runner gives loads at the same time one run of a file, with all its names", async () => {
  using folder = folderOf({
    "slow.ts": "export const runs = [await 1];",
    "barrel.ts": 'export * from "./slow";',
    "a.ts": 'export * from "./barrel";',
    "b.ts": 'import { runs } from "./barrel"; runs.push(2); export { runs };',
  });
  const runner = new Runner(deno);
  const [a, b] = await Promise.all(
    ["a", "b"].map((it) => runner.import(`${folder.path}/${it}.ts`)),
  );
  assertEquals([a.runs, a.runs === b.runs], [[1, 2], true]);
});

Deno.test("Runner gives each barrel of a circle all names, also as a namespace", async () => {
  const files = {
    "index.ts": 'export * from "./a"; export * from "./b";',
    "outer.ts": 'export * from "./index";',
    "a.ts": `import * as all from "./index"; import { b } from "./outer";
export const a = () => [Object.keys(all).sort(), b];`,
    "b.ts": "export const b = 2;",
    "main.ts": 'import { a } from "./index"; export default a();',
  };
  assertEquals(await run(files), [["a", "b"], 2]);
});

Deno.test("Runner gives each kind of importer the same default exports", async () => {
  for (const end of ["ts", "mts", "js", "mjs"]) {
    const files = {
      "new.ts": "export default 1;",
      "old.cjs": "exports.__esModule = true; exports.default = 2;",
      [`user.${end}`]:
        'import a from "./new.ts"; import b from "./old.cjs"; export default [a, b.default];',
      "main.ts": `export { default } from "./user.${end}";`,
    };
    assertEquals(await run(files), [1, 2], end);
  }
});

Deno.test("Runner refuses a name that a module lacks, also behind re-exports, but not a type", async () => {
  const files = {
    "lib.ts": "export type T = 1; export const größe = 1;",
    "old.cjs": "exports.a = 1;",
    "index.ts": 'export { T, größe, gone } from "./lib";',
    "outer.ts": 'export * from "./index";',
  };
  const main = (head: string, name: string) => ({
    ...files,
    "main.ts": `\n${head}\nexport default ${name};`,
  });
  assertEquals(await run(main('import { T, größe } from "./outer";', "größe as T")), 1);
  for (const [name, from] of [["gone", "./outer"], ["b", "./old.cjs"], ["nope", "node:os"]]) {
    const load = () => run(main(`import { ${name} } from "${from}";`, name));
    const { message } = await assertRejects(load, SyntaxError, `export named '${name}' at `);
    assertStringIncludes(message, "main.ts:2:10");
  }
  await assertRejects(() => run(main('import it from "./lib";', "it")), SyntaxError, "'default'");
});

Deno.test("Runner gives CommonJS its sloppy mode, a computed require, and one instance by createRequire", async () => {
  const files = {
    "old.js":
      'with ({ a: 1 }) exports.a = a; exports.job = (name) => require("./jobs/" + name).job;',
    "jobs/one.ts": 'export const job: string = "one";',
    "main.ts": `import { createRequire } from "node:module"; import old, { a, job } from "./old.js";
const require = createRequire(import.meta.url);
let code; try { require("absent"); } catch (error) { code = error.code; }
export default [a, job("one"), require("./old") === old, code];`,
  };
  assertEquals(await run(files), [1, "one", true, "MODULE_NOT_FOUND"]);
});

Deno.test("Runner gives CommonJS its parent and paths, and runs again what leaves require.cache", async () => {
  using folder = folderOf({
    "tool.cjs": "module.exports = [module.parent.filename, module.paths[0]];",
    "limit.json": "1",
    "limit.ts": "export const limit = 1;",
    "main.ts": `export const tool = require("./tool.cjs");
export const limits = () => [require("./limit.json"), require("./limit").limit];
export function forget(name) {
  const file = require.resolve(name);
  if (require.cache[file]) delete require.cache[file];
}`,
  });
  const main = `${folder.path}/main.ts`;
  const runner = new Runner(deno, { files: (await readSources(main)).files });
  const { tool, limits, forget } = await runner.import(main);
  assertEquals([tool, limits()], [[main, `${folder.path}/node_modules`], [1, 1]]);
  folder.write("limit.json", "2");
  folder.write("limit.ts", "export const limit = 2;");
  forget("./limit.json");
  assertEquals(limits(), [2, 1]);
  forget("./limit");
  assertEquals(limits(), [2, 2]);
});

Deno.test("Runner lets code require from a folder, and import within eval", async () => {
  const files = {
    "node_modules/one/index.js": "module.exports = 1;",
    "main.ts": `import { createRequire } from "node:module";
const one = createRequire(new URL("./", import.meta.url))("one");
export default [one, (await eval('import("node:path")')).posix.sep];`,
  };
  assertEquals(await run(files), [1, "/"]);
});

Deno.test("Runner misses no name in a string, nor one that CommonJS assigns later", async () => {
  const files = {
    "users.cjs": "exports.connect = () => { exports.pool = 1; };",
    "main.ts": `\ufeff#!/usr/bin/env tsx\r\nimport { connect, pool } from "./users.cjs";\r
connect(); export default [pool, "import_users.csv"]; // The last line.`,
  };
  assertEquals(await run(files), [1, "import_users.csv"]);
});

Deno.test("Runner refuses to require a module that awaits, and runs a failed one again", async () => {
  using folder = folderOf({
    "slow.ts": "export const slow = await 1;",
    "user.ts": 'export * from "./slow";',
    "main.ts": 'require("./user");',
    "flaky.ts": 'await 0; if (!globalThis.isUp) throw new Error("down"); export default "up";',
  });
  const runner = new Runner(deno);
  await assertRejects(() => runner.import(`${folder.path}/main.ts`), Error, "use import()");
  await assertRejects(() => runner.import(`${folder.path}/flaky.ts`), Error, "down");
  Object.assign(globalThis, { isUp: true });
  assertEquals((await runner.import(`${folder.path}/flaky.ts`)).default, "up");
});

Deno.test("a file runs once, whether Deno or the runner comes to it first", async () => {
  for (const order of [["plain", "other"], ["other", "plain"]]) {
    using folder = folderOf({
      "log.ts": "export const log: string[] = [];",
      "plain.ts": 'import { log } from "./log.ts"; log.push("plain"); export default log;',
      "other.ts": 'const { log } = require("./" + "log"); log.push("other"); export default log;',
    });
    let log;
    for (const name of order) log = (await importFromProject(`${folder.path}/${name}.ts`)).default;
    assertEquals(log, order);
  }
});
