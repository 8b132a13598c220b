// Replays the records of one step on a copy of the state before it, as a restart would, and compares the result with the
// state that the handler has left. Boxes, the rig and the simulator all use it. It never runs a handler.

import { copyData } from "../../data/data.ts";
import { differenceOf, type StateDifference } from "../../text/difference.ts";
import { isEqual } from "../../data/equal.ts";
import { readJson } from "../../data/json.ts";
import { Sharing } from "../../data/sharing.ts";
import { sourceOf } from "../../data/view_source.ts";
import type { EntityRecord } from "../../definitions/entities.ts";
import type { Guard, Monitor } from "../../definitions/monitor.ts";
import { unlessThrown } from "../../error.ts";
import { isUpdateRecord } from "../../schema/updates/updates.ts";
import { applyToEntity } from "../records/entity_row.ts";
import { readRecord } from "../records/stored_state.ts";
import type { DurableState } from "../state/durable_state.ts";
import type { Step } from "../step.ts";

/** The context of a handler whose step may be replayed. */
export type ReplayedStep = Step & {
  readonly instance: { readonly durable: DurableState; readonly guard: Guard };
  readonly monitor: Monitor | undefined;
};

export interface ReplayComparison {
  /** The state that the records give; undefined if there is nothing to compare. */
  readonly replayed?: unknown;
  /**
   * Where the two states differ. `first` is the handler's value, and `second` that of the replay.
   */
  readonly difference?: StateDifference | undefined;
}

/**
 * A state after a round trip through a store, wrapped in an array; undefined if it is not plain
 * data.
 */
const reloaded = (durable: unknown): unknown[] | undefined =>
  unlessThrown(() => copyData([durable], new Sharing()));

export interface StepReplayOptions {
  /** Selects what is copied and compared of a state. */
  readonly partOf?: (durable: unknown) => unknown;
  /**
   * Whether to take the result of the author's `apply` from the live state, instead of calling it again. The states are
   * then also compared before each such record.
   */
  readonly trustsApply?: boolean;
  /** Whether a restart would make the state before the step anew, by calling `durable`. */
  readonly isInitial?: boolean;
}

export class StepReplay {
  /** How many characters the step's records have so far. */
  length = 0;
  /** Whether one of them is for the author's `apply`, which may read any field. */
  hasOwnRecord = false;
  readonly #instance: ReplayedStep["instance"];
  readonly #state: { readonly durable?: unknown };
  readonly #partOf: (durable: unknown) => unknown;
  readonly #trustsApply: boolean;
  readonly #isInitial: boolean;
  /** The replay that had begun before this one. */
  readonly #outer: DurableState["observer"];
  #copy: unknown[] | undefined;
  /** The records that the copy lacks. */
  readonly #records: unknown[] = [];
  #isTrusting = false;
  #difference: StateDifference | undefined;

  /** Call it just before the handler or between its records, with the state that the handler gets. */
  constructor(
    { instance }: ReplayedStep,
    state: { readonly durable?: unknown },
    { partOf = (durable) => durable, trustsApply = false, isInitial = false }: StepReplayOptions =
      {},
  ) {
    this.#instance = instance;
    this.#state = state;
    this.#partOf = partOf;
    this.#trustsApply = trustsApply;
    this.#copy = reloaded(partOf(state.durable));
    this.#isInitial = isInitial;
    this.#outer = instance.durable.observer;
    instance.durable.observer = this;
  }

  get #durable(): unknown {
    return sourceOf(this.#state.durable);
  }

  beforeApply(text: string): void {
    this.#outer?.beforeApply(text);
    const record = readJson(text);
    const own = this.#instance.definition.derived?.entity ? (record as unknown[])[1] : record;
    // The deletion of an entity has only its key.
    const isOwn = own !== undefined && !isUpdateRecord(own);
    this.length += text.length;
    this.hasOwnRecord ||= isOwn;
    this.#isTrusting = isOwn && this.#trustsApply;
    if (this.#isTrusting) this.#difference ??= this.#compare().difference;
    else this.#records.push(record);
  }

  afterApply(): void {
    this.#outer?.afterApply();
    if (!this.#isTrusting) return;
    this.#records.length = 0;
    this.#copy = reloaded(this.#partOf(this.#durable));
    if (this.#copy !== undefined) {
      this.#instance.definition.derived?.updates?.markComplete(this.#copy[0]);
    }
  }

  /**
   * Call it once, after the handler has returned.
   *
   * @throws what `apply` throws.
   */
  finish(): ReplayComparison {
    this.#instance.durable.observer = undefined;
    return this.#difference === undefined ? this.#compare() : { difference: this.#difference };
  }

  #compare(): ReplayComparison {
    const replayed = this.#copy && this.#replay(this.#copy[0]);
    if (replayed === undefined) return {};
    const live = this.#partOf(this.#durable);
    const stored = this.#partOf(replayed);
    // This finds most states equal without another copy. It throws if they have a cycle.
    if (unlessThrown(() => isEqual(live, stored)) !== false) return { replayed };
    const copy = reloaded(live);
    return { replayed, difference: copy && differenceOf(copy[0], stored, ["durable"]) };
  }

  /** Returns undefined if the records delete the entity. */
  #replay(copy: unknown): unknown {
    const { definition, attrs } = this.#instance;
    let state = this.#isInitial && this.#records.length > 0 ? undefined : copy;
    for (const stored of this.#records) {
      const record = readRecord(definition, stored);
      if (definition.derived?.entity === undefined) definition.apply?.(state, record, attrs);
      else state = applyToEntity(this.#instance, state, record as EntityRecord);
      if (state !== undefined) definition.derived?.updates?.markComplete(state);
    }
    return state;
  }
}
