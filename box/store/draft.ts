// A store's draft is the new file that a rewrite or a salvage builds. No snapshot refers to the
// draft's name, so a start after a crash deletes it.

import { assert } from "../../core/error.ts";
import { exists, ifThere } from "../if_there.ts";
import { syncFolderOf } from "../journal/replace_file.ts";
import { systemHas } from "../system.ts";

/** The name or path of the draft of a store. The target of a link may have any name. */
export const draftOf = (store: string): string => store.replace(/(\.sqlite)?$/, "-draft.sqlite");

/** Throws if a closed draft still has a write-ahead log, because its last checkpoint failed. */
export function requireWholeDraft(path: string): void {
  if (exists(`${draftOf(path)}-wal`)) throw new Error("the disk has not taken all of the new file");
}

/**
 * Renames a closed draft over its store. SQLite would apply either file's write-ahead log to the
 * other, so the old log's removal is synced before the rename, and the rename before a new log
 * begins.
 */
export function installDraft(path: string): void {
  const draft = draftOf(path);
  assert(!exists(`${draft}-wal`), "a draft is one file when it replaces its store");
  const { mode } = Deno.statSync(path);
  if (systemHas.fileModes && mode !== null) Deno.chmodSync(draft, mode & 0o777);
  syncFolderOf(path);
  Deno.renameSync(draft, path);
  syncFolderOf(path);
}

export function removeDraft(path: string): void {
  for (const suffix of ["-wal", "-shm", "-journal", ""]) {
    ifThere(() => Deno.removeSync(draftOf(path) + suffix));
  }
}
