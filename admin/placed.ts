// Loads a grid file with the placement of shards that it takes over from a version that runs: see
// core/config/change/placed.ts.

import { hasCopies, placedText } from "../core/config/change/placed.ts";
import { parseGrid } from "../core/config/parse.ts";
import { type LoadedGrid, loadGridWith } from "./load.ts";

/** @param running The text of the running version. */
export async function loadPlacedAfter(running: string, file: LoadedGrid): Promise<LoadedGrid> {
  const { path, written, types } = file;
  if (written === undefined || !hasCopies(written.draft)) return file;
  const { services } = written.draft;
  const { draft } = parseGrid(running, path, { services, isStored: true });
  const text = placedText(draft, written.draft, written.text);
  if (text === written.text) return file;
  return await loadGridWith(path, { ...written.options, text, running: types });
}
