// Finds a package that a grid's files both import and require, and that has a file for each. It then
// runs twice, as in Node, but only once in tsx, which requires both unless `"type"` is `"module"`.

import { relative, resolve } from "@std/path";
import { positionIn } from "../box/plugins/project.ts";
import { readSources } from "../box/plugins/sources.ts";
import type { Problem } from "../core/config/problem.ts";
import { unlessThrown } from "../core/error.ts";
import { printable } from "../core/text/escape.ts";

const packageRequire = /(?<![\w$.])require\s*\(\s*["'`]([\w@][^"'`]*)["'`]\s*\)/g;

/** @param modules The files of the plugins and the activities. */
export async function checkDualPackages(modules: readonly string[]): Promise<Problem[]> {
  const sources = await Promise.all(modules.map((module) => readSources(resolve(module))));
  const files = new Map(sources.flatMap((each) => [...each.files]));
  const calls = [...files].flatMap(([file, { text }]) =>
    Array.from(text.matchAll(packageRequire), ([, name = ""]) => ({ file, name }))
  );
  if (calls.length === 0) return [];
  const resolver = new (await import("../box/plugins/resolver.ts")).Resolver(files);
  const requiredBy = (file: string, name: string) =>
    unlessThrown(() => resolver.resolve(name, file, ["node", "require"]).module);
  const required = new Set(calls.flatMap(({ file, name }) => requiredBy(file, name) ?? []));
  const names = new Set(calls.map(({ name }) => name));
  return [...files].flatMap(([file, { text }]) => {
    const [manifest] = resolver.projects.above(file, "package.json");
    const isModule = manifest === undefined || resolver.projects.read(manifest)?.type === "module";
    if (isModule || /\.m[jt]s$/.test(file)) return [];
    return [...names].flatMap((name): Problem[] => {
      const statement = `^[ \\t]*import\\s(?!type\\s)[^"';]*["']${RegExp.escape(name)}["']`;
      const offset = text.search(new RegExp(statement, "m"));
      const other = offset < 0 ? undefined : requiredBy(file, name);
      if (!other || !required.has(other) || resolver.follow(name, file) === other) return [];
      const [line = 1, column = 1] = positionIn(text, offset).split(":").map(Number);
      return [{
        file: printable(relative(Deno.cwd(), file)),
        line,
        column,
        severity: "error",
        path: "",
        found: printable(
          `import and require get different files of "${name}", so it runs twice, and only once in tsx`,
        ),
        wanted: "",
        hint: "Use only import or only require for it",
      }];
    });
  });
}
