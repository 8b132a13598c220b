// The durable state of an agent and its ledger, as handlers change them. Each handler is a
// transaction: it runs between `begin` and either `commit` or `rollBack`. Entities and ledgers are
// in a store, which can roll back a handler's changes.
//
// The state of an agent without `keyedBy` is one value, which `apply` changes in place. After a
// throw it is rebuilt from a savepoint, or else from the journal. With a savepoint, the cost of a
// rebuild depends on the size of the state, and not on the length of the journal.

import { Capture, type Slicing } from "../../data/capture.ts";
import { keepShared } from "../../data/sharing.ts";
import { assert, unlessThrown } from "../../error.ts";
import { isStoreError } from "../../store.ts";
import { checkpointField, checkpointOfData, checkpointOfReplica } from "../records/image.ts";
import { ledgerField, type LedgerRecord, ownField, storedOf } from "../records/ledger.ts";
import type { KeyedData } from "../store/keyed_data.ts";
import { flushIfDue } from "../store/open.ts";
import { type AgentData, baseOf } from "../store/overlay.ts";
import { wholeOf, WholeView } from "../store/view.ts";
import type { EntityRecord } from "../../definitions/entities.ts";
import { copyData } from "../../data/data.ts";
import type { DataOwner } from "./placement.ts";
import { readPieces } from "../../data/reader.ts";
import { fieldsOf } from "../../data/record.ts";
import { isComplete, nextSlice, sliceData } from "../../data/slices.ts";
import { completeWhole } from "../../schema/updates/updates.ts";
import { applyToEntity } from "../records/entity_row.ts";
import { applyStored } from "../records/replay.ts";

/**
 * Decides when to take a new savepoint. Each record weighs its length plus `record`. A savepoint is
 * replaced when the records since weigh `least` plus `factor` times the savepoint's length.
 */
const weights = { record: 32, least: 64_000, factor: 24 };

/** See the fields of the same names in `AgentInstance`. */
interface Owner extends DataOwner {
  readonly ownData: KeyedData | undefined;
  readonly hasEntities: boolean;
  readonly state: object;
  beginLedger(): AgentData;
}

/** The longest state, in characters, that gets a savepoint. Encoding one blocks the thread. */
export const savepointLengthMax = 1_000_000;

/**
 * A recent copy of a whole state, with the records since. It is only in memory, and does not
 * include the ledger.
 */
interface Savepoint {
  readonly text: string;
  /** The attrs with which all of `records` were applied. */
  readonly attrs: unknown;
  readonly records: string[];
}

/**
 * Applies an agent's records, with one transaction for each handler.
 *
 * @internal
 */
export class DurableState {
  /**
   * The `state.durable` of an agent without `keyedBy`. An importer, which receives data from
   * another box, has both this state and entities.
   */
  own: unknown;
  /** Is told of each record of the running handler while its step is checked: see ../replay_check/. */
  observer: { beforeApply(text: string): void; afterApply(): void } | undefined;
  readonly #owner: Owner;
  #savepoint: Savepoint | undefined;
  /** The weight of records (see `weights`) left until the next savepoint; Infinity for never. */
  #weightLeft = Infinity;
  /** How many records the savepoint had when the running handler began. */
  #committed = 0;

  constructor(owner: Owner, own?: unknown) {
    this.#owner = owner;
    this.own = own;
  }

  /** Adds `durable` and the ledger to the agent's volatile state. */
  attachTo(state: object): void {
    const { data, definition } = this.#owner;
    const view = data && new WholeView(data);
    const shown = { enumerable: true, configurable: true };
    const durable = definition.derived?.entity
      ? { get: () => view?.entities }
      : { value: this.own };
    Object.defineProperty(state, "durable", { ...durable, ...shown });
    if (view) Object.defineProperty(state, ledgerField, { get: () => view.ledger, ...shown });
  }

  /**
   * Takes savepoints from now on: the first after the next handler if `isDue`, and otherwise after
   * many records.
   */
  keepSavepoints(isDue: boolean): void {
    this.#weightLeft = isDue ? 0 : weights.least;
  }

  get hasSavepoint(): boolean {
    return this.#savepoint !== undefined;
  }

  /**
   * Rebuilds the state from the savepoint after {@linkcode rollBack}, with the same result as a
   * replay of the journal. Yields now and then.
   */
  *restore(): Generator<void, unknown> {
    assert(this.#savepoint !== undefined, "a state is restored from its savepoint");
    const { text, attrs, records } = this.#savepoint;
    const { definition } = this.#owner;
    const { own } = fieldsOf(yield* readPieces([text]));
    for (const [index, record] of records.entries()) {
      if (index % 16 === 0) yield;
      applyStored(definition, own, record, attrs);
    }
    completeWhole(definition, own);
    return keepShared(own);
  }

  begin(): void {
    this.#owner.data?.begin();
    this.observer = undefined;
    this.#committed = this.#savepoint?.records.length ?? 0;
  }

  /**
   * Applies a record to its entity, or to the state of an agent without `keyedBy`.
   *
   * @param initial The state that the handler was given, in case its entity did not exist yet.
   */
  apply(record: unknown, text: string, initial?: unknown): void {
    const { hasEntities, data, definition, attrs } = this.#owner;
    this.observer?.beforeApply(text);
    if (hasEntities) data?.apply(record as EntityRecord, text, initial);
    else {
      definition.apply?.(this.own, record, attrs);
      this.#savepoint?.records.push(text);
      this.#weightLeft -= text.length + weights.record;
    }
    this.observer?.afterApply();
  }

  /** Applies a record to a state that stands in for a deleted entity, and is never stored. */
  applyToTemporary(record: EntityRecord, text: string, state: unknown): void {
    this.observer?.beforeApply(text);
    applyToEntity(this.#owner, state, record);
    this.observer?.afterApply();
  }

  applyToLedger(record: LedgerRecord, text: string): void {
    if (this.#savepoint === undefined) this.#weightLeft -= text.length + weights.record;
    (this.#owner.data ?? this.#owner.beginLedger()).applyToLedger(record, text);
  }

  commit(): void {
    const { attrs, definition, data, ownData, placement } = this.#owner;
    data?.end();
    // Updates change a state in place, so one that the handler has frozen is replaced by a copy.
    const updates = definition.derived?.updates;
    if (updates && this.own !== undefined && Object.isFrozen(this.own)) {
      const { own } = copyData(keepShared({ own: updates.stored(this.own) }));
      this.own = keepShared(updates.finish(own));
      this.attachTo(this.#owner.state);
    }
    // An in-memory store is flushed here, since the box flushes only stores on disk.
    if (data && !ownData && placement !== "overlay") flushIfDue(baseOf(data));
    if (
      this.#weightLeft > 0 && (this.#savepoint === undefined || this.#savepoint.attrs === attrs)
    ) return;
    // The savepoint omits the schema's defaults that no record has set yet, so that the next update
    // after a restore still records them.
    this.#savepoint = savepointOf(definition.derived?.updates?.stored(this.own) ?? this.own, attrs);
    this.#weightLeft = weights.least + weights.factor * (this.#savepoint?.text.length ?? Infinity);
  }

  rollBack(error: unknown): void {
    this.#savepoint?.records.splice(this.#committed);
    this.#owner.data?.rollBack();
    if (isStoreError(error)) this.#owner.data?.damaged(error);
  }

  /**
   * The state and the ledger as one value; undefined if the agent has neither. The value is not a
   * copy, and must be read before the next handler runs.
   */
  whole(): { readonly data: unknown } | undefined {
    const { definition, data, hasEntities } = this.#owner;
    if (data && hasEntities) return { data: wholeOf(data) };
    const ledger = data && new WholeView(data).ledger;
    if (definition.durable === undefined && ledger === undefined) return undefined;
    return { data: storedOf(this.own, ledger) };
  }

  /**
   * Captures the agent's part of a snapshot, which can be written while the agent keeps running. A
   * store on disk is referred to by name and not copied, so the snapshot is valid only once that
   * store has flushed all changes so far.
   */
  capture(slicing?: Slicing): Capture | undefined {
    const { ownData: data, hasEntities, replicaStore } = this.#owner;
    const ofReplica = replicaStore?.capture();
    if (ofReplica) return new Capture(checkpointOfReplica(ofReplica, this.own), slicing);
    if (data === undefined || data.isBlank) {
      const whole = this.whole();
      // A capture cannot protect cached entities from later changes, so they are copied. If that
      // fails, the capture gets the originals, and reports the error when it is read.
      const copy = hasEntities ? unlessThrown(() => copyData(whole?.data)) : undefined;
      return whole && new Capture(copy ?? whole.data, slicing);
    }
    data.snapshot.markNamed();
    if (hasEntities) return new Capture(checkpointOfData(data));
    const checkpoint = { name: data.store.name, isLedger: true, position: data.position };
    const stored = keepShared({ [checkpointField]: checkpoint, [ownField]: this.own });
    return new Capture(stored, slicing);
  }
}

/** Encodes a state as a savepoint; undefined if it is too large, or is not plain data. */
function savepointOf(own: unknown, attrs: unknown): Savepoint | undefined {
  try {
    const slices = sliceData(keepShared({ own }));
    const text = nextSlice(slices, savepointLengthMax);
    return isComplete(slices) && text.length <= savepointLengthMax
      ? { text, attrs, records: [] }
      : undefined;
  } catch {
    // The state cannot be encoded. The next snapshot reports that error.
    return undefined;
  }
}
