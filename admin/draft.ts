// Drafts: folders that get their names only when they are complete. A process that is killed cannot remove its draft,
// which may hold a copy of a grid's data. So each draft is inside a folder that its process keeps locked, and any later
// command may remove a draft whose lock is free.

import { basename, dirname, join, resolve } from "@std/path";
import { exists, ifThere, namesIn, textOf } from "../box/if_there.ts";
import { isLocked, lockData } from "../box/journal/data_lock.ts";
import { ownerOnly } from "../box/owner_only.ts";
import { unlessThrown } from "../core/error.ts";
import { gridError } from "./error.ts";
import { describeFileError } from "./files.ts";
import { stateFolder } from "./folders.ts";

/** The suffix of the locked folder around a draft. */
const suffix = ".ovid-draft";

const draftIn = (holder: string): string => join(holder, "draft");

/** The folder that has a file with the path of each draft that holds data, since those can be anywhere. */
const notesFolder = (): string => join(stateFolder(), "drafts");

const noteOf = (holder: string): string => join(notesFolder(), basename(holder));

/** Where a draft is made. */
export interface DraftPlace {
  readonly dir: string;
  readonly prefix: string;
  /** Set if the draft gets data of a grid. {@linkcode removeAbandonedDrafts} then finds it in any folder. */
  readonly holdsData?: boolean;
  /** Removes the draft at once, so that the process may end then. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Lets `write` fill a new folder below `dir`, and move it or its files to their places. Returns what `write` returns.
 * First removes the drafts that killed processes have left in `dir`.
 *
 * @throws {OvidError} `folder.unwritable` if there can be no such folder.
 */
export async function inDraft<T>(
  { dir, prefix, holdsData = false, signal }: DraftPlace,
  write: (draft: string) => Promise<T>,
): Promise<T> {
  holdersIn(dir).forEach(removeIfAbandoned);
  const holder = await Deno.makeTempDir({ dir, prefix, suffix }).catch((error) => {
    const why = describeFileError(error, "folder");
    throw gridError("folder.unwritable", `Cannot write to ${JSON.stringify(dir)}: ${why}`);
  });
  // On a file system without locks, other processes cannot test the lock either, and keep the draft.
  let lock = unlessThrown(() => lockData(holder));
  const discard = () => {
    try {
      removeTree(draftIn(holder));
    } finally {
      lock?.release();
      lock = undefined;
    }
    remove(holder);
  };
  signal?.addEventListener("abort", discard);
  try {
    signal?.throwIfAborted();
    if (holdsData) note(holder);
    Deno.mkdirSync(draftIn(holder), { mode: ownerOnly.folder });
    return await write(draftIn(holder));
  } catch (error) {
    // After an abort, report that, and not the error that the missing folder has caused.
    signal?.throwIfAborted();
    throw error;
  } finally {
    signal?.removeEventListener("abort", discard);
    // A write that went on after the signal may have made the folder again.
    discard();
  }
}

/**
 * Removes the drafts that killed processes of this user have left in `dirs`, and those with data in any other folder.
 * `kept` are the other drafts there: they are in use, or this user cannot remove them.
 */
export function removeAbandonedDrafts(
  dirs: readonly string[],
): { readonly removed: readonly string[]; readonly kept: readonly string[] } {
  const noted = holdersIn(notesFolder()).map((each) => textOf(each) ?? "");
  const all = new Set([...dirs.flatMap(holdersIn), ...noted.filter(isHolder)]);
  const found = [...all].filter((holder) => unlessThrown(() => exists(holder))).sort();
  const removed = found.filter(removeIfAbandoned);
  const mayHoldData = (holder: string) => unlessThrown(() => exists(draftIn(holder))) ?? true;
  return { removed, kept: found.filter(mayHoldData) };
}

const isHolder = (path: string): boolean => path.endsWith(suffix);

function holdersIn(dir: string): string[] {
  return (unlessThrown(() => namesIn(dir)) ?? []).filter(isHolder).map((name) =>
    resolve(dir, name)
  );
}

/** Removes a draft whose process has ended, and returns whether it did. */
function removeIfAbandoned(holder: string): boolean {
  return unlessThrown(() => {
    const { isDirectory, uid } = Deno.lstatSync(holder);
    // Anybody can put anything into the temporary folder.
    if (!isDirectory || (uid !== null && uid !== Deno.uid())) return false;
    // The lock is taken before the draft is made, so a draft with a free lock has no process.
    if (!exists(draftIn(holder)) || isLocked(holder)) return false;
    remove(holder);
    return true;
  }) ?? false;
}

/** Records where a draft is. Errors are ignored, since a command must also work without a writable home. */
function note(holder: string): void {
  unlessThrown(() => {
    Deno.mkdirSync(dirname(noteOf(holder)), { recursive: true, mode: ownerOnly.folder });
    Deno.writeTextFileSync(noteOf(holder), resolve(holder));
  });
}

function remove(holder: string): void {
  removeTree(holder);
  unlessThrown(() => Deno.removeSync(noteOf(holder)));
}

function removeTree(path: string): void {
  ifThere(() => Deno.removeSync(path, { recursive: true }));
}
