// Replaces small files. A rename alone would not do: a disk may write the new name before the new text, and a loss of
// power in between leaves an empty file.

import { dirname } from "@std/path";
import { exists, isFolder } from "../if_there.ts";
import { ifPermitted } from "../owner_only.ts";
import { systemHas } from "../system.ts";

/** The temporary path of a file's new text, until that is durable. */
export const draftOf = (path: string) => `${path}.new`;

export interface ReplaceOptions extends Pick<Deno.WriteFileOptions, "createNew" | "mode"> {
  /** Another path for the draft, if several processes may write the file at once. */
  readonly draft?: string;
}

/** Replaces the text of a file. After a loss of power it has the old text or the new one, whole. */
export function replaceFile(
  path: string,
  text: string,
  { draft = draftOf(path), ...options }: ReplaceOptions = {},
): void {
  Deno.writeTextFileSync(draft, text, options);
  sync(draft, { write: true });
  Deno.renameSync(draft, path);
  syncFolderOf(path);
}

/** Like {@linkcode replaceFile}, but a slow disk does not block the event loop. */
export async function replaceFileInBackground(path: string, text: string): Promise<void> {
  const draft = draftOf(path);
  await Deno.writeTextFile(draft, text);
  await syncInBackground(draft, { write: true });
  await Deno.rename(draft, path);
  if (systemHas.folderSync) await syncInBackground(dirname(path), { read: true });
}

async function syncInBackground(path: string, options: Deno.OpenOptions): Promise<void> {
  using file = await Deno.open(path, options);
  try {
    await file.sync();
  } catch (error) {
    if (!isUnsyncable(error)) throw error;
  }
}

/** Makes the names in a file's folder survive a loss of power. */
export function syncFolderOf(path: string): void {
  if (!systemHas.folderSync) return;
  // A shared folder may let its users add names, but not read them.
  ifPermitted(() => sync(dirname(path), { read: true }));
}

/** Creates a folder and its missing parents durably. Even a synced file is lost if its folder is. */
export function makeFolderDurably(folder: string, options: Deno.MkdirOptions = {}): void {
  if (isFolder(folder)) return;
  if (!exists(dirname(folder))) makeFolderDurably(dirname(folder));
  Deno.mkdirSync(folder, { ...options, recursive: true });
  syncFolderOf(folder);
}

const unsupportedCodes = ["EINVAL", "EBADF", "ENOSYS", "ENOTSUP", "EOPNOTSUPP"];

/** Whether the file system cannot sync a folder. Any other error, such as EIO, is a failure of the disk. */
export function isUnsyncable(error: unknown): boolean {
  return error instanceof Error && "code" in error && unsupportedCodes.includes(String(error.code));
}

function sync(path: string, options: Deno.OpenOptions): void {
  using file = Deno.openSync(path, options);
  try {
    file.syncSync();
  } catch (error) {
    if (!isUnsyncable(error)) throw error;
  }
}
