// The runner's interface to the runtime, and its implementation for Deno. Node's is in tools/npm/node/user_modules.ts.

import { join } from "@std/path";
import { exists, textOf } from "../if_there.ts";
import { isBuilt } from "../system.ts";
import { importBlob } from "./import_blob.ts";
import { importsIn } from "./own_files.ts";
import { realPath } from "./project.ts";
import { isOvids, type Resolver } from "./resolver.ts";
import { withInlineMap } from "./rewriting.ts";

export interface Runtime {
  /** The syntax that the runtime supports, as esbuild names it. */
  readonly target: string;
  /** The conditions besides `node` by which its own `import` chooses among a package's `exports`. */
  readonly conditions: readonly string[];
  /** The URL of one of Ovid's modules, or of its zod. */
  urlOf(specifier: string): string;
  /** Whether its own loader gives an installed file the imports that Ovid would. */
  findsImportsOf(file: string, resolver: Resolver): boolean;
  /** The name under which a compiled script runs. Once `ready`, stacks follow its source map. */
  nameScript(
    file: string,
    map: string,
  ): { readonly name: string; readonly ready: Promise<unknown> };
}

// From the sources, and in an executable of `deno compile`, Deno knows only Ovid's own packages.
const readsNodeModules = isBuilt && !Deno.build.standalone;

/** Whether each package needs the runner, by its folder. */
const verdicts = new Map<string, boolean>();

export const deno: Runtime = {
  target: "esnext",
  conditions: ["deno", "module-sync"],
  urlOf: (specifier) => import.meta.resolve(specifier),
  findsImportsOf(file, resolver) {
    const folder = resolver.packageFolder(file);
    return readsNodeModules && folder !== undefined && !verdicts.getOrInsertComputed(
      folder,
      () => importsIn(textOf(file) ?? "").some(isOvids) || needsRunner(folder, resolver),
    );
  },
  nameScript(_file, map) {
    // Deno reads source maps only from modules. So the script shares its name with an empty one.
    const code = withInlineMap({ code: "export {};", map });
    const name = URL.createObjectURL(new Blob([code], { type: "text/javascript" }));
    return { name, ready: importBlob(name).finally(() => URL.revokeObjectURL(name)) };
  },
};

/** Whether a package, or one that it depends on, needs the running Ovid, its zod, or the import map of an export. */
function needsRunner(first: string, resolver: Resolver): boolean {
  const { projects } = resolver;
  const folders = new Set([first]);
  for (const folder of folders) {
    const file = join(folder, "package.json");
    const { name, dependencies, peerDependencies } = projects.manifest(folder);
    const names = Object.keys(Object.assign({}, dependencies, peerDependencies));
    const isMapped = exists(join(folder, "../deno.jsonc")) &&
      projects.installed(String(name), file) === undefined;
    const usesOurZod = names.includes("zod") && resolver.follow("zod", file) === undefined;
    if (isMapped || usesOurZod || names.includes("ovid")) return true;
    for (const each of names.flatMap((name) => projects.installed(name, file) ?? [])) {
      folders.add(realPath(each));
    }
  }
  return false;
}
