// The boxes of a simulated world, and lookup of boxes and agents by the names that tests use.

import type { AgentEntry, Grid } from "../../../core/grid/grid.ts";
import type { AgentId, BoxId } from "../../../core/id.ts";
import type { SimulatedBox } from "./simulated_box.ts";
import { type OptionTable, requireOptions } from "../../../core/text/option_table.ts";

/** Whether something concerns only one direction of a link; default false. */
export interface OneWay {
  /** With true, only messages from the first box to the second are concerned. */
  readonly oneWay?: boolean;
}

const linkOptions: OptionTable<OneWay> = {
  oneWay: true,
};

/**
 * Reads the state of one agent without looking up its box each time. Checkers read states many
 * times for each event.
 */
export class StateProbe {
  box: SimulatedBox;
  readonly #agent: AgentId;

  constructor(box: SimulatedBox, agent: AgentId) {
    this.box = box;
    this.#agent = agent;
  }

  /** The agent's state; undefined if the agent has ended, or its box is down. */
  get state(): object | undefined {
    return this.box.agents?.stateOf(this.#agent);
  }
}

export class SimulatedBoxes {
  #grid: Grid;
  readonly #all: Grid;
  readonly #boxes = new Map<string, SimulatedBox>();
  readonly #probes = new Map<string, StateProbe>();

  /** @param all A grid that also has the agents that a grid change adds or removes. */
  constructor(grid: Grid, all: Grid, make: (box: BoxId) => SimulatedBox) {
    this.#grid = grid;
    this.#all = all;
    for (const box of grid.boxes) this.#boxes.set(box, make(box));
  }

  get grid(): Grid {
    return this.#grid;
  }

  /** Switches to a new grid, after a grid change has moved agents to other boxes. */
  follow(grid: Grid): void {
    this.#grid = grid;
    for (const [agent, probe] of this.#probes) probe.box = this.get("find", this.entry(agent).box);
  }

  all(): Iterable<SimulatedBox> {
    return this.#boxes.values();
  }

  /** @throws {RangeError} if there is no such box. `act` is the verb for the error message. */
  get(act: string, name: string): SimulatedBox {
    const box = this.#boxes.get(name);
    if (box !== undefined) return box;
    const names = [...this.#boxes.keys()].join(", ");
    throw new RangeError(`Cannot ${act} box "${name}", expected one of ${names}`);
  }

  /** @throws {Error} if the box is down. */
  up(act: string, name: string): SimulatedBox {
    const box = this.get(act, name);
    if (!box.up) throw new Error(`Cannot ${act} box "${name}": it is down`);
    return box;
  }

  /**
   * The links between two boxes, in one direction or both; the links of all boxes if names are
   * omitted.
   */
  links(
    act: string,
    a: string | undefined,
    b: string | undefined,
    options: OneWay,
  ): [from: BoxId, to: BoxId][] {
    requireOptions(`${act} a link`, options, linkOptions);
    const { oneWay = false } = options;
    const froms = a === undefined ? this.#grid.boxes : [this.get(act, a).id];
    const tos = b === undefined ? this.#grid.boxes : [this.get(act, b).id];
    const links = froms.flatMap((from) => tos.map((to): [BoxId, BoxId] => [from, to]))
      .filter(([from, to]) => from !== to);
    return oneWay ? links : links.flatMap(([from, to]): typeof links => [[from, to], [to, from]]);
  }

  /** @throws {RangeError} if the grid has no such agent. */
  probe(agent: string): StateProbe {
    const known = this.#probes.get(agent);
    if (known !== undefined) return known;
    const { id, box } = this.entry(agent);
    return this.#probes.getOrInsert(agent, new StateProbe(this.get("find", box), id));
  }

  /** The box of an agent; undefined if the grid has no such agent. */
  homeOf(agent: AgentId): SimulatedBox | undefined {
    const entry = this.#grid.agents.get(agent) ?? this.#all.agents.get(agent);
    return entry && this.#boxes.get(entry.box);
  }

  /** @throws {RangeError} if the grid has no such agent. */
  entry(name: string): AgentEntry {
    const entry = this.#grid.agents.get(name as AgentId) ?? this.#all.agents.get(name as AgentId);
    if (entry !== undefined) return entry;
    const names = [...this.#grid.agents.keys()].join(", ");
    throw new RangeError(`Cannot find agent "${name}", expected one of ${names}`);
  }
}
