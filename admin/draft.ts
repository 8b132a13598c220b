// Folders that get their names only when they are complete.

import { gridError } from "./error.ts";
import { describeFileError } from "./files.ts";
import { ifThere } from "../box/if_there.ts";

/** Where a draft is made. */
export interface DraftPlace {
  readonly dir: string;
  readonly prefix: string;
  /** Removes the draft at once, so that the process may end then. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Lets `write` fill a new folder in `dir`, and move it or its files to their places. Returns what `write` returns.
 *
 * @throws {OvidError} `folder.unwritable` if there can be no such folder.
 */
export async function inDraft<T>(
  { dir, prefix, signal }: DraftPlace,
  write: (draft: string) => Promise<T>,
): Promise<T> {
  const draft = await Deno.makeTempDir({ dir, prefix }).catch((error) => {
    const why = describeFileError(error, "folder");
    throw gridError("folder.unwritable", `Cannot write to ${JSON.stringify(dir)}: ${why}`);
  });
  // It is gone if it has got its place.
  const remove = () => ifThere(() => Deno.removeSync(draft, { recursive: true }));
  signal?.addEventListener("abort", remove);
  try {
    signal?.throwIfAborted();
    return await write(draft);
  } catch (error) {
    // What fails without its folder is not the reason.
    signal?.throwIfAborted();
    throw error;
  } finally {
    signal?.removeEventListener("abort", remove);
    remove();
  }
}
