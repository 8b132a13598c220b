// `deno task pack`: writes the npm package that package.json describes, as a folder and as an archive. Unlike
// `npm pack` in the clone, it leaves no `lib` there.

import { dirname, join, resolve } from "@std/path";
import { ARCHIVE } from "../../cli/project/own_package.ts";
import { packageArchive } from "../../cli/project/tar.ts";
import { readArguments } from "../arguments.ts";
import { bundleProgram } from "../binary/bundle.ts";
import { manifest, ROOT } from "../files.ts";
import { packageFiles, writeFiles } from "./lib.ts";

if (import.meta.main) {
  const folder = resolve(readArguments("[--out FOLDER]").value("out") ?? join(ROOT, "dist", "npm"));
  await Deno.remove(folder, { recursive: true }).catch(() => {});
  console.error("Bundling the program");
  const files = await packageFiles(await bundleProgram());
  await writeFiles(folder, files);
  // npm links a folder without installing the packages that it needs, so it can only install the archive.
  const archive = join(dirname(folder), ARCHIVE);
  await Deno.writeFile(archive, await packageArchive(files));
  console.log(`${folder}: ${manifest.name} ${manifest.version}, for npm publish`);
  console.log(`To use it in a Node project: npm install ${archive}`);
}
