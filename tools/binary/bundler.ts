// The plugin bundler, as files of the program. It is needed for sandboxes, for reloads, and for all plugins but
// plain ones.

// With a named import, an older Deno would fail before the check of its version.
import nodeModule from "node:module";
import { join } from "@std/path";
import { ROOT } from "../files.ts";
import { packageFolders } from "./packages.ts";

/** The module that the program imports instead of the bundler's package. */
export const BUNDLER = "esbuild.js";
/** The bundler's JavaScript. */
export const BUNDLER_MAIN = "esbuild_main.cjs";
export const BUNDLER_EXECUTABLE = "esbuild_bin";

/** The files of the bundler, by name. */
export async function bundlerFiles(): Promise<Map<string, Uint8Array>> {
  const folders = await packageFolders(["tools/binary/bundle.ts"]);
  const platform = `@esbuild/${Deno.build.os}-${Deno.build.arch.replace("x86_64", "x64")}`
    .replace("aarch64", "arm64").replace("windows", "win32");
  const main = folders.get("esbuild");
  const native = folders.get(platform);
  if (main === undefined || native === undefined) {
    throw new Error(`Cannot find the bundler for this machine, expected the package ${platform}`);
  }
  const binary = Deno.build.os === "windows" ? "esbuild.exe" : "bin/esbuild";
  const module = await Deno.readTextFile(join(ROOT, "tools/binary/bundler_module.ts"));
  return new Map([
    [BUNDLER, new TextEncoder().encode(nodeModule.stripTypeScriptTypes(module))],
    [BUNDLER_MAIN, await Deno.readFile(join(main, "lib/main.js"))],
    [BUNDLER_EXECUTABLE, await Deno.readFile(join(native, binary))],
  ]);
}
