// What the name "esbuild" means in the modules for Node: the copy that the npm package has.

import { createRequire } from "node:module";
import process from "node:process";
import type * as esbuild from "esbuild";
import { ESBUILD } from "./modules.ts";

function load(): typeof esbuild {
  try {
    const require = createRequire(import.meta.url);
    require.resolve(`@esbuild/${process.platform}-${process.arch}/package.json`);
    return require(ESBUILD);
  } catch (error) {
    throw new Error("it is missing; install ovid again without --omit=optional", { cause: error });
  }
}

export const { build, stop, transform, transformSync, version } = load();
