// Reads and writes the files that users name.

import { basename, dirname, join } from "@std/path";
import { type DraftPlace, inDraft } from "../../admin/draft.ts";
import { describeFileError, readBytes, withoutSystemCalls } from "../../admin/files.ts";
import { ifThere } from "../../box/if_there.ts";
import { draftOf, replaceFile } from "../../box/journal/replace_file.ts";
import { decodeSavedText } from "../../core/config/saved_text.ts";
import { UsageError } from "./command.ts";
import { printRaw } from "./output.ts";
import { leave, onStopSignals } from "./signals.ts";
import { ownerOnly, restrictToOwner, writeOwnerOnly } from "../../box/owner_only.ts";
import { systemHas } from "../../box/system.ts";

export { describeFileError, readBytes, withoutSystemCalls };

/** The error for a failed `act` on a path that the user has named, such as `read "grid.json"`. */
export function fileError(act: string, error: unknown, missing?: "file" | "folder"): UsageError {
  return new UsageError(`Cannot ${act}: ${describeFileError(error, missing)}`);
}

/**
 * Writes a file that the user has named.
 *
 * @throws {UsageError} if that is not possible.
 */
export async function writeOutput(
  path: string,
  content: string | Uint8Array,
  options: Deno.WriteFileOptions = {},
): Promise<void> {
  const bytes = typeof content === "string" ? new TextEncoder().encode(content) : content;
  try {
    await Deno.writeFile(path, bytes, options);
  } catch (error) {
    throw fileError(`write ${JSON.stringify(path)}`, error, "folder");
  }
}

/**
 * Reads a file that the user has named.
 *
 * @throws {UsageError} if that fails, such as `Cannot read history "a.edn": there is no such file`.
 */
export async function readText(what: string, file: string): Promise<string> {
  try {
    return decodeSavedText(await readBytes(file), file);
  } catch (error) {
    throw fileError(`read ${what} ${JSON.stringify(file)}`, error);
  }
}

/** Writes the file that the user has named, or prints the text if no file was named. */
export async function printOrWrite(file: string | undefined, text: string): Promise<void> {
  if (file === undefined) printRaw(text.trimEnd());
  else await writeOutput(file, text);
}

/**
 * Replaces the text of a file. Until that is done, other processes that call this function for the
 * same file wait. A reader finds the old text or the new one, never half of one.
 *
 * @param change Gets the present text, or undefined if there is no such file. Returns the new text,
 * or undefined to leave the file as it is.
 */
export function updateFile(
  path: string,
  change: (before: string | undefined) => string | undefined,
  { isPrivate = false } = {},
): void {
  const found = ifThere(() => Deno.lstatSync(path));
  if (found !== undefined && !found.isFile) return writeInPlace(path, change, isPrivate);
  const draft = draftOf(path);
  // Where locks are mandatory, lock a separate file: a lock on the draft would make its write fail,
  // and also reads after the rename.
  const lock = systemHas.advisoryLocks
    ? draft
    : join(process.getBuiltinModule("node:os").tmpdir(), "ovid-update.lock");
  using _locked = openLocked(lock, isPrivate ? { mode: ownerOnly.file } : {});
  if (isPrivate) restrictToOwner(draft);
  let isRenamed = false;
  try {
    const text = change(ifThere(() => Deno.readTextFileSync(path)));
    if (text === undefined) return;
    replaceFile(path, text);
    isRenamed = true;
  } finally {
    if (!isRenamed) ifThere(() => Deno.removeSync(draft));
  }
}

/** Replaces a file by data of a grid, which only its owner can read. A kill leaves only a draft, which `ovid compact` finds. */
export async function writeData(path: string, text: string): Promise<void> {
  const found = ifThere(() => Deno.lstatSync(path));
  if (found !== undefined && !found.isFile) return writeInPlace(path, () => text, true);
  const place = { dir: dirname(path), prefix: `${basename(path)}-`, holdsData: true };
  await inDraft(
    place,
    (folder) =>
      Promise.try(replaceFile, path, text, { draft: join(folder, "text"), mode: ownerOnly.file }),
  );
}

/**
 * Updates a device, a pipe or a link without replacing it. As root, a rename would replace even
 * `/dev/null`.
 */
function writeInPlace(
  path: string,
  change: Parameters<typeof updateFile>[1],
  isPrivate: boolean,
): void {
  const isText = ifThere(() => Deno.statSync(path))?.isFile === true;
  const text = change(isText ? Deno.readTextFileSync(path) : undefined);
  if (text === undefined) return;
  if (isPrivate) writeOwnerOnly(path, text);
  else Deno.writeTextFileSync(path, text);
}

/** Opens a file, which is created if necessary, and locks it until it is closed. */
function openLocked(path: string, options: Deno.OpenOptions): Deno.FsFile {
  while (true) {
    const file = Deno.openSync(path, { ...options, create: true, write: true });
    file.lockSync(true);
    // Retry if the previous holder of the lock has renamed or removed this file, since its path may
    // now name another one.
    if (ifThere(() => Deno.statSync(path))?.ino === file.statSync().ino) return file;
    file.close();
  }
}

/** Runs `work`. A stop signal aborts it, and ends the process. */
export async function untilStopped<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const stopped = new AbortController();
  let leaving: Promise<never> | undefined;
  using _signals = onStopSignals((code) => {
    stopped.abort();
    leaving = leave(code);
  });
  return await work(stopped.signal).finally(() => leaving);
}

/**
 * Gives `write` a temporary folder to fill and move into place. The folder is cleaned up even after
 * a signal.
 */
export function withDraft<T>(
  place: DraftPlace,
  write: (draft: string, signal: AbortSignal) => Promise<T>,
): Promise<T> {
  return untilStopped((signal) => inDraft({ ...place, signal }, (draft) => write(draft, signal)));
}
