// A handover: how an agent gets to another place with its data while its grid runs. A place is a single box, a group, or
// several groups that are shards. Each target takes its share of each source, as rows if both have stores
// (../host/store/stream.ts), and otherwise as one text (../host/transfer/arrival.ts):
//
//   copying   The sources serve. The targets pull the state as it was at one moment, and the records that follow.
//   closing   Each source closes for good, and only then marks the end of its texts. Proxies hold the mail meanwhile.
//             A target opens once it has stored all of its texts to their ends.
//
// So no record of a source is missing in a target, and no moment has both places open. A crash on either side only makes
// a text begin again. ../config/change/handover.ts plans the stages, and agents/replicated/handover/ carries them out.

import type { AgentId } from "../id.ts";

/** What the agents that take part are told, in one stage. */
export interface Handover {
  /** The agent's name in the grid file. */
  readonly name: AgentId;
  /** For each source, in the order of its shards, the agents that may supply its data: executors, or an exporter. */
  readonly sources: readonly (readonly AgentId[])[];
  /** For each target, the agents that may take its data: executors, or an importer. */
  readonly targets: readonly (readonly AgentId[])[];
  /** The numbers of shards before and after; left out for a place without `shard`. */
  readonly from?: number;
  readonly into?: number;
  readonly isClosing: boolean;
}

/** The number of the source or target that an agent belongs to; undefined if it belongs to none. */
export function placeOf(places: Handover["sources"], agent: AgentId): number | undefined {
  const index = places.findIndex((agents) => agents.includes(agent));
  return index < 0 ? undefined : index;
}

/** The task of a target in a stage: to catch up with its sources, or to have all that they ever had. */
export function taskOfTarget(
  { name, isClosing }: Pick<Handover, "name" | "isClosing">,
  target: number,
): string {
  return `${isClosing ? "open" : "copy"} ${name} ${target + 1}`;
}
