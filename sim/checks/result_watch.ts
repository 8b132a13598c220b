// Checks that the result of each activity reaches `onResult` once, whatever an operator and the
// attempts do. A handler may run again only if a crash has undone its step.

import type { Note } from "../../core/messages/envelope.ts";
import { ownNameOf } from "../../core/grid/grid.ts";
import type { AgentId } from "../../core/id.ts";
import { groupOf, shardIn } from "../../core/grid/parts.ts";
import type { Stage } from "../search/scenario.ts";
import type { WorldEvent } from "../world/event.ts";
import { shortId } from "../world/service_words.ts";
import { placesOf, runningAt } from "../world/workflow_runs.ts";
import { watchSyncs } from "./state_changes.ts";
import { type LocatedAgent, pendingIn } from "./work_checks.ts";
import { brokenPromise } from "../world/failure.ts";
import { fieldsOf } from "../../core/data/record.ts";
import { unusableNote } from "../../core/host/work/unusable_result.ts";

/** A step that received an activity's result, with its agent's state and term at that time. */
interface Delivery {
  readonly id: string;
  readonly name: string;
  readonly agent: AgentId;
  readonly box: string;
  readonly state: object;
  readonly term: number | undefined;
}

export class ResultWatch {
  readonly #stage: Stage<string>;
  /** By id: the activities that have started, and have not had their result. */
  readonly #awaited = new Map<string, { readonly agent: string; readonly name: string }>();
  readonly #delivered = new Set<string>();
  readonly #uncommitted = new Set<Delivery>();
  readonly #committed = new Set<string>();
  /** By the name of an activity: when it last had a result. */
  readonly #latestAt = new Map<string, number>();
  readonly #isSynced: ((box: string) => boolean) | undefined;

  constructor(stage: Stage<string>) {
    const { world } = this.#stage = stage;
    if (world.activities.states.size === 0) return;
    this.#isSynced = watchSyncs(world);
    world.observe((event) => this.#onEvent(event));
    world.operator.onResult = (box, note) => this.#onResult(box, note);
  }

  /** When an activity with one of these names last had a result; 0 if none had. */
  latestAt(names: readonly string[]): number {
    return names.reduce((at, name) => Math.max(at, this.#latestAt.get(name) ?? 0), 0);
  }

  /**
   * Notes which deliveries have been committed, and fails on a duplicate. Call it after every
   * event.
   */
  look(): void {
    for (const delivery of this.#uncommitted) {
      const { id, name, agent, box, state, term } = delivery;
      const now = this.#runningAt(agent, box);
      const isSame = now?.state === state && now.term === term;
      if (isSame && !(now.host ? now.isCommitted : this.#isSynced?.(box))) continue;
      this.#uncommitted.delete(delivery);
      if (!isSame) continue;
      if (this.#committed.has(id)) this.#fail(id, name, "has reached onResult twice");
      this.#committed.add(id);
    }
  }

  /** @param runnersOf Returns all shards of an agent, or none if any shard is not running. */
  conclude(runnersOf: (agent: string) => readonly LocatedAgent[]): void {
    for (const [id, { agent, name }] of this.#awaited) {
      const runners = runnersOf(agent);
      if (runners.length === 0 || runners.flatMap(pendingIn).some(([each]) => each === id)) {
        continue;
      }
      this.#fail(id, name, "is over, and onResult has not had its result");
    }
  }

  #onResult(box: string, note: Note): void {
    this.#latestAt.set(String(fieldsOf(note.detail).name), this.#stage.world.now);
    const { id, name, shard } = note.detail as { id: string; name: string; shard: number };
    this.#awaited.delete(id);
    this.#delivered.add(id);
    // No handler got this failure, and an operator's retry brings another result.
    if (fieldsOf(note.detail).canRetry) return;
    const places = placesOf(this.#stage.world.grid, note.agent).flatMap((entry) => {
      const isOwn = (shardIn(groupOf(entry.id), ownNameOf(entry))?.shard ?? 0) === shard;
      const { state, term } = isOwn && this.#runningAt(entry.id, box) || {};
      return state === undefined ? [] : { id, name, agent: entry.id, box, state, term };
    });
    // Track the delivery only if its place is unambiguous: during a change of the grid, one box may
    // run both the old and the new instance.
    if (places[0] !== undefined && places.length === 1) this.#uncommitted.add(places[0]);
  }

  #onEvent(event: WorldEvent): void {
    const { agents } = this.#stage.world.grid;
    if (event.kind === "disk" && event.bytesMax === "lost") {
      for (const [id, { agent }] of this.#awaited) {
        if (agents.get(agent as AgentId)?.box === event.box) this.#awaited.delete(id);
      }
    } else if (event.kind === "output" && event.output.output.device === "activity") {
      const entry = agents.get(event.output.agent);
      const start = event.output.output.output;
      if (entry === undefined || start.type !== "start" || this.#delivered.has(start.id)) return;
      this.#awaited.set(start.id, { agent: ownNameOf(entry), name: start.name });
    }
  }

  #runningAt(agent: AgentId, box: string) {
    const { world } = this.#stage;
    const entry = world.grid.agents.get(agent);
    return entry?.box === box ? runningAt(world, entry) : undefined;
  }

  #fail(id: string, name: string, what: string): never {
    throw brokenPromise(`activity ${name} ${shortId(id)} ${what}`);
  }
}

/**
 * Fails a run in which the result of an activity waits for repair. No simulated operator could
 * repair it.
 */
export function requireUsableResults(stage: Stage<string>): void {
  stage.world.observe((event) => {
    if (event.kind !== "note" || event.note.event !== unusableNote) return;
    // The upgrade may bring the schema that accepts the result.
    if (stage.world.oldBoxes.includes(event.box)) return;
    const { name, error } = fieldsOf(event.note.detail);
    stage.violated(
      `Activity ${name} of ${event.note.agent} waits for repair: ${error}\n` +
        "Change its `output`, or what its stand-in returns.",
    );
  });
}
