// The part of `ovid check` that keeps a grid's secret, keys and .env out of images and out of git,
// and backups out of images.

import { basename, dirname, join } from "@std/path";
import { gridFolder } from "../../admin/folders.ts";
import { isInRepository } from "../../admin/git/ignore_rules.ts";
import { keysHere } from "../../admin/keys/ignore_keys.ts";
import { isFile } from "../../box/if_there.ts";
import { type Problem, Problems, type Source } from "../../core/config/problem.ts";
import { unlessThrown } from "../../core/error.ts";
import type { Grid } from "../../core/grid/grid.ts";
import { ignoreFileOf } from "../export/build_context.ts";
import { backupsInImage } from "../export/exposed_backups.ts";
import { buildFolders, describeMissing, missingRules } from "../export/exposed_secrets.ts";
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
  const unignored = missingRules(file, secrets);
  for (const missing of unignored) {
    refuse("has secrets or data that an image could copy", describeMissing(missing));
  }
  // The grid's own data look like a backup, so they must be excluded first.
  for (const folder of unignored.length > 0 ? [] : buildFolders(file)) {
    // A folder that this user cannot read fails a build, too.
    for (const backup of unlessThrown(() => backupsInImage(folder)) ?? []) {
      const hint = `Move it out of ${folder}, or add it to ${ignoreFileOf(folder)}`;
      refuse(`has the backup ${JSON.stringify(backup)}, which an image could copy`, hint);
    }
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
