// The durable state of an agent without `keyedBy`: one value in memory, which `apply` changes in place, and a store for
// its ledger. After a throw, the ledger is rolled back, and the value is rebuilt from a savepoint, or else from the journal.

import type { AgentDefinition } from "../../contract/definition.ts";
import { Capture, type Slicing } from "../../data/capture.ts";
import { keepShared } from "../../data/sharing.ts";
import { assert } from "../../error.ts";
import type { QuickChecks } from "../../schema/quick_check.ts";
import { isStoreError } from "../../store.ts";
import { checkpointField } from "../records/image.ts";
import { ledgerField, type LedgerRecord, ownField, storedOf } from "../records/ledger.ts";
import type { KeyedData } from "../store/keyed_data.ts";
import { flushIfDue } from "../store/open.ts";
import type { AgentData } from "../store/overlay.ts";
import { WholeView } from "../store/view.ts";
import type { DurableState } from "./durable_state.ts";
import { type Savepoint, savepointOf, stateAt } from "./savepoint.ts";

/** A record weighs its length plus `record`. A savepoint lasts for a weight of `least`, plus `factor` times its own length. */
const weights = { record: 32, least: 64_000, factor: 24 };

/** See the fields of the same names in `AgentInstance`. */
interface Owner {
  readonly definition: AgentDefinition;
  readonly attrs: unknown;
  readonly data: AgentData | undefined;
  readonly ownData: KeyedData | undefined;
  readonly memoryData: KeyedData | undefined;
  beginLedger(): AgentData;
}

export class WholeState implements DurableState {
  /** The agent's `state.durable`. */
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

  attachTo(state: object): void {
    const shown = { enumerable: true, configurable: true };
    Object.defineProperty(state, "durable", { value: this.own, ...shown });
    if (this.#owner.data === undefined) return;
    const view = new WholeView(this.#owner.data);
    Object.defineProperty(state, ledgerField, { get: () => view.ledger, ...shown });
  }

  /** Takes savepoints from now on: the first after the next handler if `isDue`, and otherwise after many records. */
  keepSavepoints(isDue: boolean): void {
    this.#weightLeft = isDue ? 0 : weights.least;
  }

  get hasSavepoint(): boolean {
    return this.#savepoint !== undefined;
  }

  /** After {@linkcode rollBack}, gives what a replay of the journal would. Pauses. */
  *restore(quick: QuickChecks): Generator<void, unknown> {
    assert(this.#savepoint !== undefined, "a state is restored from its savepoint");
    const own = yield* stateAt(this.#savepoint, this.#owner.definition, quick);
    return keepShared(own);
  }

  begin(): void {
    this.#owner.data?.begin();
    this.#committed = this.#savepoint?.records.length ?? 0;
  }

  apply(record: unknown, text: string): void {
    this.#owner.definition.apply?.(this.own, record, this.#owner.attrs);
    this.#savepoint?.records.push(text);
    this.#weightLeft -= text.length + weights.record;
  }

  applyToLedger(record: LedgerRecord, text: string): void {
    if (this.#savepoint === undefined) this.#weightLeft -= text.length + weights.record;
    (this.#owner.data ?? this.#owner.beginLedger()).applyToLedger(record, text);
  }

  commit(): void {
    const { attrs, definition, data, memoryData } = this.#owner;
    data?.end();
    if (memoryData !== undefined) flushIfDue(memoryData);
    if (
      this.#weightLeft > 0 && (this.#savepoint === undefined || this.#savepoint.attrs === attrs)
    ) return;
    // A default that no record has set must stay implied, so that the next update still records it.
    this.#savepoint = savepointOf(definition["~updates"]?.stored(this.own) ?? this.own, attrs);
    this.#weightLeft = weights.least + weights.factor * (this.#savepoint?.text.length ?? Infinity);
  }

  rollBack(error: unknown): "agent" {
    this.#savepoint?.records.splice(this.#committed);
    this.#owner.data?.rollBack();
    if (isStoreError(error)) this.#owner.data?.damaged(error);
    return "agent";
  }

  whole(): { readonly data: unknown } | undefined {
    const { definition, data } = this.#owner;
    const ledger = data && new WholeView(data).ledger;
    if (definition.durable === undefined && ledger === undefined) return undefined;
    return { data: storedOf(this.own, ledger) };
  }

  /** A snapshot has the value, and only names a store on a disk. */
  capture(slicing?: Slicing): Capture | undefined {
    const data = this.#owner.ownData;
    if (data === undefined || data.isBlank) {
      const whole = this.whole();
      return whole && new Capture(whole.data, slicing);
    }
    data.snapshot.markNamed();
    const checkpoint = { name: data.store.name, isLedger: true, position: data.position };
    return new Capture(
      keepShared({ [checkpointField]: checkpoint, [ownField]: this.own }),
      slicing,
    );
  }
}
