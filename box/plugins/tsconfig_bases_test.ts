import { assertEquals } from "@std/assert";
import { dirname, join, resolve } from "@std/path";
import { Folder } from "../../tests/rigs/boxes.ts";
import { slow } from "../../tests/rigs/slow.ts";
import { Resolver } from "./resolver.ts";

/** What the package `base` has beside the files of {@linkcode configs}, and the names to extend. */
const layouts: [manifest: object | undefined, names: string[]][] = [
  [undefined, ["base", "base/strict", "base/strict.json", "base/more", "base/more/app.json"]],
  [{}, ["base", "base/tsconfig", "base/more/app"]],
  [{ tsconfig: "./strict.json" }, ["base", "base/more/app.json"]],
  [{ exports: "./strict.json" }, ["base"]],
  [{ exports: { ".": { require: "./strict.json" }, "./app": "./more/app.json" } }, [
    "base",
    "base/app",
  ]],
  [{ exports: { "./*": "./more/*.json" } }, ["base/app"]],
  [{ exports: { "./*.json": { types: "./more/*.json" } } }, ["base/app.json"]],
  [{}, ["base/node-package.json", "base/node-package"]],
  [{ tsconfig: "strict" }, ["base"]],
  [{ exports: { "./*": "./*" } }, ["base/node-package.json"]],
  [{}, ["./own", "./own.json", "./own.config", "../app/own"]],
];

const configs = [
  "tsconfig.json",
  "strict.json",
  "more/tsconfig.json",
  "more/app.json",
  "node-package.json",
];

/** Each file says by its `baseUrl` where it is, and which it is. */
const configOf = (name: string) => JSON.stringify({ compilerOptions: { baseUrl: `./${name}` } });

slow.test("extends leads to the file that the real tsc takes, also through a link", async () => {
  const { default: ts } = await import("typescript");
  const host = { ...ts.sys, onUnRecoverableConfigFileDiagnostic() {} };
  for (const home of ["node_modules/base", "packages/deep/base"]) {
    for (const [manifest, names] of layouts) {
      using folder = new Folder();
      const root = Deno.realPathSync(folder.path);
      for (const name of configs) folder.write(`${home}/${name}`, configOf(name));
      for (const name of ["own.json", "own.config.json"]) {
        folder.write(`app/${name}`, configOf(name));
      }
      if (manifest) folder.write(`${home}/package.json`, JSON.stringify(manifest));
      const link = join(root, "node_modules/base");
      Deno.mkdirSync(dirname(link), { recursive: true });
      if (join(root, home) !== link) Deno.symlinkSync(join(root, home), link, { type: "dir" });
      for (const name of names) {
        folder.write("app/tsconfig.json", JSON.stringify({ extends: name }));
        const config = join(root, "app/tsconfig.json");
        const { baseUrl } = ts.getParsedCommandLineOfConfigFile(config, {}, host).options;
        const found = new Resolver().projects.tsconfig(join(root, "app/a.ts")).baseUrl;
        assertEquals(
          found,
          resolve(baseUrl),
          `${name} with ${JSON.stringify(manifest)} in ${home}`,
        );
      }
    }
  }
});
