// The sources of an older build, whose boxes and those of today's must work together.

import { execFile, spawnSync } from "node:child_process";
import { promisify } from "node:util";
import { builtOnce } from "../built_once.ts";
import { projectPath } from "./support.ts";

const run = promisify(execFile);

/** Whether the history has a commit. That of a shallow clone may not. */
export function hasCommit(commit: string): boolean {
  return spawnSync("git", ["-C", projectPath(), "cat-file", "-e", `${commit}^{tree}`]).status === 0;
}

/** Writes the sources of a commit into an existing folder, for a caller that changes them. */
export async function unpackCommit(commit: string, folder: string): Promise<void> {
  const script = 'git archive --format=tar "$1" | tar -x -C "$2"';
  await run("sh", ["-c", script, "sh", commit, folder], { cwd: projectPath() });
}

/** The folder with the sources of a commit. They are compiled already, which no deadline of a test allows for. */
export function sourcesOf(commit: string): Promise<string> {
  return builtOnce(commit, async (cwd) => {
    await unpackCommit(commit, cwd);
    await run(Deno.execPath(), ["cache", "--quiet", "cli/main.ts", "mod.ts"], { cwd });
  });
}
