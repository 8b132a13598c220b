// The part of `ovid check` that keeps a grid's secret, keys and .env out of images and out of git.

import { basename, dirname, join } from "@std/path";
import { gridFolder } from "../../admin/folders.ts";
import { isInRepository } from "../../admin/git/ignore_rules.ts";
import { keysHere } from "../../admin/keys/ignore_keys.ts";
import { isFile } from "../../box/if_there.ts";
import { type Problem, Problems, type Source } from "../../core/config/problem.ts";
import { unlessThrown } from "../../core/error.ts";
import type { Grid } from "../../core/grid/grid.ts";
import { describeMissing, missingRules } from "../export/exposed_secrets.ts";
import { envFileOf } from "../grid/env_file.ts";

export function checkSecrets({ file, security }: Grid, source: Source): Problem[] {
  const problems = new Problems(source.file);
  const refuse = (found: string, hint: string) =>
    problems.add(source.locate([]), { found, wanted: "", hint });
  const files = [...[envFileOf(file)].filter(isFile), ...security ? keysHere(file, security) : []];
  const data = gridFolder(file);
  const secrets = [
    { file: join(data, "secret"), folder: dirname(data) },
    ...files.map((file) => ({ file })),
  ];
  for (const missing of missingRules(file, secrets)) {
    refuse("has secrets or data that an image could copy", describeMissing(missing));
  }
  for (const path of files.filter(wouldBeAdded)) {
    refuse(`has secrets in ${path}, which git would commit`, "Add that file to .gitignore");
  }
  return problems.list();
}

/** Asks git whether `git add` would take a file that it does not track yet. False if there is no git. */
function wouldBeAdded(file: string): boolean {
  if (!isInRepository(file)) return false;
  // The folder may be untrusted, and this setting of its repository names a program.
  const safe = ["-c", "core.fsmonitor=false", "--literal-pathspecs"];
  const args = [...safe, "ls-files", "--others", "--exclude-standard", "--", basename(file)];
  const git = new Deno.Command("git", { args, cwd: dirname(file), stderr: "null" });
  return unlessThrown(() => git.outputSync().stdout.length > 0) ?? false;
}
