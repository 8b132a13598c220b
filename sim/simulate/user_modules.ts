// How `simulate` runs the modules that a grid names. Deno imports TypeScript itself. The npm package has another file in
// place of this one: tools/npm/node/user_modules.ts.

import type { LoadOptions } from "../../box/plugins/load.ts";

/** The user's modules, for one search. */
export interface UserModules extends Disposable {
  /** Runs one; default: as a box does. */
  readonly importModule?: LoadOptions["importModule"];
  /** Whether Ovid is a package of the user's project, whose command is not on the path. */
  readonly needsNpx?: boolean;
  /** Replaces each place in the code that was run by that in the user's file. */
  inOwnFiles(text: string): string;
}

export function openUserModules(): UserModules {
  return { inOwnFiles: (text) => text, [Symbol.dispose]() {} };
}
