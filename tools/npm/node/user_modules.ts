// Runs the user's TypeScript in Node, in place of sim/simulate/user_modules.ts. Each search has a runner
// of its own, so its modules share what they import, and the next search sees every edit.

import { createRequire, SourceMap } from "node:module";
import process from "node:process";
import { pathToFileURL } from "node:url";
import { packageManagerIn } from "../../../box/package_manager.ts";
import { Runner } from "../../../box/plugins/runner.ts";
import type { Runtime } from "../../../box/plugins/runtime.ts";
import type { UserModules } from "../../../sim/simulate/user_modules.ts";
import { CLIENT, NODE_MODULES } from "./modules.ts";

/** The end of a compiled script's name, which is its file's URL with its index, and a place in it. */
const compiledPlace = /\.(\d+)\.ovid(?::(\d+):(\d+))?/g;

export function openUserModules(_needsLines?: boolean): UserModules {
  const maps: string[] = [];
  const node: Runtime = {
    target: `node${process.versions.node}`,
    conditions: [],
    urlOf: ownModule,
    findsImportsOf: () => true,
    nameScript: (file, map) => (
      { name: `${pathToFileURL(file)}.${maps.push(map) - 1}.ovid`, ready: Promise.resolve() }
    ),
  };
  const inOwnFiles = (text: string): string =>
    text.replaceAll(compiledPlace, (whole, index, line, column) => {
      const map = maps[Number(index)];
      if (map === undefined) return whole;
      // Stack traces count from 1, source maps from 0.
      const found = line && new SourceMap(JSON.parse(map)).findEntry(line - 1, column - 1);
      if (!found || !("originalLine" in found)) return "";
      return `:${found.originalLine + 1}:${found.originalColumn + 1}`;
    });
  const runner = new Runner(node);
  return {
    get commandNote(): string {
      return `In your project, put ${packageManagerIn(process.cwd()).exec} before ovid.`;
    },
    importModule: (file, rewriter) =>
      runner.import(file, rewriter).catch((error) => {
        if (!(error instanceof Error)) throw error;
        const stack = inOwnFiles(error.stack ?? "");
        throw Object.assign(new Error(inOwnFiles(error.message), { cause: error }), { stack });
      }),
    inOwnFiles,
    [Symbol.dispose](): void {},
  };
}

/** The URL of a module of this package, or of its zod. */
function ownModule(name: string): string {
  const file = name === "ovid/client" ? CLIENT : NODE_MODULES.get(name);
  if (file !== undefined) return new URL(file, import.meta.url).href;
  // `require` also finds the packages of Yarn's Plug'n'Play.
  const manifest = createRequire(import.meta.url).resolve(`${name}/package.json`);
  return new URL("index.js", pathToFileURL(manifest)).href;
}
