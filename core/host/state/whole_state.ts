// The durable state of an agent without `keyedBy`: one value in memory, which `apply` changes in place. After a throw,
// its ledger is rolled back, and the value is rebuilt from a savepoint. Without one, both are rebuilt from the journal.

import type { AgentDefinition } from "../../contract/definition.ts";
import { Capture, type Slicing } from "../../data/capture.ts";
import { keepShared } from "../../data/sharing.ts";
import { assert } from "../../error.ts";
import type { QuickChecks } from "../../schemas/quick_check.ts";
import { findKey, findSession, type KeyedAnswer } from "../records/answer_table.ts";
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
import { type Savepoint, savepointOf, stateAt } from "./savepoint.ts";

/** A record weighs its length plus `record`. A savepoint lasts for a weight of `least`, plus `factor` times its own length. */
const weights = { record: 32, least: 64_000, factor: 8 };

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
  #savepoint: Savepoint | undefined;
  /** The weight of records until the next savepoint; Infinity if none is ever taken. */
  #weightLeft = Infinity;
  /** How many records the savepoint had when the running handler began. */
  #committed = 0;
  /** What takes back each ledger record of the running handler; undefined for a record that cannot be taken back. */
  readonly #undoes: ((() => void) | undefined)[] = [];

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
    return keepShared(storedOf(own, this.ledger));
  }

  begin(): void {
    this.#committed = this.#savepoint?.records.length ?? 0;
  }

  apply(record: unknown, text: string): void {
    this.#owner.definition.apply?.(this.own, record, this.#owner.attrs);
    this.#savepoint?.records.push(text);
    this.#weightLeft -= text.length + weights.record;
  }

  applyToLedger(record: LedgerRecord, text: string): void {
    if (this.#savepoint === undefined) this.#weightLeft -= text.length + weights.record;
    else if (this.ledger === undefined) this.#undoes.push(() => this.ledger = undefined);
    else this.#undoes.push(undoOf(this.ledger, record));
    if (this.ledger === undefined) {
      this.ledger = newLedger();
      Object.assign(this.#state, { [ledgerField]: this.ledger });
    }
    applyToLedger(this.ledger, record);
  }

  commit(): void {
    while (this.#undoes.length > 0) this.#undoes.pop();
    const { attrs, definition } = this.#owner;
    if (
      this.#weightLeft > 0 && (this.#savepoint === undefined || this.#savepoint.attrs === attrs)
    ) return;
    // A default that no record has set must stay implied, so that the next update still records it.
    this.#savepoint = savepointOf(definition["~updates"]?.stored(this.own) ?? this.own, attrs);
    this.#weightLeft = weights.least + weights.factor * (this.#savepoint?.text.length ?? Infinity);
  }

  rollBack(): "agent" {
    if (this.#undoes.includes(undefined)) this.#savepoint = undefined;
    this.#savepoint?.records.splice(this.#committed);
    while (this.#undoes.length > 0) this.#undoes.pop()?.();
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

/** What takes back a record that is about to be applied. The other kinds are appended once a handler has returned. */
function undoOf(ledger: Ledger, record: LedgerRecord): (() => void) | undefined {
  switch (record[0]) {
    case "begun":
    case "delayed":
    case "amended":
    case "ended": {
      const [id, work, { last }] = [record[1], ledger.work.get(record[1]), ledger];
      return () => {
        ledger.last = last;
        if (work === undefined) ledger.work.delete(id);
        else ledger.work.set(id, work);
      };
    }
    case "answered": {
      const [, table, name, number] = record;
      return () => {
        const keyed = table === "keys" ? findKey(ledger.answers, name) : undefined;
        if (keyed !== undefined) keyed[1] = null;
        else findSession(ledger.answers, [table, name, number])?.answers.set(number, null);
      };
    }
  }
}
