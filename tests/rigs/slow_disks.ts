// The boxes of one agent in virtual time, each with a disk that a test can stall.

import { assert } from "@std/assert";
import { vrClient } from "../../agents/group/client/client.ts";
import { asNew } from "../../agents/new_group.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import type { BoxOptions } from "../../box/box_options.ts";
import { memoryJournal } from "../../box/journal/memory.ts";
import { parseGrid } from "../../core/config/parse.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import type { Clock } from "../../transport/clock.ts";
import { MemoryNetwork } from "../../transport/memory.ts";
import { Grounds } from "./boxes.ts";

/** A journal whose syncs wait for `stall`. */
function slowDisk() {
  const opened = memoryJournal();
  const { journal } = opened;
  const [append, commit] = [journal.append.bind(journal), journal.commit.bind(journal)];
  const disk = { opened, stall: Promise.resolve(), appendedLength: 0 };
  journal.append = (records) => {
    for (const { record } of records) disk.appendedLength += record.length;
    append(records);
  };
  journal.commit = () => commit().then(() => disk.stall);
  return disk;
}

/** @param home The rest of the agent's entry, with `box` or `boxes`. Its name is its type. */
export async function startOnSlowDisks(
  stack: AsyncDisposableStack,
  clock: Clock,
  definition: AgentDefinition,
  home: object,
  more: Partial<BoxOptions> = {},
) {
  const { type } = definition;
  const { grid } = parseGrid(JSON.stringify({ [type]: { type, ...home } }), "grid.json");
  assert(grid !== undefined);
  const definitions = withParts(new Map([[type, definition], ["vr_client", vrClient]]), grid);
  const network = new MemoryNetwork();
  const grounds = new Grounds({}, [], network, clock);
  const running = await Promise.all(grid.boxes.map(async (box) => {
    const disk = slowDisk();
    const options = { grid: asNew(grid, definitions), definitions, journal: disk.opened, ...more };
    return { disk, ...stack.use(await grounds.start(box, options)) };
  }));
  return { grid, network, running };
}
