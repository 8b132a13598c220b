// Dumps an agent from a folder of boxes, within the test's process.

import { assert } from "@std/assert";
import { findAgent } from "../../admin/offline/dump/agent.ts";
import { dumpLines } from "../../admin/offline/dump/lines.ts";
import { placesOf } from "../../admin/offline/dump/places.ts";
import type { RunnableGrid } from "../../admin/load.ts";
import { readBoxes } from "../../admin/offline/stored_boxes.ts";
import { decodeData } from "../../core/data/data.ts";

export interface Dumped {
  // deno-lint-ignore no-explicit-any
  readonly lines: readonly { readonly key: string | null; readonly state: any }[];
  /** What it has said of missing entities, and of those that do not fit. */
  readonly problems: readonly string[];
}

export async function dumpOf(grid: RunnableGrid, name: string, folder: string): Promise<Dumped> {
  const agent = findAgent(grid, name);
  assert(agent !== undefined, `the grid has no ${name}`);
  const problems: string[] = [];
  const note = (text: string) => void problems.push(text);
  const places = placesOf(agent, await readBoxes(folder, Error));
  const lines = [...dumpLines(agent, places, { onMissing: note, onMisfit: note })]
    .flatMap((line) => line === undefined ? [] : Object(decodeData(line)));
  return { lines, problems };
}
