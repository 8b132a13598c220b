// Checks that work from before a deletion never changes what has the entity's key: its state, its
// volatile state or its alarms. The same holds for the work that its handlers begin.
//
// The check reads none of the host's marks on work, so it also notices a mark that gets lost. It
// keeps its own list of old work, from the steps that it sees. A crash or a change of leader may
// undo a step, so a step counts for other instances of its agent only once it is committed.

import { encodeData } from "../../core/data/data.ts";
import { openQuestionsOf } from "../../core/definitions/ask.ts";
import { unlessThrown } from "../../core/error.ts";
import { dataOf, type Scope, type Step } from "../../core/host/step.ts";
import { volatileStateOf } from "../../core/host/work/entities.ts";
import { workOfEntity } from "../../core/host/work/work.ts";
import type { AgentEntry } from "../../core/grid/grid.ts";
import type { Stage } from "../search/scenario.ts";
import { brokenPromise } from "../world/failure.ts";
import { placesOf, runningAt } from "../world/workflow_runs.ts";
import type { StepObserver } from "./purity/step_checks.ts";
import { watchSyncs } from "./state_changes.ts";

/** A step that has deleted its entity, or has handled old work. */
interface SeenStep {
  readonly agent: string;
  /** Identifies the instance of the agent that ran the step. */
  readonly state: object;
  readonly scope: Scope;
  /** The work that is old because of this step. */
  readonly old: Set<string>;
  readonly violation: string | undefined;
  place?: { readonly entry: AgentEntry; readonly term: number | undefined } | undefined;
}

const plainId = (number: unknown): string => `plain question ${number}`;

const hasTakenEffect = ({ scope }: SeenStep): boolean =>
  scope.isVerified === true && !scope.isRefused;

export class OwnershipWatch {
  readonly #stage: Stage<string>;
  /** The work that committed steps have made old, by agent, key and id. */
  readonly #old = new Set<string>();
  readonly #uncommitted = new Set<SeenStep>();
  readonly #isSynced: ((box: string) => boolean) | undefined;

  constructor(stage: Stage<string>, hasEntities: boolean) {
    this.#stage = stage;
    if (!hasEntities) return;
    this.#isSynced = watchSyncs(stage.world);
    stage.observeSteps?.(({ name }, step) => this.#onStep(name, step));
  }

  /** Notes which steps have been committed, and fails on a wrong one. Call it after every event. */
  look(): void {
    const { world } = this.#stage;
    for (const seen of this.#uncommitted) {
      const place = seen.place ??= this.#placeOf(seen);
      const now = place && runningAt(world, place.entry);
      if (!place || now?.state !== seen.state || now.term !== place.term || !hasTakenEffect(seen)) {
        this.#uncommitted.delete(seen);
      } else if (now.host ? now.isCommitted : this.#isSynced?.(place.entry.box)) {
        this.#uncommitted.delete(seen);
        if (seen.violation !== undefined) throw brokenPromise(seen.violation);
        for (const name of seen.old) this.#old.add(name);
      }
    }
  }

  #placeOf({ agent, state }: SeenStep): SeenStep["place"] {
    const { world } = this.#stage;
    for (const entry of placesOf(world.grid, agent)) {
      const running = runningAt(world, entry);
      if (running?.state === state) return { entry, term: running.term };
    }
  }

  #onStep(handler: string, step: Step): ReturnType<StepObserver> {
    const { self: agent, scope, completed, instance: { state } } = step;
    if (scope?.key === undefined) return undefined;
    const { key } = scope;
    const nameOf = (id: string) => JSON.stringify([agent, key, id]);
    const isOld = completed !== undefined &&
      this.#isOld(nameOf(scope.work?.[0] ?? plainId(completed)), state);
    const before = isOld ? describeKey(step, key) : undefined;
    return () => {
      const own = [...scope.begunForEntity ?? [], ...scope.askedForEntity?.map(plainId) ?? []];
      // An id can come again, as after a lost disk.
      if (!isOld) { for (const id of own) this.#forget(nameOf(id)); }
      if (!isOld && !scope.isDeleted) return;
      const old = isOld ? own : pendingIds(step, key).filter((id) => !own.includes(id));
      const violation = isOld && describeKey(step, key) !== before
        ? `${handler} of ${agent} has changed ${key}, though its work began before a deletion of that entity`
        : undefined;
      this.#uncommitted.add({ agent, state, scope, old: new Set(old.map(nameOf)), violation });
    };
  }

  #isOld(name: string, state: object): boolean {
    return this.#old.has(name) ||
      this.#uncommitted.values().some((seen) =>
        seen.state === state && hasTakenEffect(seen) && seen.old.has(name)
      );
  }

  #forget(name: string): void {
    this.#old.delete(name);
    for (const { old } of this.#uncommitted) old.delete(name);
  }
}

/** The ids of the activities and questions that are pending for a key. */
function pendingIds(step: Step, key: string): string[] {
  const stored = workOfEntity(step, key).filter(([, { kind }]) => kind !== "alarm");
  const plain = [...openQuestionsOf(step.instance.state) ?? []]
    .filter(([, { scope }]) => scope?.key === key);
  return [...stored.map(([id]) => id), ...plain.map(([number]) => plainId(number))];
}

/** What has a key, as text. A part that is not plain data is omitted. */
function describeKey(step: Step, key: string): string {
  const parts = [
    () => dataOf(step).entities.peek(key),
    () => ({ ...volatileStateOf(step, key), durable: null }),
    () => [...workOfEntity(step, key).filter(([, { kind }]) => kind === "alarm")],
  ];
  return parts.map((read) => unlessThrown(() => encodeData(read() ?? null))).join("\n");
}
