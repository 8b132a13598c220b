// `deno task jsr`: writes the library as a package for JSR, to be published by `deno publish` from its folder. JSR wants
// every exported type written out, and ours are inferred from schemas. So it gets JavaScript, and the declarations that
// the compiler has inferred.

import { dirname, join, resolve } from "@std/path";
import { readArguments } from "./arguments.ts";
import { config, ROOT } from "./files.ts";
import { openProgram, renameImports } from "./npm/declarations.ts";

if (import.meta.main) {
  const folder = resolve(readArguments("[--out FOLDER]").value("out") ?? join(ROOT, "dist", "jsr"));
  const { name, version, license, exports, imports } = config;
  await Deno.remove(folder, { recursive: true }).catch(() => {});
  const entries = Object.values(exports);
  // The gate checks the sources.
  const program = await openProgram(entries, { noCheck: true, outDir: folder, rootDir: ROOT });
  const typed = new Set(entries.map((entry) => join(folder, entry.replace(/\.ts$/, ".js"))));
  const { diagnostics } = program.emit(undefined, (path, text) => {
    const isTypes = path.endsWith(".d.ts");
    const types = path.replace(/^.*\/(.*)\.js$/, "./$1.d.ts");
    const head = typed.has(path) ? `/* @ts-self-types="${types}" */\n` : "";
    Deno.mkdirSync(dirname(path), { recursive: true });
    Deno.writeTextFileSync(path, head + renameImports(text, isTypes ? ".d.ts" : ".js"));
  });
  const [problem] = diagnostics;
  if (problem !== undefined) {
    throw new Error(`Cannot write the types of ${problem.file?.fileName}: ${problem.messageText}`);
  }
  const published = {
    name,
    version,
    license,
    exports: Object.fromEntries(
      Object.entries(exports).map(([name, path]) => [name, path.replace(/\.ts$/, ".js")]),
    ),
    imports: Object.fromEntries(
      Object.entries(imports).filter(([name]) => !name.startsWith("ovid"))
        .map(([name, target]) => [name, target.replace(/^(\..*)\.ts$/, "$1.js")]),
    ),
  };
  await Deno.writeTextFile(
    join(folder, "deno.json"),
    `${JSON.stringify(published, undefined, 2)}\n`,
  );
  await Deno.copyFile(join(ROOT, "LICENSE"), join(folder, "LICENSE"));
  await Deno.copyFile(join(ROOT, "README.md"), join(folder, "README.md"));
  console.log(`${folder}: ${name} ${version}, for deno publish`);
}
