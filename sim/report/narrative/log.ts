// Collects the story entries of one run, and the entities and clients that they name.

import type { WholeAgents } from "../../../core/host/whole_agents.ts";
import type { AgentId } from "../../../core/id.ts";
import { isAskerType } from "../../world/plain_grid.ts";
import type { World } from "../../world/world.ts";
import type { NarratedEntity, StoryEntry } from "./entry.ts";

/** Makes an entry for the given time, without adding it to a log. */
export function entryAt(
  { nowUs: atUs, skippedMs }: Pick<World, "nowUs" | "skippedMs">,
  kind: StoryEntry["kind"],
  head: string,
): StoryEntry {
  return { kind, head, atUs, skippedMs, effects: [], losses: [], clients: [] };
}

export class Log {
  readonly entries: StoryEntry[] = [];
  readonly #entities = new Map<string, NarratedEntity>();
  #latestEvent = -1;

  constructor(readonly world: World, readonly whole: WholeAgents) {
    world.observe(() => this.#latestEvent++);
  }

  /** The index of the world's latest event, as in a trace of the run. */
  get latestEvent(): number {
    return this.#latestEvent;
  }

  add(kind: StoryEntry["kind"], head: string, more?: Partial<StoryEntry>): StoryEntry {
    const entry = { ...entryAt(this.world, kind, head), event: this.#latestEvent, ...more };
    this.entries.push(entry);
    return entry;
  }

  entity(agent: string, key: string | undefined): NarratedEntity {
    return this.#entities.getOrInsertComputed(JSON.stringify([agent, key]), () => ({ agent, key }));
  }

  /**
   * The name of the simulated client that asks through this agent, which is the name of its box.
   */
  clientOf(agent: AgentId): string | undefined {
    const entry = this.world.grid.agents.get(agent);
    return isAskerType(entry?.type) ? entry?.box : undefined;
  }
}
