// Finds replicas that have lost their disk, although their box is started as one of a new group. Other boxes have heard
// from them: those that run say so, and those of this machine have it in their folders.

import { strangersIn } from "../../agents/new_group.ts";
import { readHeard } from "../../box/journal/heard.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import type { Transport } from "../../transport/transport.ts";
import type { RunnableGrid } from "../grid/file.ts";
import { ask } from "../grid/ask_status.ts";

/** How long another box may take to answer. Mostly it answers at once, or nothing listens there. */
const answerMsMax = 1000;

/** How to ask the other boxes. */
export interface Witnesses {
  readonly transport: Transport;
  readonly addressOf: (box: BoxId) => string;
  /** The journal of a box, if it is on this machine. */
  readonly journalOf: (box: BoxId) => string;
}

/** The replicas of `box` that have taken part before, but are not among those with data. */
export async function findLost(
  { grid, definitions }: Pick<RunnableGrid, "grid" | "definitions">,
  box: BoxId,
  withData: ReadonlyMap<AgentId, unknown>,
  { transport, addressOf, journalOf }: Witnesses,
): Promise<Set<AgentId>> {
  const { here = [], there = [] } = Object.groupBy(
    strangersIn(grid, definitions),
    (replica) => replica.box === box ? "here" : "there",
  );
  const empty = new Set(here.map(({ id }) => id).filter((id) => !withData.has(id)));
  if (empty.size === 0) return empty;
  const others = new Set(there.map((replica) => replica.box));
  const heard = await Promise.all(Array.from(others, async (other) => {
    const answer = await ask(transport, other, addressOf(other), answerMsMax);
    return [...readHeard(journalOf(other)), ..."status" in answer ? answer.status.heard : []];
  }));
  return empty.intersection(new Set<string>(heard.flat()));
}
