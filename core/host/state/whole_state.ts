// The durable state of an agent without `keyedBy`: one value in memory, which `apply` changes in place.

import type { AgentDefinition } from "../../contract/definition.ts";
import { Capture, type Slicing } from "../../data/capture.ts";
import { findKey, type KeyedAnswer } from "../records/answer_table.ts";
import {
  applyToLedger,
  type Ledger,
  ledgerField,
  ledgerOf,
  type LedgerRecord,
  newLedger,
  ownOf,
  storedOf,
  type Work,
} from "../records/ledger.ts";
import type { DurableState } from "./durable_state.ts";

/** The agent's code and attrs, which a new grid may replace. */
interface Owner {
  readonly definition: AgentDefinition;
  readonly attrs: unknown;
}

export class WholeState implements DurableState {
  /** The agent's `state.durable`. */
  readonly own: unknown;
  readonly reads: number = 0;
  ledger: Ledger | undefined;
  readonly #owner: Owner;
  #state: object = {};

  constructor(owner: Owner, stored?: unknown) {
    this.#owner = owner;
    this.own = ownOf(stored);
    this.ledger = ledgerOf(stored);
  }

  findKey(name: string): KeyedAnswer | undefined {
    return this.ledger && findKey(this.ledger.answers, name);
  }

  findWork(id: string): Work | undefined {
    return this.ledger?.work.get(id);
  }

  attachTo(state: object): void {
    this.#state = state;
    Object.defineProperty(state, "durable", {
      value: this.own,
      enumerable: true,
      configurable: true,
    });
    if (this.ledger !== undefined) Object.assign(state, { [ledgerField]: this.ledger });
  }

  begin(): void {}

  apply(record: unknown): void {
    this.#owner.definition.apply?.(this.own, record, this.#owner.attrs);
  }

  applyToLedger(record: LedgerRecord): void {
    if (this.ledger === undefined) {
      this.ledger = newLedger();
      Object.assign(this.#state, { [ledgerField]: this.ledger });
    }
    applyToLedger(this.ledger, record);
  }

  commit(): void {}

  rollBack(): "agent" {
    return "agent";
  }

  whole(): { readonly data: unknown } | undefined {
    if (this.#owner.definition.durable === undefined && this.ledger === undefined) return undefined;
    return { data: storedOf(this.own, this.ledger) };
  }

  capture(slicing?: Slicing): Capture | undefined {
    const whole = this.whole();
    return whole && new Capture(whole.data, slicing);
  }
}
