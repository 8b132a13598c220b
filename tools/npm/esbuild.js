// The plugin bundler. It finds its executable in node_modules, except under Yarn's Plug'n'Play, where ovid.bin names it.

import { createRequire } from "node:module";

const name = "ESBUILD_BINARY_PATH";
const executable = Deno.env.has(name) ? undefined : Deno.env.get("OVID_ESBUILD");
if (executable) Deno.env.set(name, executable);

export const { build, context, formatMessages, stop, transform, transformSync, version } =
  createRequire(
    import.meta.url,
  )("./commonjs/esbuild/lib/main.js");

if (executable) Deno.env.delete(name);
