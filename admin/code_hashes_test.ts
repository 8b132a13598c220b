import { assertEquals } from "@std/assert";
import { dirname, join } from "@std/path";
import { createHash } from "node:crypto";
import { differingModules, hashesOnDisk, RunningCode } from "./code_hashes.ts";

type Files = Record<string, string>;

/** The hashes of a project in a new folder, whose plugin has this text. */
async function hashesOf(plugin: string, files: Files) {
  const folder = Deno.makeTempDirSync();
  try {
    for (const [path, text] of Object.entries({ "agents/till.ts": plugin, ...files })) {
      Deno.mkdirSync(dirname(join(folder, path)), { recursive: true });
      Deno.writeTextFileSync(join(folder, path), text);
    }
    const types = new Map([["till", { file: join(folder, "agents/till.ts") }]]);
    return await hashesOnDisk({ types, grid: { agents: new Map() } }, "127.0.0.1:1");
  } finally {
    Deno.removeSync(folder, { recursive: true });
  }
}

const compare = async (plugin: string, ours: Files, theirs: Files) =>
  differingModules(await hashesOf(plugin, ours), await hashesOf(plugin, theirs));

const mapTo = (file: string) => JSON.stringify({ imports: { "#price": file } });

const ways: [plugin: string, imported: string, others?: Files][] = [
  ['import "../lib/price.ts"', "lib/price.ts"],
  ['import "./price.js"', "agents/price.ts"],
  ['import "../lib"', "lib/index.ts"],
  ['import "../all.ts"', "price.ts", { "all.ts": 'export * from "./price"' }],
  ['import p from "../price.json" with { type: "json" }', "price.json"],
  ["await import(/* lazy */ `../price.ts?v=1`)", "price.ts"],
  ['import "./a.cjs"', "price.cjs", { "agents/a.cjs": 'f(...require("../price.cjs"))' }],
  ['import "#price"', "price.ts", { "deno.json": mapTo("./price.ts") }],
  ['import "#price"', "price.ts", { "package.json": mapTo("./price.ts") }],
  ['import "@/price"', "price.ts", {
    "tsconfig.json": '{"compilerOptions":{"paths":{"@/*":["./*"]}}}',
  }],
];

Deno.test("differingModules() sees another text, however it is imported", async () => {
  for (const [plugin, imported, others] of ways) {
    const project = (text: string) => ({ ...others, [imported]: text });
    assertEquals(await compare(plugin, project("1\n"), project("100\n")), ["till"], plugin);
    assertEquals(await compare(plugin, project("1\n"), project("1\r\n")), [], plugin);
  }
});

Deno.test("differingModules() sees an alias that leads to another file", async () => {
  const project = (file: string) => ({ "a.ts": "1", "b.ts": "100", "deno.json": mapTo(file) });
  assertEquals(await compare('import "#price"', project("./a.ts"), project("./b.ts")), ["till"]);
});

Deno.test("differingModules() lets an export lack a file of types", async () => {
  assertEquals(
    await compare('import { T } from "../t.ts"', { "t.ts": "export type T = 1" }, {}),
    [],
  );
});

Deno.test("differingModules() compares the hash that a box of the previous release computes", async () => {
  const plugin = 'import "./a.ts"; import "./b.js"; import "../c.ts"';
  const ours = await hashesOf(plugin, { "agents/a.ts": "1", "agents/b.ts": "2", "c.ts": "3" });
  for (const [text, differing] of [["1", []], ["100", ["till"]]]) {
    const till = createHash("sha256").update(JSON.stringify([plugin, text, ""])).digest("hex");
    assertEquals(differingModules(ours, { code: { till }, imports: {} }), differing);
  }
});

Deno.test("RunningCode gives a later plugin the text that the runtime has imported", async () => {
  const folder = Deno.makeTempDirSync();
  using _folder = { [Symbol.dispose]: () => Deno.removeSync(folder, { recursive: true }) };
  const running = new RunningCode();
  const outdated = async (name: string, price: string, plugin: object) => {
    const file = join(folder, name);
    Deno.writeTextFileSync(file, 'import "./price.ts"');
    Deno.writeTextFileSync(join(folder, "price.ts"), price);
    const loaded = { types: new Map([[name, { file, plugin }]]), grid: { agents: new Map() } };
    return differingModules(await running.hashesOf(loaded, ""), await hashesOnDisk(loaded, ""));
  };
  assertEquals(await outdated("a.ts", "1", {}), []);
  assertEquals(await outdated("b.ts", "100", {}), ["b.ts"]);
  assertEquals(await outdated("c.ts", "100", { sources: {} }), []);
});
