// Builds the executable for the tests that need it, once in a run.

import { fromFileUrl, join } from "@std/path";
import { builtOnce } from "../built_once.ts";

/** Returns the path of the executable, and what its build has printed. */
export async function buildExecutable(): Promise<{ path: string; output: string }> {
  const folder = await builtOnce("executable", compile);
  return { path: join(folder, "ovid"), output: await Deno.readTextFile(join(folder, "output")) };
}

// Any program will do as the base of `deno compile`: the result is not Ovid, so the build falls back on an executable
// that unpacks itself, which works everywhere.
async function compile(folder: string): Promise<void> {
  const { success, stdout, stderr } = await new Deno.Command(Deno.execPath(), {
    args: ["task", "--quiet", "compile", "--level", "1", "--out", join(folder, "ovid")],
    cwd: fromFileUrl(new URL("../../", import.meta.url)),
    env: { NO_COLOR: "1", DENORT_BIN: "/bin/echo" },
  }).output();
  if (!success) throw new Error(new TextDecoder().decode(stderr));
  await Deno.writeFile(join(folder, "output"), stdout);
}
