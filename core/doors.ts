// The doors to agents that live on several boxes: on each box, a door has the agent's own name. Simulations make them for
// their clients, and run in pages, so that this module needs nothing that reads grid files.

import type { AgentEntry, Grid } from "./grid.ts";
import { type AgentId, agentId, type BoxId } from "./id.ts";
import { doorOn, fieldIn, groupOf, partType, roleOf, wholeType } from "./parts.ts";

/** What is known of an agent, as far as a door needs it. */
interface Part {
  readonly id: AgentId;
  readonly type?: string | undefined;
  readonly attrs?: AgentEntry["attrs"] | undefined;
}

/** The doors to every agent that lives on several boxes, one on each of `boxes`. */
export function doorsOf(
  agents: ReadonlyMap<AgentId, Part>,
  boxes: readonly BoxId[],
): [AgentId, AgentEntry][] {
  const actors = Map.groupBy(
    [...agents.values()].filter(({ type = "" }) => roleOf(type) === "actor"),
    ({ attrs }) => agentId(String(attrs?.name)),
  );
  return [...actors].flatMap(([name, all]) => {
    const type = partType(wholeType(all[0]?.type ?? ""), "door");
    const shards = Map.groupBy(all, ({ id }) => groupOf(id));
    const [shard = ""] = shards.keys();
    const by = fieldIn(shard, name);
    const actors = Array.from(shards.values(), (shard) => shard.map(({ id }) => id));
    const attrs = { actors, ...by === undefined ? {} : { by } };
    return boxes.map((box): [AgentId, AgentEntry] => {
      const id = doorOn(box, name);
      return [id, { id, type, box, attrs, routes: new Map() }];
    });
  });
}

/** The state of a door is a list of these, one for each shard. */
export interface KnownActor {
  /** The actor that runs the agent, as far as the door knows. */
  actor: AgentId | undefined;
}

/** The type of the message in which a box tells a client where an agent runs. */
export const whereaboutsType = "ovid.whereabouts";

/** Where an agent on several boxes runs. */
export type Whereabouts = {
  /** The box of each shard, or null if it is not known. An agent that is not divided has one. */
  readonly boxes: readonly (string | null)[];
  /** The field that says which shard a message belongs to. */
  readonly by?: string;
};

/** What a door with this state knows of where its agent runs. */
export function whereaboutsOf(
  { attrs: { by } }: AgentEntry,
  state: object,
  grid: Grid,
): Whereabouts {
  const boxOf = ({ actor }: KnownActor) => (actor && grid.agents.get(actor)?.box) ?? null;
  return { boxes: (state as KnownActor[]).map(boxOf), ...typeof by === "string" && { by } };
}
