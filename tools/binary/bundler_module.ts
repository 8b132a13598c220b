// Replaces the bundler's package inside the program. The bundler's JavaScript and executable are beside this file,
// which is shipped with them and imports no other files. An executable made by `deno compile` cannot run another one
// inside it, so there the bundler is copied out for the lifetime of the process.

import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";

function findExecutable(): string {
  const inside = fileURLToPath(new URL("esbuild_bin", import.meta.url));
  if (!Deno.build.standalone) return inside;
  const folder = Deno.makeTempDirSync({ prefix: "ovid-esbuild-" });
  addEventListener("unload", () => {
    try {
      Deno.removeSync(folder, { recursive: true });
    } catch {
      // Already removed.
    }
  });
  const outside = `${folder}/esbuild`;
  Deno.writeFileSync(outside, Deno.readFileSync(inside), { mode: 0o700 });
  return outside;
}

function load() {
  const name = "ESBUILD_BINARY_PATH";
  const before = Deno.env.get(name);
  Deno.env.set(name, findExecutable());
  try {
    return createRequire(import.meta.url)("./esbuild_main.cjs");
  } finally {
    if (before === undefined) Deno.env.delete(name);
    else Deno.env.set(name, before);
  }
}

export const { build, context, formatMessages, stop, transform, transformSync, version } = load();
