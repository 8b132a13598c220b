// `deno task pack`: writes the npm package that package.json describes, as a folder and as an archive. Unlike
// `npm pack` in the clone, it builds in that folder.

import { dirname, join, resolve } from "@std/path";
import { readArguments } from "../arguments.ts";
import { manifest, projectFiles, ROOT } from "../files.ts";
import { writeLib } from "./lib.ts";

/** Copies the project's files that belong to the package. npm applies the exclusions of `files` when it packs. */
async function copySources(folder: string): Promise<void> {
  const named = ["README.md", "LICENSE", manifest.bin.ovid, ...manifest.files];
  for (const path of await projectFiles(ROOT)) {
    if (!named.some((name) => path === name || path.startsWith(`${name}/`))) continue;
    await Deno.mkdir(dirname(join(folder, path)), { recursive: true });
    await Deno.copyFile(join(ROOT, path), join(folder, path));
  }
  // The scripts need the clone, and npm would run `prepare` to pack or publish this folder.
  const text = JSON.stringify({ ...manifest, scripts: undefined }, undefined, 2);
  await Deno.writeTextFile(join(folder, "package.json"), `${text}\n`);
}

/** Packs a folder as npm would publish it, and returns the path of the archive beside it. */
async function pack(folder: string): Promise<string> {
  const beside = dirname(folder);
  const { success, stdout, stderr } = await new Deno.Command("npm", {
    args: ["pack", "--silent", "--pack-destination", beside, folder],
  }).output();
  const decoder = new TextDecoder();
  if (!success) throw new Error(`Cannot pack ${folder}: ${decoder.decode(stderr)}`);
  return join(beside, decoder.decode(stdout).trim());
}

if (import.meta.main) {
  const folder = resolve(readArguments("[--out FOLDER]").value("out") ?? join(ROOT, "dist", "npm"));
  await Deno.remove(folder, { recursive: true }).catch(() => {});
  await writeLib(folder);
  await copySources(folder);
  // npm links a folder without installing the packages that it needs, so it can only install the archive.
  const archive = await pack(folder);
  console.log(`${folder}: ${manifest.name} ${manifest.version}, for npm publish`);
  console.log(`To use it in a Node project: npm install ${archive}`);
}
