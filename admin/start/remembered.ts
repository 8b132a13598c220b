// Asks, before any replica of a box votes, what its peers remember of its journal. They also say so
// when they link, but by then a replica whose folder was set back may have formed a majority with
// one that knows no better.

import { groupPeersOf } from "../../box/groups.ts";
import { readGridRecord } from "../../box/journal/grid_record.ts";
import { type Reached, readProgress } from "../../box/journal/progress.ts";
import type { BoxId } from "../../core/id.ts";
import { askBox, type BoxDialer } from "../change/ask_box.ts";
import { mayHaveGoOvid } from "../../core/grid/goovid_types.ts";
import type { RunnableGrid } from "../load.ts";

/**
 * What the boxes that share a group with the asker remember: those that run, and those that have
 * their folders on this machine.
 *
 * @param folder The asker's journal.
 * @param journalOf The journal of a box, if it is on this machine.
 */
export async function askRemembered(
  file: Pick<RunnableGrid, "grid" | "definitions">,
  asker: BoxDialer,
  folder: string,
  journalOf: (box: BoxId) => string,
): Promise<[BoxId, Reached][]> {
  const { self } = asker;
  const fingerprint = readGridRecord(folder)?.version.fingerprint ?? "";
  const own = readProgress(folder);
  if (own === undefined) return [];
  // The grid may have changed since the file was written, or since the folder was copied.
  const peers = groupPeersOf(self, file).union(new Set(Object.keys(own.peers) as BoxId[]));
  const question = { fingerprint, boxes: file.grid.boxes };
  const answers = await Promise.all(Array.from(peers, async (peer) => {
    const answer = mayHaveGoOvid(file.grid) ? undefined : await askBox(peer, asker, question);
    const reached = answer?.reached ?? readProgress(journalOf(peer))?.peers[self];
    return reached === undefined ? [] : [[peer, reached] satisfies [BoxId, Reached]];
  }));
  return answers.flat();
}
