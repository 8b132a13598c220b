// The sandboxed agents of a box. The host of the other agents sees them on a box of their own, so mail for them is
// released like any other: once the records that it follows from are on disk.

import { isCaller } from "../../../core/host/scheduling/priority.ts";
import { digestOf } from "../../../core/data/digest.ts";
import type { DurableImage, Input } from "../../../core/messages/envelope.ts";
import { type AgentEntry, agentsOf, type Grid } from "../../../core/grid/grid.ts";
import type { AgentDefinition } from "../../../core/definitions/define.ts";
import type { AgentId, BoxId } from "../../../core/id.ts";
import { ClockJumps } from "../../../core/host/clock_jumps.ts";
import type { Snapshot } from "../../../core/host/journal/journal_format.ts";
import { omittedRoutesOf } from "../../../core/grid/omitted_routes.ts";
import { nameOfProxy } from "../../../core/grid/parts.ts";
import { needsControl } from "../../../core/messages/inspection.ts";
import { deriveSeed } from "../../../core/random.ts";
import type { Elsewhere } from "../../driver.ts";
import { type PausedAgent, SandboxAgent, type SandboxDuties } from "./agent.ts";
import type { SandboxedType, SandboxOptions } from "./type.ts";

/** Which plugins run in sandboxes, and how. */
export interface BoxSandboxes extends SandboxOptions {
  /** The sandboxed plugins, by the names of their types. All others run in the box itself. */
  readonly types: ReadonlyMap<string, SandboxedType>;
}

export interface SandboxesOptions extends SandboxDuties {
  readonly grid: Grid;
  readonly sandboxes: BoxSandboxes;
  readonly definitions: ReadonlyMap<string, AgentDefinition>;
  readonly seed: bigint;
  readonly loss: number;
  readonly gridId: () => string | undefined;
  readonly restoreOf: (agent: AgentId) => string | undefined;
  readonly restoreName: () => string | undefined;
  readonly takesTyped: (box: BoxId) => boolean;
}

function entriesOf({ grid, box, sandboxes }: SandboxesOptions): Map<AgentId, AgentEntry> {
  const own = agentsOf(grid, box).filter(({ type }) => sandboxes.types.has(type));
  return new Map(own.map((entry) => [entry.id, entry]));
}

/** The sandboxed agents of one box. */
export class Sandboxes implements Elsewhere {
  #options: SandboxesOptions;
  #entries: ReadonlyMap<AgentId, AgentEntry>;
  readonly #agents = new Map<AgentId, SandboxAgent>();
  /** The agents that a change has stopped in order to start them again. They have data, but no state. */
  readonly #paused = new Set<AgentId>();
  readonly #clockJumps = new ClockJumps();

  constructor(options: SandboxesOptions) {
    this.#options = options;
    this.#entries = entriesOf(options);
  }

  has(agent: AgentId): boolean {
    return this.#entries.has(agent);
  }

  /** Starts all agents that do not run. */
  boot(images: ReadonlyMap<AgentId, DurableImage>): void {
    for (const [id, entry] of this.#entries) {
      const type = this.#options.sandboxes.types.get(entry.type);
      if (type === undefined || this.#agents.has(id)) continue;
      this.#agents.set(id, this.#make(entry, type, images.get(id)));
    }
    this.#paused.clear();
  }

  /** Ends the agents that the next grid lacks here, or gives other attrs or routes. Returns them. */
  async endFor(next: Grid): Promise<AgentId[]> {
    const settingsOf = (entry?: AgentEntry) => digestOf([entry?.box, entry?.attrs, entry?.routes]);
    const ended = [...this.#agents]
      .filter(([id]) => settingsOf(this.#entries.get(id)) !== settingsOf(next.agents.get(id)));
    for (const [id] of ended) {
      this.#agents.delete(id);
      this.#paused.add(id);
    }
    await Promise.all(ended.map(([, agent]) => agent.close()));
    return [...this.#paused];
  }

  /** Switches to another grid; {@linkcode boot} starts its new agents. */
  follow(grid: Grid, types: BoxSandboxes["types"]): void {
    this.#options = { ...this.#options, grid, sandboxes: { ...this.#options.sandboxes, types } };
    this.#entries = entriesOf(this.#options);
  }

  take(agent: AgentId, input: Input): void {
    if (input.kind !== "mail") return this.#agents.get(agent)?.take(input);
    const { box, grid, isClient } = this.#options;
    const { from, message } = input.envelope;
    // A sandbox takes any unknown sender for a client, even an agent with `boxes`, so the box checks here.
    if (needsControl(message.type) && !isClient(from)) return;
    // Mail from a proxy carries its agent's name. Otherwise its answers would match no question.
    const name = grid.agents.has(from) ? nameOfProxy(box, from) : undefined;
    const envelope = { ...input.envelope, from: name ?? from };
    this.#agents.get(agent)?.take({ ...input, envelope }, isCaller(from, this.#options));
  }

  /** Wakes all agents if the machine's clock has jumped forward, so that their hosts can follow it. */
  followClock(): void {
    const { clock } = this.#options;
    if (this.#clockJumps.take(clock.wallNow(), clock.now()) === 0) return;
    for (const agent of this.#agents.values()) agent.wake();
  }

  /** The agents that have lately had more calls than they could answer. */
  overloaded(now: number): AgentId[] {
    return [...this.#agents].filter(([, { overload }]) => overload.isSet(now)).map(([id]) => id);
  }

  /**
   * Replaces the plugin of all agents of a type, or of none if it throws.
   *
   * @throws {Error} if the plugin cannot take the state of one of them.
   */
  async replace(type: string, sandboxed: SandboxedType): Promise<void> {
    const agents = Array.from(this.#agents).filter(([id]) => this.#entries.get(id)?.type === type);
    const prepared = await Promise.allSettled(agents.map(([, agent]) => agent.prepare(sandboxed)));
    const failed = prepared.find((each) => each.status === "rejected");
    await Promise.all(prepared.map(async (each) => {
      if (each.status === "fulfilled") await each.value(failed === undefined);
    }));
    if (failed !== undefined) throw failed.reason;
  }

  async hold(): Promise<{ parts: Snapshot; release(): void } | undefined> {
    if (this.#paused.size > 0) return undefined;
    const held = new Map<AgentId, PausedAgent | undefined>();
    await Promise.all(Array.from(this.#agents, async ([id, agent]) => {
      held.set(id, await agent.hold());
    }));
    const release = () => {
      for (const each of held.values()) each?.release();
    };
    const parts = new Map<AgentId, NonNullable<PausedAgent["part"]>>();
    for (const [id, each] of held) {
      if (each === undefined) return void release();
      if (each.part !== null) parts.set(id, each.part);
    }
    // A change may have ended or started agents meanwhile.
    if (this.#paused.size > 0 || this.#agents.size !== held.size) return void release();
    return { parts, release };
  }

  async close(): Promise<void> {
    await Promise.all(Array.from(this.#agents.values(), (agent) => agent.close()));
  }

  #make(entry: AgentEntry, type: SandboxedType, image: DurableImage | undefined): SandboxAgent {
    const { box, grid, sandboxes, definitions, seed, loss, restoreOf, takesTyped } = this.#options;
    const agent = entry.id;
    const others = [...grid.agents.values()].filter(({ id }) => id !== agent)
      .map(({ id, type, box }) => ({ id, type, box }));
    const takes = Object.fromEntries(
      Array.from(definitions, ([type, { on }]) => [type, Object.keys(on)]),
    );
    const receivers = Object.fromEntries(
      Array.from(definitions, ([type, { requests = {}, queries = {}, keyedBy, system }]) => [
        type,
        {
          requests,
          queries,
          ...keyedBy !== undefined && { keyedBy },
          ...system?.speaksForClients && { system: { speaksForClients: system.speaksForClients } },
        },
      ]),
    );
    // The box's own seed would reveal the random numbers of all other agents.
    const own = String(deriveSeed(seed, `sandbox ${agent}`));
    return new SandboxAgent({
      ...this.#options,
      ...sandboxes,
      entry,
      type,
      surroundings: () => ({
        box,
        omittedRoutes: omittedRoutesOf(this.#options.grid, agent),
        others,
        takes,
        receivers,
        loss,
        gridId: this.#options.gridId(),
        restore: restoreOf(agent),
        restoreName: this.#options.restoreName(),
        seed: own,
        untyped: grid.boxes.filter((peer) => peer !== box && !takesTyped(peer)),
        unlisted: Array.from(this.#options.grid.agents.keys(), (id) => nameOfProxy(box, id) ?? id)
          .filter((name) => !grid.agents.has(name)),
      }),
    }, image);
  }
}
