// How `simulate` runs the modules that a grid names. Deno imports TypeScript itself. The npm
// package has another file in place of this one: tools/npm/node/user_modules.ts.

import { importFromProject } from "../../box/plugins/import.ts";
import type { LoadOptions } from "../../box/plugins/load.ts";
import { isUnderCoverage, underCoverage } from "../../box/plugins/rewriting.ts";
import type { ModuleCopies } from "./lines/module_copies.ts";

/** The user's modules, for one search. */
export interface UserModules extends Disposable {
  /** Imports one of the modules. */
  readonly importModule: LoadOptions["importModule"];
  /** What to add to a printed command, if `ovid` is not on the path. */
  readonly commandNote?: string;
  /** Rewrites the code locations in `text` to point into the user's source files. */
  inOwnFiles(text: string): string;
}

/**
 * @param needsLines Whether to count lines even while the runtime measures its own coverage, which
 * does not see the instrumented copies.
 */
export function openUserModules(needsLines = false): UserModules {
  let copies: ModuleCopies | undefined;
  return {
    async importModule(file, rewriter) {
      const original = await importFromProject(file);
      if (rewriter === undefined) return await copies?.ofOther(file) ?? original;
      if (isUnderCoverage() && !needsLines) {
        rewriter.skip(file, underCoverage);
        return original;
      }
      const { ModuleCopies } = await import("./lines/module_copies.ts");
      copies ??= new ModuleCopies(rewriter);
      return await copies.ofAgent(file) ?? original;
    },
    inOwnFiles: (text) => text,
    [Symbol.dispose]: () => copies?.[Symbol.dispose](),
  };
}
