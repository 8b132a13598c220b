// Waits until boxes have written their stores, so that one row does not pay for the writes of the row before it.

import { join } from "@std/path";
import { storePattern, viewStore } from "../../../box/store/folder.ts";
import { pause } from "../../../transport/pause.ts";

const patienceMs = 120_000;

/** Resolves once every store below a folder has the entity that was written last. A peer's folder has no stores. */
export async function flushed(folder: string, lastKey: string): Promise<void> {
  const endAt = performance.now() + patienceMs;
  for (const { name, isDirectory } of Deno.readDirSync(folder)) {
    if (isDirectory) await flushed(join(folder, name), lastKey);
    while (storePattern.test(name) && !hasEntity(folder, name, lastKey)) {
      if (performance.now() > endAt) throw new Error(`No flush of ${name} in ${patienceMs} ms`);
      await pause(100);
    }
  }
}

function hasEntity(folder: string, name: string, key: string): boolean {
  const view = viewStore(folder, name);
  try {
    return view.get("entity", key) !== undefined;
  } finally {
    view.close();
  }
}
