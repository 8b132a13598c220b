import { assertEquals, assertThrows } from "@std/assert";
import { execFileSync } from "node:child_process";
import { Workspace } from "../../tests/e2e/shared/support.ts";
import { changedPaths } from "../changed.ts";

Deno.test("changedPaths() lists edited, renamed and new files, and refuses an unknown commit", () => {
  using folder = new Workspace();
  const git = (...args: string[]) => `${execFileSync("git", args, { cwd: folder.path })}`.trim();
  for (const name of ["edited", "kept", "old"]) Deno.writeTextFileSync(folder.file(name), name);
  git("init", "--quiet", "--initial-branch=main");
  git("add", ".");
  const tree = git("write-tree");
  git("mv", "old", "renamed");
  for (const name of ["edited", "new é"]) Deno.writeTextFileSync(folder.file(name), "");
  assertEquals(changedPaths(tree, folder.path), ["edited", "old", "renamed", "new é"]);
  assertThrows(() => changedPaths("kept", folder.path), RangeError, 'Cannot compare with "kept"');
});
