// Writes the program into a folder, bundled as its users get it, and prints the path of its command. `deno task test`
// does so once: the tests of processes start the program thousands of times, and its sources load slowly.

import { dirname, join, resolve } from "@std/path";
import { bundleProgram, launchScript } from "../../../tools/binary/bundle.ts";
import { BUNDLER_EXECUTABLE } from "../../../tools/binary/bundler.ts";
import { typeFiles } from "../../../tools/binary/types.ts";

const [folder = ""] = Deno.args.map((path) => resolve(path));
const command = join(folder, "ovid");
await Deno.remove(folder, { recursive: true }).catch(() => {});
for (const [name, bytes] of [...await bundleProgram(), ...await typeFiles()]) {
  const path = join(folder, "lib", name);
  await Deno.mkdir(dirname(path), { recursive: true });
  await Deno.writeFile(path, bytes, { mode: name === BUNDLER_EXECUTABLE ? 0o755 : 0o644 });
}
const places = `self='${command}'\nfolder='${folder}'\nruntime='${Deno.execPath()}'\n`;
await Deno.writeTextFile(command, `#!/bin/sh\n${places}${await launchScript()}`, { mode: 0o755 });
console.log(command);
