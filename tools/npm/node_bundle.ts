// Bundles the library for Node 20 and later: a module for each entry point, and chunks that they share, so that there is
// only one Ovid. zod stays a package, so that a project has only one of it, too.

import * as esbuild from "esbuild";
import { dirname, join, relative } from "@std/path";
import type ts from "typescript";
import { IMPORTS, withPackages } from "../binary/bundle.ts";
import { ROOT } from "../files.ts";
import { Lowering, PONYFILLS } from "./lower.ts";
import { NODE_MODULES } from "./node/modules.ts";

/** The sources that Node has others for. */
export const IN_NODE: ReadonlyMap<string, string> = new Map([
  ["box/isolation/pure_guards.ts", "tools/npm/node/pure_guards.ts"],
  ["sim/simulate/user_modules.ts", "tools/npm/node/user_modules.ts"],
]);

const DENO = "tools/npm/node/deno.ts";
const ESBUILD = "tools/npm/node/esbuild.ts";
const PATH = "tools/npm/node/path.ts";

/** @param program The compiler's view of the entry points, and of the sources for Node. */
export function bundleForNode(program: ts.Program): Promise<Map<string, Uint8Array>> {
  return withPackages(async (packages) => {
    const folder = join(dirname(packages), "out");
    const { zod: _zod, ...alias } = IMPORTS;
    const { outputFiles } = await esbuild.build({
      entryPoints: Array.from(NODE_MODULES, ([name, file]) => ({
        in: name,
        out: file.replace(/\.js$/, ""),
      })),
      bundle: true,
      splitting: true,
      format: "esm",
      platform: "node",
      target: "node20.0",
      mainFields: ["module", "main"],
      alias: { ...alias, "@std/path": join(ROOT, PATH), esbuild: join(ROOT, ESBUILD) },
      external: ["zod"],
      nodePaths: [packages],
      absWorkingDir: dirname(packages),
      outdir: folder,
      chunkNames: "chunk_[hash]",
      inject: [join(ROOT, PONYFILLS), join(ROOT, DENO)],
      plugins: [forNode(new Lowering(program))],
      // Without the comments that name the sources' paths on this machine.
      minifyWhitespace: true,
      lineLimit: 120,
      legalComments: "inline",
      logLevel: "error",
      write: false,
    });
    return new Map(outputFiles.map(({ path, contents }) => [relative(folder, path), contents]));
  });
}

function forNode(lowering: Lowering): esbuild.Plugin {
  return {
    name: "for Node",
    setup(build) {
      build.onLoad({ filter: /\.ts$/ }, ({ path, with: { type } }) => {
        const source = relative(ROOT, path);
        if (
          !path.startsWith(ROOT) || type === "text" ||
          [PONYFILLS, DENO, ESBUILD, PATH].includes(source)
        ) {
          return;
        }
        const own = join(ROOT, IN_NODE.get(source) ?? source);
        return { contents: lowering.lower(own), loader: "ts", resolveDir: dirname(own) };
      });
    },
  };
}

/** The launcher for Windows, as one module. */
export async function bundleWindowsLauncher(): Promise<Uint8Array> {
  const { outputFiles: [module] } = await esbuild.build({
    entryPoints: ["tools/npm/windows.ts"],
    absWorkingDir: ROOT,
    bundle: true,
    format: "esm",
    platform: "node",
    target: "node18",
    write: false,
  }).finally(esbuild.stop);
  if (module === undefined) throw new Error("Cannot bundle the launcher for Windows");
  return module.contents;
}
