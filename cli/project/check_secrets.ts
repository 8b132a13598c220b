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
import { pastable } from "../grid/next_command.ts";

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
  for (const { file: path } of secrets.filter(({ file }) => isInRepository(file))) {
    if (isListed(path, ["--cached"])) {
      const hint = `Run git rm --cached ${pastable(path)}, and add that file to .gitignore. ` +
        "If a commit has it, replace its secrets";
      refuse(`has secrets in ${path}, which is staged or committed in git`, hint);
    } else if (files.includes(path) && isListed(path, ["--others", "--exclude-standard"])) {
      refuse(`has secrets in ${path}, which git would commit`, "Add that file to .gitignore");
    }
  }
  return problems.list();
}

/** Whether `git ls-files` lists a file with these flags. False if there is no git. */
function isListed(file: string, flags: readonly string[]): boolean {
  // The folder may be untrusted, and this setting of its repository names a program.
  const safe = ["-c", "core.fsmonitor=false", "--literal-pathspecs"];
  const args = [...safe, "ls-files", ...flags, "--", basename(file)];
  const git = new Deno.Command("git", { args, cwd: dirname(file), stderr: "null" });
  return unlessThrown(() => git.outputSync().stdout.length > 0) ?? false;
}
