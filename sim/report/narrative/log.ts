// The entries of one run, and the names in them.

import type { WholeAgents } from "../../../core/host/whole_agents.ts";
import type { AgentId } from "../../../core/id.ts";
import { isAskerType } from "../../world/plain_grid.ts";
import type { World } from "../../world/world.ts";
import type { Entity, Entry } from "./entry.ts";

/** An entry of a moment, which is in no list yet. */
export function entryAt(
  { nowUs: atUs, skippedMs }: Pick<World, "nowUs" | "skippedMs">,
  kind: Entry["kind"],
  head: string,
): Entry {
  return { kind, head, atUs, skippedMs, effects: [], losses: [], clients: [] };
}

export class Log {
  readonly entries: Entry[] = [];
  readonly #entities = new Map<string, Entity>();

  constructor(readonly world: World, readonly whole: WholeAgents) {}

  add(kind: Entry["kind"], head: string, more?: Partial<Entry>): Entry {
    const entry = { ...entryAt(this.world, kind, head), ...more };
    this.entries.push(entry);
    return entry;
  }

  entity(agent: string, key: string | undefined): Entity {
    return this.#entities.getOrInsertComputed(JSON.stringify([agent, key]), () => ({ agent, key }));
  }

  /** A simulated client asks through agents of its own, and has the name of their box. */
  clientOf(agent: AgentId): string | undefined {
    const entry = this.world.grid.agents.get(agent);
    return isAskerType(entry?.type) ? entry?.box : undefined;
  }
}
