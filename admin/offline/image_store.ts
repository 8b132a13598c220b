// Reads the store that has the entities of an agent, or of a replica, outside its box.

import type { DurableImage } from "../../core/messages/envelope.ts";
import { assert, OvidError } from "../../core/error.ts";
import { checkpointOf } from "../../core/host/records/image.ts";
import { readMeta } from "../../core/host/store/meta.ts";
import { requireInStep } from "../../core/host/store/open.ts";
import {
  batchesIn,
  isStoreError,
  type RowChange,
  storeError,
  type StoreView,
  tables,
} from "../../core/store.ts";
import { lostValue } from "../../box/store/row_lines.ts";
import { inStretches } from "../../box/turns.ts";
import { megabytes, type OnProgress, sometimes } from "../progress.ts";
import { isOwnedKey } from "../../core/contract/owned_keys.ts";

export interface ReadStoreOptions {
  readonly onProgress?: OnProgress | undefined;
  readonly signal?: AbortSignal | undefined;
}

export function viewOf({ stores }: DurableImage, name: string, open: DisposableStack): StoreView {
  assert(stores !== undefined, "an image with a checkpoint has its store");
  return open.adopt(stores.view(name), (view) => view.close());
}

/**
 * The name of the store that a start would use; undefined if the image names none. A replica uses its incoming copy as soon
 * as that is whole, though its snapshot still names both.
 */
export function storeInUse(image: DurableImage): string | undefined {
  const { name, incoming } = checkpointOf(image) ?? {};
  if (incoming === undefined) return name;
  try {
    using open = new DisposableStack();
    const view = viewOf(image, incoming, open);
    return readMeta(view, incoming).bookmark === undefined ? incoming : name;
  } catch (error) {
    if (isStoreError(error)) return name;
    throw error;
  }
}

/**
 * Reads and checks all rows of the store `name` of an image.
 *
 * @throws {OvidError} `store.corrupt` if it is damaged, or does not fit the image.
 */
export async function readStore(
  image: DurableImage,
  name: string,
  { copy, onProgress, signal }: ReadStoreOptions & {
    readonly copy?: { apply(changes: readonly RowChange[]): void };
  },
): Promise<void> {
  using open = new DisposableStack();
  const view = viewOf(image, name, open);
  requireInStep(image, view, name);
  const { entities, damage, hasOwned } = readMeta(view, name);
  // A replica that has continued without a damaged entity may have only valid checksums. A copy marks such entities as
  // lost.
  if (copy === undefined && damage !== undefined) throw new OvidError("store.corrupt", damage);
  const tell = sometimes(onProgress);
  const pause = inStretches();
  let length = 0;
  let count = 0;
  for (const table of tables) {
    for (const rows of batchesIn(view, table)) {
      copy?.apply(rows.map(([key, value]) => [table, key, value ?? lostValue]));
      for (const [key, value] of rows) length += key.length + (value?.length ?? 0);
      if (table === "entity") {
        count += rows.filter(([key]) => !(hasOwned && isOwnedKey(key))).length;
      }
      tell(() => `${copy === undefined ? "checked" : "copied"} ${megabytes(length)} of ${name}`);
      await pause();
      signal?.throwIfAborted();
    }
  }
  if (count !== entities) throw storeError(name, `it has ${count} entities, expected ${entities}`);
}
