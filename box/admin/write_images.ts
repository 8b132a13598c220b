// Writes the data of some agents as a new journal, with copies of their stores.

import type { Append, DurableImage } from "../../core/envelope.ts";
import { assert } from "../../core/error.ts";
import { checkpointOf, piecesOf, recordsOf } from "../../core/host/image.ts";
import { requireInStep } from "../../core/host/store/open.ts";
import type { AgentId } from "../../core/id.ts";
import { openJournal } from "../journal/journal.ts";
import { linesOf, StoreCopy } from "../store/copy.ts";
import { inStretches } from "../turns.ts";
import { megabytes, type OnProgress, sometimes } from "./progress.ts";

/** How many characters of records are written at once. */
const stretchLength = 4 * 1024 * 1024;

interface WriteOptions {
  readonly onProgress?: OnProgress | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** Resolves when all of them are on the disk, in the journal `folder`. */
export async function writeImages(
  folder: string,
  images: ReadonlyMap<AgentId, DurableImage>,
  options: WriteOptions = {},
): Promise<void> {
  const { journal, journal: { stores } } = await openJournal(folder);
  try {
    const names = new Set<string>();
    const parts = new Map<AgentId, { version: number; durable: Iterable<string> }>();
    for (const [agent, image] of images) {
      if (image.snapshot === undefined) continue;
      parts.set(agent, { version: image.snapshot.version, durable: piecesOf(image) });
      const name = checkpointOf(image)?.name;
      if (name === undefined) continue;
      await copyStore(folder, name, image, options);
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

async function copyStore(
  folder: string,
  name: string,
  image: DurableImage,
  { onProgress, signal }: WriteOptions,
): Promise<void> {
  assert(image.stores !== undefined, "an image with a checkpoint has its store");
  using open = new DisposableStack();
  const view = open.adopt(image.stores.view(name), (view) => view.close());
  requireInStep(image, view);
  const copy = open.adopt(new StoreCopy(folder, name), (copy) => copy.close());
  const [tell, pause] = [sometimes(onProgress), inStretches()];
  let length = 0;
  for (const line of linesOf(view)) {
    copy.write(line);
    length += line.length;
    tell(() => `copied ${megabytes(length)} of ${name}`);
    await pause();
    signal?.throwIfAborted();
  }
  copy.finish();
}
