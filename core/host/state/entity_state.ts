// The durable state of an agent with `keyedBy`: rows in a store, alone or under an overlay.

import { Capture, type Slicing } from "../../data/capture.ts";
import type { EntityRecord } from "../../definitions/entities.ts";
import { isStoreError } from "../../store.ts";
import { checkpointOfData } from "../records/image.ts";
import { ledgerField, type LedgerRecord } from "../records/ledger.ts";
import { flushIfDue } from "../store/open.ts";
import { type AgentData, baseOf } from "../store/overlay.ts";
import { wholeOf, WholeView } from "../store/view.ts";
import type { DurableState } from "./durable_state.ts";
import { captureWhole } from "./memory_data.ts";

export class EntityState implements DurableState {
  readonly #data: AgentData;
  /** Whether no disk has the store: see memory_data.ts. */
  readonly #isInMemory: boolean;

  constructor(data: AgentData, isInMemory: boolean) {
    this.#data = data;
    this.#isInMemory = isInMemory;
  }

  attachTo(state: object): void {
    const view = new WholeView(this.#data);
    const shown = { enumerable: true, configurable: true };
    Object.defineProperty(state, "durable", { get: () => view.entities, ...shown });
    Object.defineProperty(state, ledgerField, { get: () => view.ledger, ...shown });
  }

  begin(): void {
    this.#data.begin();
  }

  apply(record: unknown, text: string, initial?: unknown): void {
    this.#data.apply(record as EntityRecord, text, initial);
  }

  applyToLedger(record: LedgerRecord, text: string): void {
    this.#data.applyToLedger(record, text);
  }

  commit(): void {
    this.#data.end();
    if (this.#isInMemory) flushIfDue(baseOf(this.#data));
  }

  rollBack(error: unknown): "entity" {
    this.#data.rollBack();
    if (isStoreError(error)) this.#data.damaged(error);
    return "entity";
  }

  whole(): { readonly data: unknown } {
    return { data: wholeOf(this.#data) };
  }

  /** A snapshot only names a store on a disk. It counts once that store has all changes so far. */
  capture(slicing?: Slicing): Capture {
    const base = baseOf(this.#data);
    if (this.#isInMemory || base !== this.#data || base.isBlank) {
      return captureWhole(this.#data, slicing);
    }
    base.snapshot.markNamed();
    return new Capture(checkpointOfData(base));
  }
}
