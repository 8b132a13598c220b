// Finds the CommonJS packages that a user's files import only for their effect, such as
// `import "dotenv/config"`. These run before all ES modules. Such an import may stand below
// modules that need its effect.

import { isPackageUrl, statementsOf } from "./commonjs_imports.ts";
import { isCommonJsUrl, moduleAt } from "./module_urls.ts";

/** For the URL of each of the user's ES modules, the URLs that its specifiers mean. */
export type ResolvedImports = Map<string, Map<string, string>>;

/**
 * The files to run before the module at `root`: the packages that set something up, and the files
 * that they may rely on. Those are the CommonJS files that are both imported and found before one.
 *
 * @param found The CommonJS files in the order in which they were found, which the result keeps.
 */
export function filesToRunFirst(root: string, graph: ResolvedImports, found: string[]): string[] {
  // Most programs have no such import, and need not have all their statements read.
  if (!graph.keys().some((url) => setupImportsOf(url, graph).length > 0)) return [];
  const visited = new Set<string>();
  const imported = new Set<string>();
  const first = new Set<string>();
  const visit = (url: string): void => {
    if (visited.has(url) || !graph.has(url)) return;
    visited.add(url);
    const setups = setupImportsOf(url, graph);
    for (const { specifier } of statementsOf(url)) {
      const target = graph.get(url)?.get(specifier);
      if (target === undefined) continue;
      if (isCommonJsUrl(target)) imported.add(moduleAt(target));
      else visit(target);
      if (!setups.includes(specifier)) continue;
      const untilIt = found.slice(0, found.indexOf(moduleAt(target)) + 1);
      for (const file of untilIt) if (imported.has(file)) first.add(file);
    }
  };
  visit(root);
  return found.filter((file) => first.has(file));
}

/** The specifiers by which a module imports a CommonJS package without taking any name. */
function setupImportsOf(url: string, graph: ResolvedImports): string[] {
  return [...graph.get(url) ?? []].filter(([specifier, target]) =>
    isCommonJsUrl(target) && isPackageUrl(target) &&
    statementsOf(url).some((each) =>
      each.specifier === specifier && /^import\s*["']/.test(each.text)
    )
  ).map(([specifier]) => specifier);
}
