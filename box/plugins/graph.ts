// Finds all modules that a user's files import, those of packages too, without running any.

import { dirname } from "@std/path";
import type { OnResolveArgs, OnResolveResult, Plugin } from "esbuild";
import { loadModules, loadScript, notFound, runBundler } from "./bundler.ts";
import { describeBuildError } from "./esbuild.ts";
import { BundleError } from "./load_error.ts";
import { isScript } from "./own_files.ts";
import { isRemote, type Resolved, Resolver } from "./resolver.ts";

/** The modules of a program, and their imports. */
export interface ImportGraph {
  /** Each module, by its path or URL, and what its specifiers mean. The order depends only on the imports. */
  readonly modules: ReadonlyMap<string, ReadonlyMap<string, Resolved>>;
  /** The resolver that found the modules. */
  readonly resolver: Resolver;
}

/**
 * The modules that `files` import, directly or not, by literal specifiers.
 *
 * @throws {BundleError} if one is missing or does not compile.
 */
export function importGraph(files: readonly string[]): Promise<ImportGraph> {
  return followImports(files, true);
}

/**
 * Checks a module and the user's files that it imports, and runs none of them.
 *
 * @throws {BundleError} if one does not compile, or lacks an import that it needs at once.
 */
export async function checkImports(file: string): Promise<void> {
  await followImports([file], false);
}

/** @param isWhole Whether packages are entered, and an `import()` must be found too. */
async function followImports(files: readonly string[], isWhole: boolean): Promise<ImportGraph> {
  const resolver = new Resolver();
  // A tsconfig.json that cannot be read is refused, even if no file needs it yet.
  for (const file of files) resolver.projects.requireTsconfig(file);
  const found = new Map<string, Map<string, Resolved>>();
  const follow = (args: OnResolveArgs): OnResolveResult => {
    if (args.kind === "entry-point") return { path: args.path };
    const how = args.kind === "require-call" ? "require" : "import";
    const resolved = resolver.requireModule(args.path, args.importer, ["node", how]);
    const { module: path } = resolved;
    found.getOrInsertComputed(args.importer, () => new Map()).set(args.path, resolved);
    return path === undefined || (!isWhole && resolver.isPackaged(path))
      ? { external: true }
      : { path, namespace: isRemote(path) ? "remote" : "file" };
  };
  const plugin: Plugin = {
    name: "graph",
    setup(build) {
      loadModules(build);
      build.onResolve({ filter: /.*/ }, (args) => {
        try {
          return follow(args);
        } catch (error) {
          // A package's missing import must be optional, or the package would not run here either.
          const isOptional = isWhole
            ? resolver.isPackaged(args.importer)
            : args.kind === "dynamic-import";
          return isOptional ? { external: true } : notFound(args, error);
        }
      });
      build.onLoad({ filter: /.*/, namespace: "file" }, ({ path, with: { type } }) => {
        if (type === undefined && isScript(path)) {
          return loadScript(build, path, resolver, !resolver.isPackaged(path));
        }
        const isJson = type === undefined && path.endsWith(".json");
        return { contents: Deno.readFileSync(path), loader: isJson ? "json" : "text" };
      });
    },
  };
  if (files[0] !== undefined) {
    const folder = dirname(files[0]);
    const entryPoints = [...new Set(files)].map((file, index) => ({ in: file, out: `${index}` }));
    await runBundler({ entryPoints, outdir: folder, absWorkingDir: folder, plugins: [plugin] })
      .catch((error) => Promise.reject(new BundleError(describeBuildError(error, folder), files)));
  }
  const modules = new Map<string, ReadonlyMap<string, Resolved>>();
  const visit = (module: string | undefined) => {
    if (module === undefined || modules.has(module)) return;
    const imports = new Map([...found.get(module) ?? []].sort(([a], [b]) => a < b ? -1 : 1));
    modules.set(module, imports);
    for (const each of imports.values()) visit(each.module);
  };
  for (const file of files) visit(file);
  return { modules, resolver };
}
