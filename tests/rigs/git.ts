// Asks the real git, without the settings of the user who runs the tests.

import { assert } from "@std/assert";

export function git(cwd: string, ...words: string[]): string {
  const args = ["-c", "core.excludesFile=", ...words];
  const { success, stdout, stderr } = new Deno.Command("git", { args, cwd }).outputSync();
  assert(success, new TextDecoder().decode(stderr));
  return new TextDecoder().decode(stdout);
}

/** The untracked files that `git add .` would take, sorted. */
export function takenByGit(cwd: string): string[] {
  return git(cwd, "ls-files", "-z", "--others", "--exclude-standard").split("\0").slice(0, -1);
}
