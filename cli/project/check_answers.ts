// `ovid check --data` for requests that wait for an answer. Each has stored the type of its answer,
// and `ctx.answer` throws for any other type.

import { count, quote } from "../../core/text/wording.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { findKey, findSession, type Slot } from "../../core/host/records/answer_table.ts";
import type { Caller, Ledger } from "../../core/host/records/ledger.ts";
import { readCaller } from "../../core/host/requests/requests.ts";
import type { StoredLedger } from "../../core/host/rows/stored_ledger.ts";
import { valuesIn } from "../../core/host/work/entities.ts";

/** Collects the waiting requests whose type of answer the code no longer declares. */
export class AnswerCheck {
  readonly #declared: readonly string[];
  readonly #ledger: Ledger | undefined;
  readonly #stored: StoredLedger | undefined;
  /**
   * For each undeclared type of answer: the slots of its requests, and the entity of the first one.
   */
  readonly #missing = new Map<string, { slots: Set<string>; key: string | null }>();

  constructor({ requests = {} }: AgentDefinition, ledger?: Ledger, stored?: StoredLedger) {
    this.#declared = Object.values(requests);
    this.#ledger = stored?.ledger ?? ledger;
    this.#stored = stored;
  }

  /** Adds each `ctx.request` that a state keeps. The key is null without `keyedBy`. */
  addState(key: string | null, state: unknown): void {
    if (this.#ledger === undefined) return;
    for (const value of valuesIn(state)) this.addCaller(key, readCaller(value));
  }

  addCaller(key: string | null, caller: Caller | undefined): void {
    if (caller?.slot === undefined || this.#declared.includes(caller.answer)) return;
    if (!this.#isWaiting(caller.slot)) return;
    const { slots } = this.#missing.getOrInsert(caller.answer, { slots: new Set(), key });
    slots.add(JSON.stringify(caller.slot));
  }

  /** Describes the waiting requests that the code cannot answer; undefined if it can answer all. */
  faultOf(agent: string): string | undefined {
    if (this.#missing.size === 0) return undefined;
    const found = Array.from(this.#missing, ([answer, { slots, key }]) => {
      const where = key === null ? "" : `, first for entity ${quote(key)}`;
      return `${quote(answer)} (${count(slots.size, "request")}${where})`;
    }).join(", ");
    return `Cannot answer the waiting requests of agent ${agent}: requests no longer has the ` +
      `answer ${found}. Keep the old name until they are answered`;
  }

  #isWaiting(slot: Slot): boolean {
    const answers = this.#ledger?.answers;
    if (answers === undefined) return false;
    const [table, name, number] = slot;
    if (table !== "keys") return findSession(answers, slot)?.answers.get(number) === null;
    const [digest, answer] = this.#stored?.findKey(name) ?? findKey(answers, name) ?? [];
    return digest === number && answer === null;
  }
}
