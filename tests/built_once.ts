// What takes long to build, and serves several files of tests: the executable, the client library, a release's sources.
// The files run as separate processes, so they share a folder that the runner names in OVID_BUILDS.

import { existsSync, rmSync } from "node:fs";
import { join } from "@std/path";

let builds = Deno.env.get("OVID_BUILDS");

/** Returns the folder that `build` has filled, here or in another file of this run. No test may change it. */
export async function builtOnce(
  name: string,
  build: (folder: string) => Promise<void>,
): Promise<string> {
  const folder = join(builds ??= ownFolder(), name);
  using lock = await Deno.open(`${folder}.lock`, { create: true, write: true });
  await lock.lock(true);
  if (existsSync(`${folder}.done`)) return folder;
  // A build that failed may have left files.
  rmSync(folder, { recursive: true, force: true });
  await Deno.mkdir(folder);
  await build(folder);
  await Deno.writeTextFile(`${folder}.done`, "");
  return folder;
}

/** The folder of a process that the runner has not started. */
function ownFolder(): string {
  const folder = Deno.makeTempDirSync({ prefix: "ovid-builds-" });
  addEventListener("unload", () => Deno.removeSync(folder, { recursive: true }));
  return folder;
}
