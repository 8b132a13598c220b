// Where the agents that a client follows are, in the stage that a box runs (see core/messages/moves.ts). The client's hello names
// them: `follows` has one agent of the grid file, and `peers` the replicas of a group, or the servers of Gobby.

import { perhaps } from "../../core/text/wording.ts";
import { standingBy } from "../../core/grid/change.ts";
import type { Json } from "../../core/data/data.ts";
import { fieldsOf } from "../../core/data/record.ts";
import { type AgentEntry, type Grid, isOn } from "../../core/grid/grid.ts";
import type { AgentId } from "../../core/id.ts";
import type { Moves } from "../../core/messages/moves.ts";
import { groupOf, isPartOf, nameOfProxy, roleOf } from "../../core/grid/parts.ts";
import type { BoxOptions } from "../box_options.ts";

/**
 * Where the agents that a client follows are; undefined if it follows none, or the grid was never changed or restored.
 */
export function movesFor(
  hello: Json | undefined,
  options: BoxOptions,
  restored: string | undefined,
): Moves | undefined {
  const { box, grid, stageDriver, addressOf = (box) => box } = options;
  const { follows, peers } = fieldsOf(hello);
  if (typeof follows !== "string" && !Array.isArray(peers)) return undefined;
  if (stageDriver?.standsBy) return { number: 0, stage: standingBy, isHere: false, places: [] };
  const { change, stage = 0 } = stageDriver?.progress ?? {};
  if (change === undefined && !restored) return undefined;
  const entries = Array.isArray(peers) ? kinOf(peers, options) : homesOf(follows as AgentId, grid);
  const isHere = Array.isArray(peers)
    ? entries.some((entry) => entry.box === box)
    : isOn(box, follows as AgentId, grid);
  const places = entries.map(({ id, box }) => ({ agent: id, box, address: addressOf(box) }));
  return { ...restored && { restored }, number: change?.number ?? 0, stage, isHere, places };
}

/** The message that the box lacks an agent; undefined if the box has it. */
export function describeAbsence(name: AgentId, { box, grid }: BoxOptions): string | undefined {
  if (isOn(box, name, grid)) return undefined;
  const home = grid.agents.get(name)?.box;
  const names = [...grid.agents.keys()].flatMap((id) =>
    groupOf(id) ? nameOfProxy(box, id) ?? [] : id
  );
  const hint = home === undefined ? perhaps(name, names) : `it is on ${home}`;
  return `box ${box} has no agent ${name}${hint === undefined ? "" : ` (${hint})`}`;
}

/** One agent on each box that has the agent `name`, or can run it. */
function homesOf(name: AgentId, { agents }: Grid): AgentEntry[] {
  const all = [...agents.values()];
  const hasProxies = all.some(({ id, box }) => nameOfProxy(box, id) === name);
  const homes = all.filter(({ id, type }) =>
    id === name || hasProxies && isPartOf(id, name) && roleOf(type) !== "proxy"
  );
  return [...new Map(homes.map((entry) => [entry.box, entry])).values()];
}

/** The servers or replicas in the same groups as `names`, which the grid may no longer have. */
function kinOf(names: readonly unknown[], { grid, definitions }: BoxOptions): AgentEntry[] {
  const all = [...grid.agents.values()];
  const isServer = ({ type }: AgentEntry) => type === "gobby_server";
  const named = all.filter(({ id }) => names.includes(id));
  // A composite numbers its agents: `locks/s1`, `locks/r1`.
  const stemOf = (id: unknown) => groupOf(String(id)) && String(id).replace(/\d+(of\d+)?$/, "");
  const stems = names.map(stemOf).filter((stem) => stem !== "");
  return all.filter((entry) => {
    if (named.includes(entry)) return true;
    if (!isServer(entry) && definitions.get(entry.type)?.replica === undefined) return false;
    const fellows = isServer(entry) ? entry.attrs.servers : entry.attrs.replicas;
    return stems.includes(stemOf(entry.id)) ||
      Array.isArray(fellows) && fellows.some((id) => names.includes(String(id)));
  });
}
