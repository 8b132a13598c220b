// The entries of one run, and the names in them.

import { WholeAgents } from "../../../core/host/whole_agents.ts";
import type { AgentId } from "../../../core/id.ts";
import { askerType } from "../../world/plain_grid.ts";
import type { World } from "../../world/world.ts";
import type { Entity, Entry } from "./entry.ts";

export class Log {
  readonly world: World;
  readonly whole: WholeAgents;
  readonly entries: Entry[] = [];
  readonly #entities = new Map<string, Entity>();

  constructor(world: World) {
    this.world = world;
    this.whole = new WholeAgents(world.grid.agents.values());
  }

  /** An entry of this moment, which is not in the list yet. */
  draft(kind: Entry["kind"], head: string): Entry {
    const { nowUs: atUs, skippedMs } = this.world;
    return { kind, head, atUs, skippedMs, effects: [], losses: [], clients: [] };
  }

  add(kind: Entry["kind"], head: string, more?: Partial<Entry>): Entry {
    const entry = { ...this.draft(kind, head), ...more };
    this.entries.push(entry);
    return entry;
  }

  entity(agent: string, key: string | undefined): Entity {
    return this.#entities.getOrInsertComputed(JSON.stringify([agent, key]), () => ({ agent, key }));
  }

  /** A simulated client asks through agents of its own, and has the name of their box. */
  clientOf(agent: AgentId): string | undefined {
    const entry = this.world.grid.agents.get(agent);
    return entry?.type === askerType ? entry.box : undefined;
  }
}
