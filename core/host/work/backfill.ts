// Stores the defaults that entities show, so that a later deploy with another default leaves them alone. An entity
// from before a field was added gets an empty update, which records all of its defaults. That is an ordinary record, so
// replicas, backups and moves need no special case.

import { indexFieldsOf } from "../../contract/index_fields.ts";
import { checkSearch } from "../../contract/search_text.ts";
import { fieldsOf } from "../../data/record.ts";
import { unlessThrown } from "../../error.ts";
import { UpdateError } from "../../schema/updates/update_error.ts";
import { keyAfter, textOfRowKey } from "../../store.ts";
import { dataOf, type Step } from "../step.ts";
import { type AgentData, baseOf } from "../store/overlay.ts";
import { type PacedSweep, type SweepBatch, sweepPauseMs, sweptAtOnce } from "../sweep_pace.ts";

/** `backfillTimer` continues the search. `defaultsTimer` stores the defaults of one entity, so that a throw affects no other. */
export const backfillTimer = "ovid.backfill";
export const defaultsTimer = "ovid.defaults";

/** The search for the entities of one store that lack a default. */
export class Backfill {
  readonly #data: AgentData;
  /** The entities that only the journal has so far. The store's `hasAllDefaults` does not cover them. */
  readonly #unwritten: string[];
  /** The row key at which the search of the store goes on; undefined once it has reached the end. */
  #from: string | undefined = "";
  /** The agent's position after the updates of the search. They count once they are committed. */
  #endsAt: number | undefined;
  #isSet = false;
  readonly #paced: PacedSweep = { isUrgent: false, rowsPerMs: 0 };

  constructor(data: AgentData) {
    this.#data = data;
    this.#unwritten = baseOf(data).entities.hasDefaults ? data.entities.unwrittenKeys : [];
  }

  get hasMore(): boolean {
    const { entities, isArriving, damage } = baseOf(this.#data);
    if (isArriving || damage !== undefined) return false;
    return this.#unwritten.length > 0 || !entities.hasAllDefaults;
  }

  /** Whether {@linkcode advance} should be called, since no timer will. */
  get isDue(): boolean {
    return !this.#isSet && this.hasMore;
  }

  /** Searches one batch, unless the store is behind, or an upgrade is still rewriting it. */
  advance(step: Step): void {
    const { sweep, load } = baseOf(this.#data);
    const pace = step.budget?.sweeps;
    let waitMs = sweepPauseMs(false);
    if (load < 1 && !sweep?.isUpgrading && this.hasMore) {
      if (pace === undefined || !this.#isSet) this.#search(step, sweptAtOnce);
      else waitMs = pace.run(step.now, this.#paced, (batch) => this.#search(step, batch));
    }
    this.#isSet = this.hasMore;
    if (this.#isSet) step.armTimer(backfillTimer, waitMs);
  }

  #search(step: Step, { rows, length }: SweepBatch): void {
    const base = baseOf(this.#data);
    const end = base.entities.readLength + length;
    const visit = (key: string): boolean => {
      if (lacksDefault(step, key)) step.armTimer(defaultsTimer, 0, key);
      return base.entities.readLength < end;
    };
    if (this.#unwritten.length > 0) {
      for (
        let count = 0, key;
        count < rows && (key = this.#unwritten.pop()) !== undefined;
        count++
      ) {
        if (!visit(key)) return;
      }
    } else if (this.#from !== undefined) {
      const keys = base.reading(() => base.entities.keys(this.#from ?? "", rows));
      for (const rowKey of keys ?? []) {
        this.#from = keyAfter(rowKey);
        if (!visit(textOfRowKey(rowKey))) return;
      }
      if (keys !== undefined && keys.length < rows) this.#from = undefined;
    } else if (base.position >= (this.#endsAt ??= this.#data.position)) {
      base.entities.hasAllDefaults = true;
      base.touch(true);
      this.#from = "";
      this.#endsAt = undefined;
    }
  }
}

/**
 * Whether an entity shows a default that it has not stored. False if it cannot be loaded or
 * indexed: it then takes no update, and is reported when it is used.
 */
function lacksDefault(step: Step, key: string): boolean {
  const { definition, definition: { derived: { updates } = {} } } = step.instance;
  return unlessThrown(() => {
    const state = updates?.complete(dataOf(step).entities.peek(key));
    if (!updates?.lacksDefault(state) || updates.findMisfit(state) !== undefined) return false;
    if (definition.index !== undefined) indexFieldsOf(definition, state, key);
    checkSearch(definition, state, key);
    return true;
  }) ?? false;
}

/** Sets `defaultsTimer` for the state of an agent without `keyedBy`, if that lacks a default. */
export function backfillState(step: Step): void {
  const { definition: { keyedBy, derived, system }, state } = step.instance;
  if (keyedBy !== undefined || system !== undefined) return;
  if (derived?.updates?.lacksDefault(fieldsOf(state).durable)) step.armTimer(defaultsTimer, 0);
}

/** The handler of `defaultsTimer`. */
export function storeDefaults(step: Step, key: string): void {
  const isKeyed = step.instance.definition.keyedBy !== undefined;
  if (isKeyed && !lacksDefault(step, key)) return;
  if (isKeyed) step.enterEntity(key);
  try {
    step.correct({});
  } catch (error) {
    // The fields are too long for one record, or a rule of the schema refuses the state as it is.
    if (!(error instanceof RangeError || error instanceof UpdateError)) throw error;
  }
  if (isKeyed) step.leaveEntity(undefined);
}
