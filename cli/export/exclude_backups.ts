// Keeps backups out of the image of a project whose .dockerignore lacks the rules for them, as the
// files written by earlier releases do.

import { join, relative, resolve } from "@std/path";
import { realOf } from "../../admin/folders.ts";
import { exists, foldersAbove } from "../../box/if_there.ts";
import { unlessThrown } from "../../core/error.ts";
import { backupOf, backupRules } from "./backup_files.ts";
import { buildContext, ignoreFileOf, isInContext } from "./build_context.ts";
import { textOf } from "./dockerfile.ts";
import { findImageProject } from "./project_image.ts";

/** A file of each kind of backup. */
const typicalFiles = ["127.0.0.1_5000/journal/journal-1", "chain-20270105T143000.000Z/00000001.gz"];

/**
 * Excludes a backup that is about to be written to the folder `backup`. Returns the messages for
 * the user.
 */
export function excludeNewBackup(backup: string): string[] {
  const path = resolve(backup);
  const existing = [path, ...foldersAbove(path)].find((each) => unlessThrown(() => exists(each))) ??
    path;
  const real = join(realOf(existing), relative(existing, path));
  // Ignore errors: an unreadable file in a project must not prevent a backup.
  return foldersAbove(real).flatMap((folder) =>
    unlessThrown(() => {
      if (!exists(join(folder, "Dockerfile"))) return [];
      return exclude(folder, typicalFiles.map((file) => join(relative(folder, real), file)));
    }) ?? []
  );
}

/**
 * Excludes the backups that the project in `folder` already has. Returns the messages for the user.
 */
export function excludeBackupsIn(folder: string): string[] {
  const byBackup = new Map(buildContext(folder).map((file) => [backupOf(file), file]));
  byBackup.delete(undefined);
  return exclude(folder, [...byBackup.values()]);
}

/**
 * Adds the rules if the Dockerfile is Ovid's, and warns of the backups whose `files` an image would
 * still have.
 */
function exclude(folder: string, files: readonly string[]): string[] {
  const exposed = () => [
    ...new Set(
      files.filter((file) => isInContext(folder, file)).map((file) =>
        JSON.stringify(backupOf(file))
      ),
    ),
  ];
  const found = exposed();
  if (found.length === 0) return [];
  const ignoreFile = ignoreFileOf(folder);
  const isOwn = findImageProject(ignoreFile)?.folder === folder;
  // Extend .gitignore too, since backups made by earlier releases have none of their own.
  const lists = isOwn ? [ignoreFile, ...[join(folder, ".gitignore")].filter(exists)] : [];
  return [
    ...lists.filter(addRules).map((list) =>
      `added rules to ${list} that leave out backups, such as ${found[0]}`
    ),
    ...exposed().map((backup) =>
      `warning: the backup ${backup} would be in an image of ${folder}; keep it elsewhere, or add it to ${ignoreFile}`
    ),
  ];
}

/**
 * Appends the backup rules to an ignore file. Returns false if it already has them, or cannot be
 * written.
 */
function addRules(list: string): boolean {
  return unlessThrown(() => {
    const text = textOf(list);
    if (text.replaceAll("\r", "").includes(backupRules)) return false;
    Deno.writeTextFileSync(list, `${/(^|\n)$/.test(text) ? "" : "\n"}${backupRules}`, {
      append: true,
    });
    return true;
  }) ?? false;
}
