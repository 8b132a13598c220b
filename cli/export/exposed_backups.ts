// Finds the backups that would be in a project's image, since its .dockerignore lacks the rules
// for them.

import { join, relative, resolve } from "@std/path";
import { realOf } from "../../admin/folders.ts";
import { exists, foldersAbove } from "../../box/if_there.ts";
import { unlessThrown } from "../../core/error.ts";
import { backupOf } from "./backup_files.ts";
import { buildContext, ignoreFileOf, isInContext } from "./build_context.ts";

/** A file of each kind of backup. */
const typicalFiles = ["127.0.0.1_5000/journal/journal-1", "chain-20270105T143000.000Z/00000001.gz"];

/** The warnings about a backup that is about to be written to the folder `backup`. */
export function checkNewBackup(backup: string): string[] {
  const path = resolve(backup);
  const existing = [path, ...foldersAbove(path)].find((each) => unlessThrown(() => exists(each))) ??
    path;
  const real = join(realOf(existing), relative(existing, path));
  // Ignore errors: an unreadable file in a project must not prevent a backup.
  return foldersAbove(real).flatMap((folder) =>
    unlessThrown(() => {
      if (!exists(join(folder, "Dockerfile"))) return [];
      return warningsOf(folder, typicalFiles.map((file) => join(relative(folder, real), file)));
    }) ?? []
  );
}

/** The backups that the project in `folder` already has, and that its image would get. */
export function backupsInImage(folder: string): string[] {
  return [...new Set(buildContext(folder).flatMap((file) => backupOf(file) ?? []))];
}

/** A warning for each backup that has one of `files` in the image. */
function warningsOf(folder: string, files: readonly string[]): string[] {
  const exposed = new Set(files.filter((file) => isInContext(folder, file)).map(backupOf));
  return Array.from(exposed, (backup) => {
    const advice = `keep it elsewhere, or add it to ${ignoreFileOf(folder)}`;
    return `warning: the backup ${
      JSON.stringify(backup)
    } would be in an image of ${folder}; ${advice}`;
  });
}
