// Builds the files of a release. A file gets its place only after it has passed its trial.

import { arch, platform } from "node:process";
import { join } from "@std/path";
import { packageArchive } from "../../cli/project/tar.ts";
import { bundleProgram, type Files } from "../binary/bundle.ts";
import { executableFiles, writeSelfExtracting } from "../binary/compile.ts";
import { packageFiles } from "../npm/lib.ts";
import { inScratch } from "../scratch.ts";
import {
  archiveName,
  executableName,
  PLATFORMS,
  type ReleaseBuild,
  underScope,
  writeChecksums,
} from "./assets.ts";
import { tryServiceOfArchive, tryServiceOfExecutable } from "./service_trial.ts";

export interface BuildOptions {
  /** Whether to build this system's executable. */
  readonly executable: boolean;
  /** Whether to build the npm archives, which are the same for all systems. */
  readonly archive: boolean;
  /** The executable's level of compression. */
  readonly level: number | undefined;
}

export async function build(release: ReleaseBuild, options: BuildOptions): Promise<void> {
  const { version, folder, scope, repository } = release;
  const system = `${platform}-${arch}`;
  if (!PLATFORMS.includes(system)) {
    throw new Error(
      `Cannot build on ${system}, expected one of ${PLATFORMS.join(", ")}. On Windows, use WSL`,
    );
  }
  await Deno.mkdir(folder, { recursive: true });
  console.error("Bundling the program");
  const program = await bundleProgram();
  const files = await packageFiles(program);
  if (options.executable) {
    await addAsset(folder, executableName(version, system), async (draft) => {
      await writeSelfExtracting(await executableFiles(program, files), draft, options.level);
      await tryServiceOfExecutable(draft);
    });
  }
  if (options.archive) {
    await addArchive(folder, archiveName(version), files);
    if (scope !== undefined) {
      await addArchive(folder, archiveName(version, scope), underScope(files, scope, repository));
    }
  }
  await writeChecksums(release);
}

function addArchive(folder: string, name: string, files: Files): Promise<void> {
  return addAsset(folder, name, async (draft) => {
    await Deno.writeFile(draft, await packageArchive(files));
    await tryServiceOfArchive(draft);
  });
}

function addAsset(
  folder: string,
  name: string,
  writeAndTry: (draft: string) => Promise<void>,
): Promise<void> {
  return inScratch(async (scratch) => {
    console.error(`Building ${name}`);
    await writeAndTry(join(scratch, name));
    await Deno.rename(join(scratch, name), join(folder, name));
    console.log(`${join(folder, name)}: creates and runs a service`);
  }, folder);
}
