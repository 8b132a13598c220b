// Writes the data of some agents as a new journal, with copies of their stores.

import type { Append, DurableImage } from "../../core/messages/envelope.ts";
import { assert } from "../../core/error.ts";
import { piecesNaming, piecesOf, recordsOf } from "../../core/host/records/image.ts";
import type { AgentId } from "../../core/id.ts";
import { openJournal } from "../../box/journal/journal.ts";
import { copyStore, type CopyStoreOptions } from "./copy_store.ts";
import { storeInUse } from "./image_store.ts";

/** How many characters of records are written at once. */
const stretchLength = 4 * 1024 * 1024;

/** Writes the images to the journal `folder`, and resolves when all are on disk. */
export async function writeImages(
  folder: string,
  images: ReadonlyMap<AgentId, DurableImage>,
  options: CopyStoreOptions = {},
): Promise<void> {
  const { journal, journal: { stores } } = await openJournal(folder);
  try {
    const names = new Set<string>();
    const parts = new Map<AgentId, { version: number; durable: Iterable<string> }>();
    for (const [agent, image] of images) {
      if (image.snapshot === undefined) continue;
      // A replica begins an unfinished copy again.
      const name = storeInUse(image);
      const durable = name === undefined ? piecesOf(image) : piecesNaming(image, name);
      parts.set(agent, { version: image.snapshot.version, durable });
      if (name === undefined) continue;
      await copyStore(image, name, folder, options);
      names.add(name);
    }
    assert(stores !== undefined, "a journal in a folder has stores");
    await stores.compact(parts, { names, reached: Promise.resolve(true) });
    let waiting: Append[] = [];
    let length = 0;
    for (const [agent, image] of images) {
      for (const record of recordsOf(image)) {
        waiting.push({ agent, record });
        length += record.length;
        if (length < stretchLength) continue;
        journal.append(waiting);
        await journal.commit();
        waiting = [];
        length = 0;
      }
    }
    journal.append(waiting);
  } finally {
    await journal.close();
  }
}
