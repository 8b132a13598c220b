// The places where the property test of lists runs its agent: a single host that the test drives, or a simulated grid.

import { builtIns } from "../../../agents/registry.ts";
import type { AnyMessage } from "../../../core/contract/agent.ts";
import { finish } from "../../../core/data/capture.ts";
import type { AgentDefinition } from "../../../core/definitions/define.ts";
import { isFinished } from "../../../core/grid/change.ts";
import { MapStores } from "../../../core/host/store/map_store.ts";
import type { KeyedData } from "../../../core/host/store/keyed_data.ts";
import { scannedAtOnce, storeLimits } from "../../../core/host/store/rules.ts";
import { pick, type Random, randomInteger } from "../../../core/random.ts";
import type { Store, Stores } from "../../../core/store.ts";
import { Applier } from "../../../sim/rehearsal/change/applier.ts";
import { Plans, RunStages } from "../../../sim/rehearsal/change/plans.ts";
import { plainGrid } from "../../../sim/world/plain_grid.ts";
import { applierName } from "../../../sim/world/staging.ts";
import { World } from "../../../sim/world/world.ts";
import { written } from "../../rigs/change.ts";
import { Stepper } from "../../rigs/stepper.ts";
import { groupOf, roleOf } from "../../../core/grid/parts.ts";
import { backUp } from "../../rigs/backup.ts";

export interface Placement {
  /** Sends messages at once, and returns their answers. */
  send(messages: readonly AnyMessage[]): AnyMessage[];
  wait(ms: number): void;
  /** Causes a flush, a crash or a failover. */
  disturb(): void;
  /** Brings all changes into the store, if the test decides when that happens. */
  flush?(): void;
  /** How far the open flush is, if the test decides that. */
  phase?(): string | undefined;
  /** The store, if the test decides when it is written. */
  store?(): Store;
  /** The data of each shard, on each of its boxes. */
  copies(): KeyedData[][];
  /** Copies all disks. The result crashes all boxes, and starts them on those copies. */
  backUp(): () => void;
  deploy(definition: AgentDefinition): void;
  /** Applies the next grid, and returns whether there was one. */
  change(): boolean;
}

export interface HostOptions {
  readonly stores?: Stores;
  readonly scanned?: number;
}

export type Place = (definition: AgentDefinition, random: Random) => Placement;

/** A flush, which pauses wherever a box may run other steps. */
function* flushOf(data: KeyedData): Generator<string, void> {
  const pieces = data.beginFlush();
  yield "a flush that has begun";
  const changes = finish(pieces);
  yield "a flush that is encoded";
  data.store.commit(changes);
  yield "a flush that has committed";
  data.endFlush();
}

/** Each disturbance takes a flush one phase further, so lists and crashes meet all of its phases. */
export const onHost = (
  definition: AgentDefinition,
  random: Random,
  { stores = new MapStores(), scanned = pick(random, [2, 7, 50, scannedAtOnce]) }: HostOptions = {},
): Placement => {
  const entities = pick(random, [1, 8, Infinity]);
  const rowSizes = { deleted: 3, segment: 2, purged: 2 };
  const limits = { ...storeLimits, entities, rows: 1e6, builtAtOnce: 64, scanned, rowSizes };
  const agent = new Stepper(definition, {}, { stores, limits });
  let number = 0;
  let flush: Generator<string, void> | undefined;
  let phase: string | undefined;
  const advanceFlush = () => {
    phase = (flush ??= flushOf(agent.data)).next().value;
    if (phase === undefined) flush = undefined;
  };
  const restart = (next?: AgentDefinition) => {
    flush = phase = undefined;
    agent.restart(next);
  };
  return {
    send: (messages) =>
      messages.map((message) => agent.request("ann", ++number, message, { acked: number - 1 })[0]),
    wait: (ms) => void agent.advance(ms),
    disturb() {
      if (random() < 0.15) restart();
      else if (flush === undefined && random() < 0.4) agent.checkpoint();
      else advanceFlush();
    },
    flush() {
      while (flush !== undefined) advanceFlush();
      agent.checkpoint();
    },
    phase: () => phase,
    store: () => agent.data.store,
    copies: () => [[agent.data]],
    backUp() {
      const image = { ...agent.image, records: [...agent.image.records] };
      const restoreStores = (stores as MapStores).backUp();
      return () => {
        restoreStores();
        agent.image = { ...image, records: [...image.records] };
        restart();
      };
    },
    deploy: restart,
    change: () => false,
  };
};

/** How soon `disturb` restarts a box. */
export const restartMsMax = 3;

/** The caches of simulated boxes hold a few entities, and are flushed after a few changes. */
export const inGrids = (...places: object[]): Place => (definition, random) =>
  new SimulatedPlacement(places, definition, random);

export class SimulatedPlacement implements Placement {
  readonly #places: readonly object[];
  readonly #random: Random;
  readonly #world: World;
  #plans: Plans;
  #stages: RunStages;
  readonly #others: Record<string, AgentDefinition>;
  #changes = 0;

  /**
   * @param others Further agents by their names, which are always in the same place as `items`.
   * @param newStores Makes the stores of a box, in place of the simulator's.
   */
  constructor(
    places: readonly object[],
    definition: AgentDefinition,
    random: Random,
    others = {},
    newStores?: () => MapStores,
  ) {
    [this.#places, this.#random, this.#others] = [places, random, others];
    this.#plan(definition);
    const { operator } = this.#world = new World({
      grid: this.#stages.first,
      definitions: new Map(
        this.#plans.grids.flatMap((grid) => [...this.#plans.definitionsFor(grid)]),
      ),
      stages: { all: this.#stages.all, settingOf: (...given) => this.#stages.settingOf(...given) },
      seed: BigInt(randomInteger(random, 0, 2 ** 30)),
      allowFaults: true,
    });
    // The operator would hide `indexing`, and ask again.
    const take = operator.take.bind(operator);
    operator.take = (box, { message: { code, ...answer }, ...envelope }) =>
      take(box, { ...envelope, message: { ...answer, hiddenCode: code } });
    for (const box of newStores ? this.#stages.all.boxes : []) {
      this.#world.dataOn(box).stores = newStores();
    }
    this.#world.start();
  }

  get world(): World {
    return this.#world;
  }

  send(messages: readonly AnyMessage[]): AnyMessage[] {
    const answers: AnyMessage[] = [];
    let open = messages.length;
    for (const [at, message] of messages.entries()) {
      this.#world.operator.ask("items", message, (answer) => {
        answers[at] = { ...answer, code: answer.hiddenCode };
        open--;
      });
    }
    this.#world.runUntil(() => open === 0, { what: `the answer to ${messages[0]?.type}` });
    for (const { fault: { error } } of this.#world.failures.splice(0)) {
      if (!String(error).includes("a bug in a")) throw error;
    }
    return answers;
  }

  /** Asks a question again and again while `act` runs the world, and returns all answers. */
  askDuring(
    given: AnyMessage | (() => AnyMessage),
    act: () => void,
    agent = "items",
  ): AnyMessage[] {
    const answers: AnyMessage[] = [];
    let [isActing, isOver] = [true, false];
    const ask = () =>
      this.#world.operator.ask(agent, typeof given === "function" ? given() : given, (answer) => {
        answers.push(answer);
        if (isActing) ask();
        else isOver = true;
      });
    ask();
    act();
    isActing = false;
    this.#world.runUntil(() => isOver, { what: `the answer of ${agent}` });
    return answers;
  }

  wait(ms: number): void {
    this.#world.runFor(ms);
  }

  disturb(): void {
    const world = this.#world;
    const box = pick(this.#random, world.grid.boxes);
    if (this.#random() < 0.5) {
      return world.at(world.now + restartMsMax * this.#random(), () => world.restart(box));
    }
    // A leader that is cut off keeps its memory, with steps that are never committed.
    for (const other of world.grid.boxes) if (other !== box) world.cut(box, other);
    world.at(world.now + 1500, () => world.heal());
  }

  copies(): KeyedData[][] {
    const world = this.#world;
    const holders = world.grid.agents.values().flatMap(({ id, type }) => {
      const { replicaStore, ownData } = world.hostOf(id)?.instanceOf(id) ?? {};
      const data = id === "items" && roleOf(type) === undefined ? ownData : replicaStore?.data;
      return data === undefined ? [] : [{ id, data }];
    });
    return Array.from(
      Map.groupBy(holders, ({ id }) => groupOf(id)).values(),
      (group) => group.map(({ data }) => data),
    );
  }

  /** Crashes all boxes, and starts them again when no message is under way any more. */
  crashAll(): void {
    const world = this.#world;
    for (const box of world.grid.boxes) world.crash(box);
    world.runFor(50);
    world.start();
  }

  backUp(): () => void {
    const restore = backUp(this.#world, this.#world.grid.boxes);
    return () => {
      // A restart that `disturb` has planned must not start a box before its disk is back.
      this.wait(restartMsMax);
      restore();
    };
  }

  deploy(definition: AgentDefinition): void {
    this.#plan(definition);
    for (const box of this.#world.grid.boxes) this.#world.restart(box);
  }

  change(): boolean {
    const [world, planned] = [this.#world, this.#plans.changes[this.#changes++]];
    if (planned === undefined) return false;
    const { staging, grid: { boxes } } = world;
    const name = `${applierName}${planned.number}`;
    const applier = new Applier({
      world,
      staging,
      random: this.#random,
      name,
      planned,
      boxes,
      messagesMax: Infinity,
    });
    const behind = new Set(boxes);
    staging.onReport = (box, { message }) => applier.hear(box, message.report);
    staging.onEntered = (box, progress) => {
      if (progress.change.number === planned.number && isFinished(progress)) behind.delete(box);
    };
    world.runUntil(() => behind.size === 0, { what: "the change", withinMs: 600_000 });
    return true;
  }

  #plan(definition: AgentDefinition): void {
    const agents = Object.entries({ items: definition, ...this.#others });
    const entriesAt = (place: object) =>
      agents.map(([name]) => [name, { type: `./${name}.ts`, ...place }]);
    this.#plans = new Plans({
      versions: this.#places.map((place) => written(Object.fromEntries(entriesAt(place)))),
      definitions: new Map([...builtIns, ...agents.map(([name, each]) => [`./${name}.ts`, each])]),
    });
    this.#stages = new RunStages(this.#plans, plainGrid({}), new Map());
  }
}
