// Routes map destinations to agents. An agent names virtual destinations, and only the router knows the agents behind
// each: none, one or many.

import type { Grid, Target } from "../grid/grid.ts";
import type { AgentId, BoxId, VirtualId } from "../id.ts";
import { omittedRoutesOf } from "../grid/omitted_routes.ts";
import { nameOfProxy } from "../grid/parts.ts";

const noTargets: readonly Target[] = [];

/** The routing tables of all agents of a grid, and the box on which each agent lives. */
export class Router {
  readonly #routes = new Map<AgentId, ReadonlyMap<string, readonly Target[]>>();
  readonly #boxes = new Map<AgentId, BoxId>();
  /** The proxies of this box, with the names that they have there. */
  readonly #names = new Map<AgentId, AgentId>();
  readonly #omitted = new Map<AgentId, readonly string[]>();
  #grid: Grid;
  readonly #discover: ((name: string) => boolean) | undefined;
  /** The last agent looked up: agents often write to the same one many times in a row. */
  #last: AgentId | undefined;
  #lastBox: BoxId | undefined;

  /**
   * @param here The box whose agents ask. Its proxies have the names of the agents that they stand for.
   * @param discover See `HostOptions.discover`.
   */
  constructor(grid: Grid, here?: BoxId, discover?: (name: string) => boolean) {
    this.#discover = discover;
    this.#grid = grid;
    this.follow(grid, here);
  }

  /** Goes by this grid from now on. */
  follow(grid: Grid, here?: BoxId): void {
    for (const table of [this.#routes, this.#boxes, this.#names, this.#omitted]) table.clear();
    this.#grid = grid;
    this.#last = undefined;
    for (const entry of grid.agents.values()) {
      this.#routes.set(entry.id, entry.routes);
      this.#boxes.set(entry.id, entry.box);
    }
    if (here === undefined) return;
    for (const { id, box } of grid.agents.values()) {
      const name = nameOfProxy(here, id);
      if (box !== here || name === undefined || this.#boxes.has(name)) continue;
      this.#boxes.set(name, here);
      this.#names.set(id, name);
    }
  }

  /** The name in which an agent speaks to the others of its box. */
  nameOf(agent: AgentId): AgentId {
    return this.#names.size === 0 ? agent : this.#names.get(agent) ?? agent;
  }

  /** The agents behind `route` as `agent` sees it: none, one or many. There is no default target. */
  resolve(agent: AgentId, route: string | VirtualId): readonly Target[] {
    return this.#routes.get(agent)?.get(route) ?? noTargets;
  }

  /** The agents behind the route `name` of `agent`, even if it is empty; without that route, the agent of this name. */
  receivers(agent: AgentId, name: string): readonly AgentId[] {
    const targets = this.#routes.get(agent)?.get(name);
    if (targets !== undefined) return targets.map((target) => target.agent);
    const named = this.findAgent(name);
    return named === undefined ? [] : [named];
  }

  /** Whether the grid shows that `name` is a route which it leaves out for this agent. */
  omits(agent: AgentId, name: string): boolean {
    return this.#omitted.getOrInsertComputed(agent, () => omittedRoutesOf(this.#grid, agent))
      .includes(name);
  }

  /** `name` as an id, if the grid has this agent, or the driver knows it. */
  findAgent(name: string): AgentId | undefined {
    return this.agent(name) ?? (this.#discover?.(name) ? name as AgentId : undefined);
  }

  /** The box of an agent; undefined if the grid has no such agent. */
  boxOf(agent: AgentId): BoxId | undefined {
    if (agent !== this.#last) {
      this.#lastBox = this.#boxes.get(agent);
      this.#last = agent;
    }
    return this.#lastBox;
  }

  /** `text` as an id, if the grid has an agent with this id. */
  agent(text: string): AgentId | undefined {
    return this.#boxes.has(text as AgentId) ? text as AgentId : undefined;
  }
}
