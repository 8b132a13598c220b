// Reads the store that has the entities of an agent, or of a replica, outside its box.

import type { DurableImage } from "../../core/messages/envelope.ts";
import { assert, OvidError } from "../../core/error.ts";
import { checkpointOf } from "../../core/host/records/image.ts";
import { readMeta } from "../../core/host/store/meta.ts";
import { requireInStep } from "../../core/host/store/open.ts";
import { isStoreError, storeError, type StoreReader, type Stores } from "../../core/store.ts";
import { linesWithLostOf } from "../../box/store/row_lines.ts";
import { inStretches } from "../../box/turns.ts";
import { megabytes, type OnProgress, sometimes } from "../progress.ts";

export interface ReadStoreOptions {
  readonly onProgress?: OnProgress | undefined;
  readonly signal?: AbortSignal | undefined;
}

function storesIn({ stores }: DurableImage): Pick<Stores, "view"> {
  assert(stores !== undefined, "an image with a checkpoint has its store");
  return stores;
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
    const view = open.adopt(storesIn(image).view(incoming), (view) => view.close());
    return readMeta(view, incoming).bookmark === undefined ? incoming : name;
  } catch (error) {
    if (isStoreError(error)) return name;
    throw error;
  }
}

/** @throws {OvidError} `store.corrupt` if its replica has gone on without a damaged entity. All checksums may be right then. */
function requireNoLoss(view: StoreReader, name: string): void {
  const { damage } = readMeta(view, name);
  if (damage !== undefined) throw new OvidError("store.corrupt", damage);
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
    readonly copy?: { write(line: string): void };
  },
): Promise<void> {
  using open = new DisposableStack();
  const view = open.adopt(storesIn(image).view(name), (view) => view.close());
  requireInStep(image, view, name);
  // A copy marks the lost entities, and keeps all others.
  if (copy === undefined) requireNoLoss(view, name);
  const [tell, pause] = [sometimes(onProgress), inStretches()];
  let [length, count] = [0, 0];
  for (const line of linesWithLostOf(view)) {
    copy?.write(line);
    length += line.length;
    if (line.startsWith("entity\t")) count++;
    tell(() => `${copy === undefined ? "checked" : "copied"} ${megabytes(length)} of ${name}`);
    await pause();
    signal?.throwIfAborted();
  }
  const { entities } = readMeta(view, name);
  if (count !== entities) throw storeError(name, `it has ${count} entities, expected ${entities}`);
}
