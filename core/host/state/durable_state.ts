// What a host needs of an agent's durable state and its ledger, wherever they are kept.

import type { Capture, Slicing } from "../../data/capture.ts";
import type { LedgerRecord } from "../records/ledger.ts";

/**
 * `EntityState` has rows in a store, and `WholeState` is one value. Each handler runs between `begin` and either `commit`
 * or `rollBack`.
 *
 * @internal
 */
export interface DurableState {
  /** Adds `durable` and the ledger to the agent's volatile state. */
  attachTo(state: object): void;
  begin(): void;
  /** @param initial The state that the handler has got for an entity that did not exist. */
  apply(record: unknown, text: string, initial?: unknown): void;
  applyToLedger(record: LedgerRecord, text: string): void;
  commit(): void;
  /** Returns what must start again after the handler has thrown `error`. */
  rollBack(error: unknown): "entity" | "agent";
  /** The state and the ledger as one value, to read before the next handler; undefined if the agent has neither. */
  whole(): { readonly data: unknown } | undefined;
  /** The agent's part of a snapshot, which can be written while the agent goes on. */
  capture(slicing?: Slicing): Capture | undefined;
}
