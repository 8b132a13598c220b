// Counts the events that may have changed the states of a user's agents. Most events of a run on
// several boxes are heartbeats, votes and lost messages, after which an invariant need not run
// again.

import { roleOf } from "../../core/grid/parts.ts";
import { WholeAgents } from "../../core/host/whole_agents.ts";
import type { AgentId } from "../../core/id.ts";
import { isLink, type WorldEvent } from "../world/event.ts";
import type { World } from "../world/world.ts";
import { agentIn } from "../../core/host/inner_view.ts";

export class StateChanges {
  #states = 0;
  #syncs = 0;
  readonly #world: Pick<World, "inspect">;
  /** By executor: the agent that it ran after its last handler, if any. */
  readonly #executions = new Map<AgentId, ReturnType<typeof agentIn>>();
  /** The boxes of the agents that have no replicas. */
  readonly #boxes = new Set<string>();
  /**
   * True if changes cannot be tracked, as in a change of the grid, which adds and removes agents
   * without any handler or event.
   */
  readonly #isAlwaysChanging: boolean;

  /**
   * Create this before any observer of handlers that reads its counters, so that they are up to
   * date.
   *
   * @param counts Whether the state of an agent matters. An agent with `boxes` is passed by its
   * name in the grid file.
   */
  constructor(
    world:
      & Pick<World, "grid" | "inspect" | "observe">
      & Partial<Pick<World, "handlers" | "staging">>,
    counts: (agent: AgentId) => boolean,
  ) {
    this.#world = world;
    this.#isAlwaysChanging = world.handlers === undefined || world.staging !== undefined;
    if (this.#isAlwaysChanging) return;
    const whole = new WholeAgents(world.grid.agents.values());
    for (const { id, type, box } of world.grid.agents.values()) {
      if (!whole.isPart(id)) this.#boxes.add(box);
      if (roleOf(type) === "executor") this.#executions.set(id, undefined);
    }
    world.observe((event) => this.#onEvent(event));
    world.handlers?.observe({
      ended: (_box, agent) => {
        if (this.#executions.has(agent)) return this.#follow(agent);
        if (!counts(agent)) return;
        this.#states++;
        this.#syncs++;
      },
    });
  }

  /** Grows whenever a state, a stand-in or the set of running agents may have changed. */
  get states(): number {
    return this.#isAlwaysChanging ? ++this.#states : this.#states;
  }

  /** Grows whenever a state may have become synced, or unsynced. */
  get syncs(): number {
    return this.#syncs;
  }

  #onEvent(event: WorldEvent): void {
    const { kind } = event;
    if (kind === "mail" || kind === "wake" || kind === "input" || kind === "output") return;
    if (kind === "snapshot" || isLink(event)) return;
    if (kind === "append" || kind === "sync") {
      if (this.#boxes.has(event.box)) this.#syncs++;
    } else if (kind !== "note" || event.note.event === "activity.acts") this.#states++;
  }

  #follow(executor: AgentId): void {
    const before = this.#executions.get(executor);
    const now = agentIn(this.#world.inspect(executor));
    if (before?.state !== now?.state || before?.term !== now?.term) this.#states++;
    if (Boolean(before?.isCommitted) !== Boolean(now?.isCommitted)) this.#syncs++;
    this.#executions.set(executor, now);
  }
}

/**
 * Watches the disks of a world, and returns a function that tells whether all records of a box are
 * synced.
 */
export function watchSyncs(world: Pick<World, "observe">): (box: string) => boolean {
  const unsynced = new Map<string, number>();
  const add = (box: string, count: number) => unsynced.set(box, (unsynced.get(box) ?? 0) + count);
  world.observe((event) => {
    if (event.kind === "append") add(event.box, 1);
    else if (event.kind === "sync") add(event.box, -event.records);
    else if (event.kind === "crash" || event.kind === "start") unsynced.delete(event.box);
  });
  return (box) => !unsynced.get(box);
}
