// The gate's check of the entry points. They export what the manual teaches, the types that those
// signatures need, and nothing else.

import { join } from "@std/path";
import { conclude, config, projectFiles, ROOT } from "../files.ts";
import { type Export, Exports, findUndocumented } from "./exports.ts";
import { findTaught, type Taught, teaches } from "./taught.ts";

/** A line for each export that must go, each that is missing, and each declaration that lacks something. */
export function findApiProblems(exports: Exports, { homes, mentioned }: Taught): string[] {
  const isTaught = ({ name, entryPoint }: Export) =>
    homes.get(name)?.has(entryPoint) ?? mentioned.has(name);
  const needed = exports.neededBy(exports.all.filter(isTaught));
  const problemOf = (each: Export): string | undefined => {
    if (homes.get(each.name)?.has(each.entryPoint)) return undefined;
    const twin = exports.all.find((other) => other !== each && other.declared === each.declared);
    if (twin !== undefined) return `as ${twin.entryPoint} does: keep it in one entry point`;
    if (isTaught(each)) return undefined;
    if (!needed.has(each.declared)) {
      return "which the manual does not teach and no taught signature needs: remove it, or teach it";
    }
    return each.isValue ? "of which users need only the type: export it with `type`" : undefined;
  };
  const surplus = exports.all.flatMap((each) => {
    const problem = problemOf(each);
    return problem === undefined ? [] : `${each.entryPoint} exports ${each.name}, ${problem}`;
  });
  const missing = [...needed].flatMap(([symbol, user]) =>
    exports.all.some(({ declared }) => declared === symbol)
      ? []
      : `${user.name} needs ${symbol.name}: export that type, or mark its use with @internal`
  );
  return [...surplus, ...missing, ...[...needed.keys()].flatMap(findUndocumented)];
}

if (import.meta.main) {
  const files = new Map(
    Object.entries(config.exports)
      .map(([subpath, file]) => [subpath.replace(".", "ovid"), join(ROOT, file)]),
  );
  const lessons = (await projectFiles(ROOT)).filter(teaches);
  const texts = new Map(lessons.map((path) => [path, Deno.readTextFileSync(join(ROOT, path))]));
  conclude(findApiProblems(new Exports(files), findTaught(texts)));
}
