// Lets the page of `ovid play` have a user's files, with the code that their packages have for browsers.

import type { OnResolveArgs, Plugin, PluginBuild } from "esbuild";
import {
  included,
  loadModules,
  loadScript,
  notFound,
  resolveImport,
} from "../../box/plugins/bundler.ts";
import { isScript } from "../../box/plugins/own_files.ts";
import { Resolver } from "../../box/plugins/resolver.ts";

/** Resolves the imports of a user's `files` for a page. Ovid's own modules are left to the next plugin. */
export function importsForPage(files: readonly string[]): Plugin {
  const resolver = new Resolver();
  const known = new Set(files);
  const follow = (build: PluginBuild, args: OnResolveArgs) => {
    const { module, external } = resolveImport(resolver, args, "browser");
    if (module !== undefined) {
      known.add(module);
      return included(resolver, args, module);
    }
    return build.resolve(external, { kind: args.kind });
  };
  return {
    name: "project",
    setup(build) {
      build.initialOptions.keepNames = true;
      loadModules(build);
      build.onLoad({ filter: /.*/, namespace: "file" }, ({ path, with: { type } }) => {
        const isUsers = known.has(path) && type === undefined && isScript(path);
        // A page has no files, and must not show the paths of its author's.
        return isUsers ? loadScript(build, path, resolver, false) : undefined;
      });
      build.onResolve({ filter: /.*/ }, (args) => {
        try {
          return known.has(args.importer) ? follow(build, args) : undefined;
        } catch (error) {
          return notFound(args, error);
        }
      });
    },
  };
}
