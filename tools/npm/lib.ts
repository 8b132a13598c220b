// Builds the folder `lib` of the npm package: the program, the client library, and their types. package.json says what
// else belongs to the package.

import { dirname, join } from "@std/path";
import { bundleClient, bundleProgram } from "../binary/bundle.ts";
import { BUNDLER, BUNDLER_EXECUTABLE, BUNDLER_MAIN } from "../binary/bundler.ts";
import { launchScript } from "../binary/self_extractor.ts";
import { typeFiles } from "../binary/types.ts";
import { ENTRY_POINTS, ROOT } from "../files.ts";
import { declarationFiles } from "./declarations.ts";

/** Replaces the folder `lib` in `folder`. */
export async function writeLib(folder: string): Promise<void> {
  console.error("Bundling the program and the client");
  const files = new Map<string, Uint8Array | string>(await bundleProgram());
  // npm installs the bundler, with the executable for the user's platform.
  files.delete(BUNDLER_EXECUTABLE);
  files.delete(BUNDLER_MAIN);
  files.set(BUNDLER, await Deno.readFile(join(ROOT, "tools/npm/esbuild.js")));
  files.set("client.js", await bundleClient());
  files.set("launch.sh", await launchScript());
  console.error("Writing their types");
  for (const [name, bytes] of await typeFiles()) files.set(name, bytes);
  for (const [name, text] of await declarationFiles(ENTRY_POINTS)) {
    files.set(`declarations/${name}`, text);
  }
  const lib = join(folder, "lib");
  await Deno.remove(lib, { recursive: true }).catch(() => {});
  for (const [name, content] of files) {
    const path = join(lib, name);
    await Deno.mkdir(dirname(path), { recursive: true });
    if (typeof content === "string") await Deno.writeTextFile(path, content);
    else await Deno.writeFile(path, content);
  }
}
