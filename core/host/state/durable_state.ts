// The durable state of an agent and its ledger, as handlers change them. Each handler runs between `begin` and either
// `commit` or `rollBack`. Entities and ledgers are in a store, which can take a handler's changes back.
//
// The state of an agent without `keyedBy` is one value, which `apply` changes in place. After a throw it is rebuilt from a
// savepoint, or else from the journal. With a savepoint, a throw costs about the state, however long the journal is.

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
import { applyStored } from "../records/replay.ts";

/** A record weighs its length plus `record`. A savepoint lasts for a weight of `least`, plus `factor` times its own length. */
const weights = { record: 32, least: 64_000, factor: 24 };

/** See the fields of the same names in `AgentInstance`. */
interface Owner extends DataOwner {
  readonly ownData: KeyedData | undefined;
  readonly hasEntities: boolean;
  beginLedger(): AgentData;
}

/** How many characters a state may have for a savepoint. It is encoded without a pause. */
export const savepointLengthMax = 1_000_000;

/** A recent copy of a whole state, with the records since. It is only in memory, and does not include the ledger. */
interface Savepoint {
  readonly text: string;
  /** The attrs with which all of `records` were applied. */
  readonly attrs: unknown;
  readonly records: string[];
}

/** @internal */
export class DurableState {
  /** The `state.durable` of an agent without `keyedBy`. An importer has this beside its entities. */
  readonly own: unknown;
  readonly #owner: Owner;
  #savepoint: Savepoint | undefined;
  /** The weight of records until the next savepoint; Infinity if none is ever taken. */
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
    const durable = definition["~entity"] ? { get: () => view?.entities } : { value: this.own };
    Object.defineProperty(state, "durable", { ...durable, ...shown });
    if (view) Object.defineProperty(state, ledgerField, { get: () => view.ledger, ...shown });
  }

  /** Takes savepoints from now on: the first after the next handler if `isDue`, and otherwise after many records. */
  keepSavepoints(isDue: boolean): void {
    this.#weightLeft = isDue ? 0 : weights.least;
  }

  get hasSavepoint(): boolean {
    return this.#savepoint !== undefined;
  }

  /** After {@linkcode rollBack}, gives what a replay of the journal would. Pauses. */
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
    this.#committed = this.#savepoint?.records.length ?? 0;
  }

  /** @param initial The state that the handler has got for an entity that did not exist. */
  apply(record: unknown, text: string, initial?: unknown): void {
    const { hasEntities, data, definition, attrs } = this.#owner;
    if (hasEntities) return data?.apply(record as EntityRecord, text, initial);
    definition.apply?.(this.own, record, attrs);
    this.#savepoint?.records.push(text);
    this.#weightLeft -= text.length + weights.record;
  }

  applyToLedger(record: LedgerRecord, text: string): void {
    if (this.#savepoint === undefined) this.#weightLeft -= text.length + weights.record;
    (this.#owner.data ?? this.#owner.beginLedger()).applyToLedger(record, text);
  }

  commit(): void {
    const { attrs, definition, data, ownData, placement } = this.#owner;
    data?.end();
    // No driver flushes a store in memory.
    if (data && !ownData && placement !== "overlay") flushIfDue(baseOf(data));
    if (
      this.#weightLeft > 0 && (this.#savepoint === undefined || this.#savepoint.attrs === attrs)
    ) return;
    // A default that no record has set must stay implied, so that the next update still records it.
    this.#savepoint = savepointOf(definition["~updates"]?.stored(this.own) ?? this.own, attrs);
    this.#weightLeft = weights.least + weights.factor * (this.#savepoint?.text.length ?? Infinity);
  }

  rollBack(error: unknown): void {
    this.#savepoint?.records.splice(this.#committed);
    this.#owner.data?.rollBack();
    if (isStoreError(error)) this.#owner.data?.damaged(error);
  }

  /** The state and the ledger as one value, to read before the next handler; undefined if the agent has neither. */
  whole(): { readonly data: unknown } | undefined {
    const { definition, data, hasEntities } = this.#owner;
    if (data && hasEntities) return { data: wholeOf(data) };
    const ledger = data && new WholeView(data).ledger;
    if (definition.durable === undefined && ledger === undefined) return undefined;
    return { data: storedOf(this.own, ledger) };
  }

  /**
   * The agent's part of a snapshot, which can be written while the agent goes on. It only names a store on a disk, and
   * counts once that store has all changes so far.
   */
  capture(slicing?: Slicing): Capture | undefined {
    const { ownData: data, hasEntities, replicaStore } = this.#owner;
    const ofReplica = replicaStore?.capture();
    if (ofReplica) return new Capture(checkpointOfReplica(ofReplica, this.own), slicing);
    if (data === undefined || data.isBlank) {
      const whole = this.whole();
      // A capture cannot guard the entities in a cache. If they cannot be copied, it tells its reader why.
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

/** Undefined if the state is too large, or is not plain data. */
function savepointOf(own: unknown, attrs: unknown): Savepoint | undefined {
  try {
    const slices = sliceData(keepShared({ own }));
    const text = nextSlice(slices, savepointLengthMax);
    return isComplete(slices) && text.length <= savepointLengthMax
      ? { text, attrs, records: [] }
      : undefined;
  } catch {
    // The next snapshot reports such a state.
    return undefined;
  }
}
