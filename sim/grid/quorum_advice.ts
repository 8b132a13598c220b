// Suggests `faults.quorum` for agents of one type that talk to each other. They probably run a
// protocol. Without that setting all boxes are healed when the faults end, so no run tests that a
// majority suffices.

import { listNames, type Members } from "../../core/config/counted.ts";
import type { Grid } from "../../core/grid/grid.ts";
import { majorityOf } from "../../core/grid/majority.ts";
import { roleOf } from "../../core/grid/parts.ts";
import { agentId } from "../../core/id.ts";
import type { Stage } from "../search/scenario.ts";

const markOf = (type: string): string => `mail.peers.${type}`;

/** For each type that has agents on several boxes, the ids of those agents. */
export function peersIn({ agents }: Grid): Map<string, string[]> {
  const peers = new Map<string, string[]>();
  for (const [type, alike] of Map.groupBy(agents.values(), ({ type }) => type)) {
    const isSpread = new Set(alike.map(({ box }) => box)).size > 1;
    if (isSpread && roleOf(type) === undefined) peers.set(type, alike.map(({ id }) => id));
  }
  return peers;
}

/** Counts the messages between peers in a run. */
export function countPeerMail(peers: Map<string, string[]>, { world, count }: Stage<never>): void {
  for (const [type, ids] of peers) {
    const own = new Set(ids);
    world.observe((event) => {
      if (event.kind !== "mail") return;
      if (own.has(event.envelope.from) && own.has(event.envelope.to)) count(markOf(type));
    });
  }
}

/** The lines that suggest a quorum for the first peers that have talked, if any have. */
export function quorumAdvice(
  peers: Map<string, string[]>,
  isReached: (mark: string) => boolean,
  members: Members = new Map(),
): string[] {
  const [, ids] = peers.entries().find(([type]) => isReached(markOf(type))) ?? [];
  if (ids === undefined) return [];
  const size = majorityOf(ids.length);
  // The members of an entry have one type, so they are peers all together.
  const entryOf = new Map([...members].flatMap(([name, own]) => own.map((id) => [id, name])));
  const names = [...new Set(ids.map((id) => entryOf.get(agentId(id)) ?? id))];
  return [
    `${listNames(ids)} talk to each other. If a majority should suffice, add to "simulation":`,
    `"faults": { "quorum": { "agents": ${JSON.stringify(names)}, "size": ${size} } }`,
  ];
}
