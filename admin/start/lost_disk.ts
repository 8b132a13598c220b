// Finds replicas that have lost their disk, although their box is started as one of a new group. Other boxes have heard
// from them: those that run say so, and those of this machine have it in their folders.

import { replicasIn } from "../../agents/new_group.ts";
import type { AgentEntry } from "../../core/grid/grid.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import type { Transport } from "../../transport/transport.ts";
import { readFounders } from "../../box/journal/founders.ts";
import { readHeard } from "../../box/journal/heard.ts";
import { askStatus } from "../ask_status.ts";
import type { RunnableGrid } from "../load.ts";
import { ifPermitted } from "../../box/owner_only.ts";
import { nothingHeard } from "../change/first_contact.ts";
import { gridError } from "../error.ts";

/** How long another box may take to answer. Mostly it answers at once, or nothing listens there. */
const answerMsMax = 1000;

/** How to ask the other boxes. */
export interface Witnesses {
  readonly transport: Transport;
  readonly addressOf: (box: BoxId) => string;
  /** The journal of a box, if it is on this machine. */
  readonly journalOf: (box: BoxId) => string;
}

/** The replicas that have begun before, although the journal `folder` has no data of them. */
export async function findLost(
  { grid, definitions }: Pick<RunnableGrid, "grid" | "definitions">,
  empty: readonly AgentEntry[],
  folder: string,
  { transport, addressOf, journalOf }: Witnesses,
): Promise<Set<AgentId>> {
  const { marks, drawn } = readFounders(folder);
  const others = new Set(replicasIn(grid, definitions).map(({ box }) => box));
  for (const { box } of empty) others.delete(box);
  const heard: string[] = [];
  const begun: string[] = [...marks.keys()];
  await Promise.all(Array.from(others, async (other) => {
    const answer = await askStatus(transport, other, addressOf(other), {
      ms: answerMsMax,
      asWitness: true,
    });
    // A refusal has no kind on the wire, so the text of `nothingHeard` is a part of the protocol.
    if ("fault" in answer && answer.isRefused && answer.fault !== nothingHeard) {
      const cannot = `Cannot ask ${other} whether the replicas of this box are new`;
      const advice = `Start this box again once ${other} answers ovid status from here`;
      throw gridError("start.failed", `${cannot}: ${answer.fault}. ${advice}`);
    }
    const status = "status" in answer ? answer.status : undefined;
    heard.push(...ifPermitted(() => readHeard(journalOf(other))) ?? [], ...status?.heard ?? []);
    begun.push(
      ...ifPermitted(() => readFounders(journalOf(other)).marks.keys()) ?? [],
      ...status?.founders ?? [],
    );
  }));
  // A founder that was killed before its first record has its mark on this disk, and has promised nothing.
  const isLost = (id: AgentId) => heard.includes(id) || (begun.includes(id) && !drawn.has(id));
  return new Set(empty.map(({ id }) => id).filter(isLost));
}
