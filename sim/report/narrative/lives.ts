// Tracks what an agent loses when its box crashes or another box takes over: what it had only in
// memory, and its last steps. Which steps are lost is known only at its next start, since a disk or
// a group may keep writes that it never confirmed.

import { ledgerOf } from "../../../core/host/records/ledger.ts";
import { digestOf } from "../../../core/data/digest.ts";
import { fieldsOf } from "../../../core/data/record.ts";
import type { RecordingContext } from "../../../core/host/handlers/context.ts";
import { describeGroup, groupOf } from "../../../core/grid/parts.ts";
import { placesOf } from "../../world/workflow_runs.ts";
import type { FaultLoss, StoryEntry } from "./entry.ts";
import { entryAt, type Log } from "./log.ts";
import { innerViewOf } from "../../../core/host/inner_view.ts";

/** An agent or a shard from one start to the next. */
export interface Life {
  readonly agent: string;
  /** The agent's name, with its shard if it has several. */
  readonly title: string;
  readonly box: string;
  /** The term of the agent's group; undefined on a single box. */
  readonly term: number | undefined;
  /**
   * The `Setting.order` of the box at the start. A grid change may reset terms and record counts.
   */
  readonly stage: number;
  /** What the agent would lose in a crash now, under arbitrary unique keys. */
  readonly volatile: Map<string, FaultLoss>;
  /** The steps that changed the stored data, with {@linkcode versionOf} before and after. */
  readonly steps: { readonly step: StoryEntry; readonly before: number; readonly after: number }[];
  end?: StoryEntry;
}

/** A number that identifies the stored data: the count of records with a store, else a digest. */
export function versionOf(
  { instance: { data, state, placement, hasEntities } }: RecordingContext,
  { term = 0 }: Life,
): number {
  // Subtract the one record with which each term begins.
  if (data && hasEntities && placement !== "memory") return data.position - term;
  return digestOf([
    fieldsOf(state).durable ?? null,
    [...ledgerOf(state)?.work.keys() ?? []].sort(),
  ]);
}

export class Lives {
  readonly #log: Log;
  readonly #byState = new WeakMap<object, Life>();
  readonly #latest = new Map<string, Life>();

  constructor(log: Log) {
    this.#log = log;
    log.world.observe((event) => {
      if (event.kind === "disk" && event.bytesMax === "lost") {
        log.add("fault", `${event.box} loses its disk`, {
          isUnusual: this.on(event.box).some(({ term }) => term === undefined),
        });
      } else if (event.kind === "crash") {
        const lives = this.on(event.box).filter(({ end }) => end === undefined);
        const how = event.why === "stopped" ? "is stopped" : `crashes (${event.why})`;
        if (lives.length > 0) this.#end(lives, `${event.box} ${how}`);
      }
    });
  }

  /** The agents and shards that have last run on a box. */
  on(box: string): Life[] {
    return [...this.#latest.values()].filter((life) => life.box === box);
  }

  /** The `Life` in which a handler runs. Creating a new one ends the agent's previous one. */
  of(ctx: RecordingContext): Life {
    return this.#byState.getOrInsertComputed(ctx.instance.state, () => {
      const place = this.#placeOf(ctx);
      const stage = this.#log.world.staging?.orderOf(place.box) ?? 0;
      const life: Life = { agent: ctx.self, ...place, stage, volatile: new Map(), steps: [] };
      const shard = `${ctx.self} ${ctx.shard}`;
      const before = this.#latest.get(shard);
      if (before && before.stage >= stage && (before.term ?? 0) > (life.term ?? 0)) {
        return { ...life, end: entryAt(this.#log.world, "fault", "a later term has begun") };
      }
      this.#latest.set(shard, life);
      if (before === undefined) return life;
      const how = before.box === life.box ? "starts again on" : `moves from ${before.box} to`;
      this.#end(before.end ? [] : [before], `${life.title} ${how} ${life.box}`);
      const hasStore = ctx.instance.hasEntities && ctx.instance.placement !== "memory";
      if (before.stage === stage || !hasStore) {
        undoLostSteps(before, versionOf(ctx, life), hasStore);
      }
      return life;
    });
  }

  #end(lives: readonly Life[], head: string): void {
    const losses = lives.flatMap(({ volatile }) => [...volatile.values()]);
    const end = this.#log.add("fault", head, { losses });
    for (const life of lives) life.end = end;
  }

  #placeOf({ self, instance }: RecordingContext): Pick<Life, "title" | "box" | "term"> {
    const { world } = this.#log;
    for (const { id, box } of placesOf(world.grid, self)) {
      const view = innerViewOf(world.inspect(id));
      if (view?.host?.instanceOf(self) !== instance) continue;
      return { title: describeGroup(groupOf(id)), box, term: view.term };
    }
    return { title: self, box: instance.entry.box, term: undefined };
  }
}

function undoLostSteps({ steps, term, end }: Life, found: number, hasStore: boolean): void {
  const first = hasStore
    ? steps.findIndex(({ after }) => after > found)
    : steps.at(-1)?.after === found
    ? -1
    : steps.findLastIndex(({ before }) => before === found);
  for (const { step } of first < 0 ? [] : steps.slice(first)) {
    step.isUndone = true;
    const what = `a step that was not ${term === undefined ? "on disk" : "committed"}`;
    if (step.entity && step.changes) {
      end?.losses.push({ entity: step.entity, what, step, isRepeated: true });
    }
  }
}
