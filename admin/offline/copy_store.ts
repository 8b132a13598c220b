// Copies the store of an image to a journal's folder, checked and ready to serve.

import { join } from "@std/path";
import { lostPrefix } from "../../core/host/store/lost_rows.ts";
import { readMeta } from "../../core/host/store/meta.ts";
import type { DurableImage } from "../../core/messages/envelope.ts";
import { keysIn } from "../../core/store.ts";
import { exists } from "../../box/if_there.ts";
import { indexCopy, StoreCopy, syncLength } from "../../box/store/copy.ts";
import { viewStore } from "../../box/store/folder.ts";
import { SqliteReader } from "../../box/store/sqlite.ts";
import { inStretches } from "../../box/turns.ts";
import { megabytes, sometimes } from "../progress.ts";
import { readStore, type ReadStoreOptions, viewOf } from "./image_store.ts";

export interface CopyStoreOptions extends ReadStoreOptions {
  /** Whether the files of the stores are known to be exactly as a backup wrote them. */
  readonly isFromBackup?: boolean | undefined;
}

/**
 * Copies the store `name` of an image into `folder`.
 * @throws {OvidError} `store.corrupt` if the store is damaged, or does not fit the image.
 */
export async function copyStore(
  image: DurableImage,
  name: string,
  folder: string,
  options: CopyStoreOptions,
): Promise<void> {
  const path = join(folder, name);
  const source = options.isFromBackup ? readyFileOf(image, name) : undefined;
  if (source === undefined) {
    using copy = new StoreCopy(folder, name);
    await readStore(image, name, { ...options, copy });
    copy.finish();
  } else {
    await follow(copyFile(source, path), (bytes) => `copied ${megabytes(bytes)}`);
    const stores = { view: () => viewStore(folder, name) };
    await readStore({ ...image, stores }, name, options);
  }
  await follow(indexCopy(path), (count) => `indexed ${count} entities`);

  async function follow(work: Iterable<number>, describe: (done: number) => string): Promise<void> {
    const tell = sometimes(options.onProgress);
    const pause = inStretches();
    for (const done of work) {
      tell(() => `${describe(done)} of ${name}`);
      await pause();
      options.signal?.throwIfAborted();
    }
  }
}

/**
 * The file of a backup's store, if a copy of its rows would be no different. It would be if the
 * restore has changed rows, if some are lost, or if an old release has written a file that cannot
 * shrink or has no checksum tables.
 */
function readyFileOf(image: DurableImage, name: string): string | undefined {
  using open = new DisposableStack();
  const view = viewOf(image, name, open);
  if (!(view instanceof SqliteReader) || exists(`${view.path}-wal`)) return undefined;
  const isCurrent = view.hasChecksumTables && view.unchecked("pragma auto_vacuum")[0]?.[0] === 2;
  const [loss] = keysIn(view, "meta", lostPrefix);
  const isWhole = loss === undefined && readMeta(view, name).damage === undefined;
  return isCurrent && isWhole ? view.path : undefined;
}

/** Copies a file, and yields the bytes so far. `Deno.copyFile` would also copy the mode of a read-only backup. */
function* copyFile(from: string, to: string): Generator<number, void> {
  using source = Deno.openSync(from);
  using target = Deno.openSync(to, { write: true, createNew: true, mode: 0o644 });
  const part = new Uint8Array(syncLength);
  let bytes = 0;
  for (let count; (count = source.readSync(part)) !== null;) {
    for (let at = 0; at < count;) at += target.writeSync(part.subarray(at, count));
    target.syncSync();
    yield bytes += count;
  }
}
