// Reads what a module is made of, so that a later process can run the same code. It searches texts, since starting the
// bundler would slow the start of every box.

import type { PinnedModule } from "../../box/isolation/activity_process/protocol.ts";
import { importsIn } from "../../box/plugins/own_files.ts";
import { isRemote, Resolver } from "../../box/plugins/resolver.ts";
import { textOf } from "../../box/plugins/shortcut.ts";
import { unlessThrown } from "../../core/error.ts";

/** The project's files that `first` imports, by paths or aliases, and the manifests of the packages that these import. */
export function readImports(first: string): Pick<PinnedModule, "texts" | "manifests"> {
  const resolver = new Resolver();
  const [files, packages] = [new Set([first]), new Set<string>()];
  const texts: [string, string][] = [];
  for (const file of files) {
    const text = textOf(file);
    // Loading the module reports what is missing.
    if (text === undefined) continue;
    texts.push([file, text]);
    for (const name of importsIn(text)) {
      unlessThrown(() => {
        const { module } = resolver.resolve(name, file, ["node", "import"]);
        if (module === undefined || isRemote(module)) return;
        if (!resolver.isPackaged(module)) files.add(module);
        else {
          const above = resolver.projects.above(module, "package.json");
          for (const path of above) if (resolver.isPackaged(path)) packages.add(path);
        }
      });
    }
  }
  return { texts, manifests: Array.from(packages, (path) => [path, textOf(path) ?? ""]) };
}
