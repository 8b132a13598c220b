// Yields the steps of agents in their order, once no fault can undo them: their group has committed
// them, and their box has synced since. If an agent starts again before that, its data show which of
// its last steps have survived, since a disk or a group may keep writes that it never confirmed.

import type { InnerView } from "../../core/contract/definition.ts";
import type { AgentEntry } from "../../core/grid/grid.ts";
import { groupOf } from "../../core/grid/parts.ts";
import type { RecordingContext } from "../../core/host/handlers/context.ts";
import type { AgentInstance } from "../../core/host/handlers/instance.ts";
import { innerViewOf } from "../../core/host/inner_view.ts";
import type { AgentId } from "../../core/id.ts";
import type { WorldEvent } from "../world/event.ts";
import type { StepPointer } from "../world/failure.ts";
import { placesOf } from "../world/workflow_runs.ts";
import type { World } from "../world/world.ts";
import { sharingCopy } from "./sharing_copy.ts";
import { type RecordedStep, StepRecorder } from "./step_recorder.ts";

export interface CommittedStep extends RecordedStep {
  /** Undefined without a `call`. */
  readonly pointer: StepPointer | undefined;
}

export type WorldWithSteps = Pick<World, "grid" | "nowUs" | "inspect" | "observe" | "handlers">;

/** An agent or a shard from one start to the next. */
interface Incarnation {
  readonly instance: AgentInstance;
  readonly disk: Disk;
  /** Undefined on a single box. */
  readonly executor: AgentId | undefined;
  readonly term: number;
  readonly place: Place;
}

/** An agent or a shard, as long as no change of the grid moves it. */
interface Place {
  latest: Incarnation | undefined;
  open: OpenStep[];
  readonly copies: Map<string | undefined, unknown>;
}

/** A step that may still be undone. */
interface OpenStep {
  readonly step: CommittedStep;
  /** {@linkcode positionOf} after the step. */
  readonly position: number;
  readonly hasRecords: boolean;
  /** What the executor must commit first. Set after the event in which the step ran. */
  awaited?: readonly object[];
  /** Set once the step is committed: how many records of its box must be synced. */
  records?: number;
}

/** The records of a box since its last start. */
interface Disk {
  appended: number;
  synced: number;
}

/** The rules for a restart. A test can break one to check that the error is noticed. */
export const restartRules = { survivorsOf };

export class CommittedSteps {
  readonly #world: WorldWithSteps;
  readonly #sinceOf: (entry: AgentEntry) => number;
  readonly #incarnations = new WeakMap<object, Incarnation>();
  readonly #places = new Map<string, Place>();
  readonly #disks = new Map<string, Disk>();
  /** How often each handler of each entity has run at the moment `atUs`. */
  #calls = { atUs: 0, counts: new Map<string, number>() };

  /**
   * @param types The types of the agents to follow.
   * @param sinceOf See `InvariantWatch.sinceOf`.
   */
  constructor(
    world: WorldWithSteps,
    types: ReadonlySet<string>,
    sinceOf: (entry: AgentEntry) => number,
  ) {
    this.#world = world;
    this.#sinceOf = sinceOf;
    world.observe((event) => this.#onEvent(event));
    world.handlers.observeSteps((box, context) =>
      types.has(context.instance.definition.type) ? this.#begin(box, context) : undefined
    );
  }

  /** Removes and returns the steps that have become final. Call it after every event. */
  take(): CommittedStep[] {
    const steps: CommittedStep[] = [];
    for (const { latest, open } of this.#places.values()) {
      if (latest === undefined || open.length === 0) continue;
      this.#markCommitted(latest, open);
      const end = open.findIndex(({ records = Infinity }) => latest.disk.synced < records);
      for (const { step } of open.splice(0, end < 0 ? open.length : end)) steps.push(step);
    }
    return steps;
  }

  #markCommitted({ instance, disk, executor, term }: Incarnation, open: OpenStep[]): void {
    let uncommitted: readonly object[] = [];
    if (executor !== undefined) {
      const view = this.#viewOf(executor, instance);
      if (view?.term !== term) return;
      uncommitted = view.uncommittedSteps();
    }
    for (const each of open) {
      each.awaited ??= uncommitted;
      if (each.awaited.some((held) => uncommitted.includes(held))) continue;
      // A leader counts its own vote before that is synced, so a commit alone is not final.
      each.records ??= disk.appended;
    }
  }

  #onEvent(event: WorldEvent): void {
    if (event.kind === "append") this.#diskOf(event.box).appended++;
    else if (event.kind === "sync") this.#diskOf(event.box).synced += event.records;
    else if (event.kind === "crash") {
      // Steps of this very event may not have been appended.
      this.#diskOf(event.box).appended = Infinity;
      this.#disks.delete(event.box);
    }
  }

  #diskOf(box: string): Disk {
    return this.#disks.getOrInsertComputed(box, () => ({ appended: 0, synced: 0 }));
  }

  /** Watches a step. Returns the function to call at its end. */
  #begin(box: string, context: RecordingContext): (() => void) | undefined {
    const { instance } = context;
    const incarnation = this.#incarnations.getOrInsertComputed(
      instance.state,
      () => this.#start(box, instance),
    );
    const { place } = incarnation;
    // A later term has begun, so nothing of this step will count.
    if (place.latest !== incarnation) return undefined;
    const before = positionOf(incarnation);
    const recorder = instance.watcher = new StepRecorder(context, place.copies);
    return () => {
      instance.watcher = undefined;
      const step = recorder.finish();
      if (step === undefined) return;
      const position = positionOf(incarnation);
      const hasRecords = position !== before || step.call?.after !== step.call?.before;
      place.open.push({ step: { ...step, pointer: this.#pointTo(step) }, position, hasRecords });
    };
  }

  #pointTo({ agent, call }: RecordedStep): StepPointer | undefined {
    if (call === undefined) return undefined;
    const { key, handler } = call;
    const atUs = this.#world.nowUs;
    if (this.#calls.atUs !== atUs) this.#calls = { atUs, counts: new Map() };
    const name = JSON.stringify([agent, key, handler]);
    const earlier = this.#calls.counts.get(name) ?? 0;
    this.#calls.counts.set(name, earlier + 1);
    return { agent, key, handler, atUs, earlier };
  }

  /** Notes that an agent has loaded its data, and is about to run its first handler. */
  #start(box: string, instance: AgentInstance): Incarnation {
    const { entry } = instance;
    const executor = placesOf(this.#world.grid, entry.id)
      .find(({ id }) => this.#viewOf(id, instance) !== undefined);
    const term = (executor && this.#viewOf(executor.id, instance)?.term) ?? 0;
    const name = executor ? groupOf(executor.id) : `${entry.id} on ${box}`;
    const place = this.#places.getOrInsertComputed(
      `${name} ${this.#sinceOf(executor ?? entry)}`,
      () => ({ latest: undefined, open: [], copies: new Map() }),
    );
    const incarnation = { instance, disk: this.#diskOf(box), executor: executor?.id, term, place };
    if (term < (place.latest?.term ?? 0)) return incarnation;
    place.latest = incarnation;
    place.open = restartRules.survivorsOf(place.open, incarnation)
      .map(({ step, position, hasRecords }) => ({ step, position, hasRecords }));
    return incarnation;
  }

  /** The view of an executor, if that holds this instance. */
  #viewOf(executor: AgentId, instance: AgentInstance): InnerView | undefined {
    const view = innerViewOf(this.#world.inspect(executor));
    return view?.host?.instanceOf(instance.entry.id) === instance ? view : undefined;
  }
}

/** How many records an agent's store has. Without `keyedBy`, those are only the ledger's. */
function positionOf({ instance: { data, hasEntities }, term }: Incarnation): number {
  // Each term begins with one record of its own.
  return (data?.position ?? 0) - (hasEntities ? term : 0);
}

/**
 * The steps whose records a starting agent has found. A step without records, such as a query,
 * counts unless it has read what a lost step wrote: its answer may have left before the fault.
 */
function survivorsOf(open: readonly OpenStep[], incarnation: Incarnation): OpenStep[] {
  const found = positionOf(incarnation);
  const { hasEntities, durable } = incarnation.instance;
  const stored = open.filter(({ position }) => position <= found);
  const isFound = (state: unknown) => sharingCopy(durable.own, state) === state;
  const count = hasEntities
    ? stored.length
    : stored.findLastIndex(({ step: { call } }) => call !== undefined && isFound(call.after)) + 1;
  const lostKeys = new Set<string | undefined>();
  return open.filter(({ step: { call }, hasRecords }, index) => {
    if (index < count) return true;
    // Without a call, a step only repeats an answer, which may be that of a lost step.
    if (call === undefined) return false;
    if (hasRecords) lostKeys.add(call.key);
    return !lostKeys.has(call.key);
  });
}
