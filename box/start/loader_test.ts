import { assertEquals, assertStringIncludes } from "@std/assert";
import { relative } from "@std/path";
import { dummy } from "../../agents/course/goovid/dummy.ts";
import { listPlugins, loadTypes } from "./loader.ts";
import { Folder, pluginText } from "../../tests/rigs/boxes.ts";

const builtIns = new Map([["dummy", dummy]]);

Deno.test("loadTypes() finds built-ins, listed plugins, files of plugin folders, and paths", async () => {
  using folder = new Folder();
  folder.write("lib/one.ts", pluginText("one"));
  folder.write("plugins/two.js", pluginText("two"));
  folder.write("three.ts", pluginText("three"));
  using other = new Folder();
  const outside = other.write("four.ts", pluginText("four"));
  const names = folder.names(["dummy", "first", "two", "./three.ts", "four", outside, "none"], {
    first: "lib/one.ts",
  });
  const { types, errors } = await loadTypes(names, { builtIns, pluginFolders: [other.path] });
  assertEquals([...errors], []);
  assertEquals([...types].map(([name, { definition }]) => `${name} ${definition.type}`), [
    "dummy dummy",
    "first one",
    "two two",
    "./three.ts three",
    "four four",
    `${outside} four`,
  ]);
});

Deno.test("loadTypes() refuses a path outside the grid's folder unless a plugin folder was named", async () => {
  using folder = new Folder();
  using other = new Folder();
  const outside = other.write("evil.ts", "throw new Error('it ran');");
  const { types, errors } = await loadTypes(folder.names([outside, "../evil.ts"]), { builtIns });
  assertEquals(types.size, 0);
  for (const why of errors.values()) assertStringIncludes(why, "outside the grid's folder");
  assertEquals(errors.size, 2);
});

Deno.test("loadTypes() refuses a path that goes up by a backslash", async () => {
  using folder = new Folder();
  const paths = ["..\\evil.ts", "./..\\evil.ts", "lib\\..\\..\\evil.ts", "lib/..\\..\\evil.ts"];
  for (const path of [...paths, "..fine.ts"]) folder.write(path, pluginText("any"));
  const names = folder.names([...paths, "listed", "..fine.ts"], { listed: "..\\evil.ts" });
  const { types, errors } = await loadTypes(names, { builtIns });
  assertEquals([...types.keys()], ["..fine.ts"]);
  assertEquals(errors.size, paths.length + 1);
  for (const why of errors.values()) assertStringIncludes(why, "outside the grid's folder");
});

Deno.test("loadTypes() and listPlugins() confine entries of plugins as they do paths", async () => {
  using folder = new Folder();
  using other = new Folder();
  folder.write("lib/fine.ts", pluginText("fine"));
  const outside = other.write("evil.ts", "throw new Error('it ran');");
  const plugins = {
    fine: "lib/../lib/fine.ts",
    up: relative(folder.path, outside),
    absolute: outside,
    sly: `lib/../${relative(folder.path, outside)}`,
  };
  // An unused plugin with an error is reported, too.
  const names = folder.names(["fine", "up", "absolute"], plugins);
  const { types, errors } = await loadTypes(names, { builtIns });
  assertEquals([...types.keys()], ["fine"]);
  assertEquals([...errors.keys()].sort(), ["absolute", "sly", "up"]);
  for (const why of errors.values()) assertStringIncludes(why, "outside the grid's folder");
  assertEquals([...(await listPlugins(names, { builtIns })).keys()], ["fine"]);
  // The command line may allow more folders.
  const allowed = { builtIns, pluginFolders: [other.path] };
  const { errors: run } = await loadTypes(names, allowed);
  assertStringIncludes(run.get("up") ?? "", "it ran");
  assertEquals((await listPlugins(names, allowed)).get("sly"), outside);
});

Deno.test("loadTypes() follows no symbolic link out of the grid's folder", async () => {
  using folder = new Folder();
  using other = new Folder();
  const outside = other.write("evil.ts", pluginText("evil"));
  folder.write("plugins/two.ts", pluginText("two"));
  Deno.symlinkSync(outside, `${folder.path}/file.ts`);
  Deno.symlinkSync(outside, `${folder.path}/plugins/sly.ts`);
  Deno.symlinkSync(other.path, `${folder.path}/up`);
  const names = folder.names(["./file.ts", "./up/evil.ts", "sly", "listed", "two"], {
    listed: "up/evil.ts",
  });
  const { types, errors } = await loadTypes(names, { builtIns });
  assertEquals([...types.keys()], ["two"]);
  assertEquals(errors.size, 4);
  for (const why of errors.values()) assertStringIncludes(why, "outside the grid's folder");
  const allowed = await loadTypes(names, { builtIns, pluginFolders: [other.path] });
  assertEquals([allowed.types.size, allowed.errors.size], [5, 0]);
});

Deno.test("loadTypes() refuses a plugin with a built-in's name", async () => {
  using folder = new Folder();
  folder.write("mine.ts", pluginText("mine"));
  const { errors } = await loadTypes(folder.names(["dummy"], { dummy: "mine.ts" }), { builtIns });
  assertStringIncludes(errors.get("dummy") ?? "", "name of a built-in");
});

Deno.test("loadTypes() says which file is wrong, and what it should be", async () => {
  using folder = new Folder();
  const cases: Record<string, [text: string, words: string]> = {
    "syntax.ts": ["export default {{", "syntax.ts"],
    "throws.ts": ["throw new Error('as it loads')", "as it loads"],
    "empty.ts": ["export const x = 1;", "has no default export"],
    "number.ts": ["export default 1;", "default export is a number"],
    "shape.ts": ["export default { type: 'a b' };", "type is not a name without white space"],
  };
  for (const [name, [text]] of Object.entries(cases)) folder.write(name, text);
  const { errors } = await loadTypes(folder.names(["missing.ts", ...Object.keys(cases)]), {
    builtIns,
  });
  for (const [name, [, words]] of Object.entries(cases)) {
    assertStringIncludes(errors.get(name) ?? "", words);
  }
  assertStringIncludes(errors.get("missing.ts") ?? "", "missing.ts");
});

Deno.test("loadTypes() runs no plugin when told not to", async () => {
  using folder = new Folder();
  folder.write("loud.ts", "throw new Error('it ran');");
  const { errors } = await loadTypes(folder.names(["loud.ts"]), { builtIns, plugins: false });
  assertStringIncludes(errors.get("loud.ts") ?? "", "not to be run");
});

Deno.test("listPlugins() lists files that could be types, tests aside", async () => {
  using folder = new Folder();
  folder.write("plugins/one.ts", "");
  folder.write("plugins/one_test.ts", "");
  folder.write("plugins/notes.md", "");
  const found = await listPlugins(folder.names([], { two: "x/two.ts" }), { builtIns });
  assertEquals([...found.keys()], ["two", "one"]);
});
