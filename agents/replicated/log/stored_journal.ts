// The journal of an agent with `keyedBy`. It starts as the in-memory journal of journal.ts.
// After the operation `store`, its state only counts the records, and
// each replica applies them to its own store.
//
// A replica executes its log twice: on the live state, and on its checkpoint's state. Both pass
// their records to the same store, which deduplicates them by position.

import type { Data, Json } from "../../../core/data/data.ts";
import { assert } from "../../../core/error.ts";
import { formatAttrsRecord } from "../../../core/host/records/recorded_attrs.ts";
import {
  arrivedRecord,
  formatRowRecord,
  isArriving,
} from "../../../core/host/records/row_records.ts";
import type { InitialContents, ReplicaStore } from "../../../core/host/store/replica_store.ts";
import type { Infer } from "../../../core/schema/schema.ts";
import type { AnyMachine } from "../../machine/machine.ts";
import { unbundle } from "./bundle.ts";
import { attrsHolder, layoutOf, type ReplicatedJournal } from "./journal.ts";
import type { journalOperation } from "../protocol.ts";
import { type ExecutorRules, executorRules } from "../rules.ts";

type Operation = Infer<typeof journalOperation>;

type Stored = NonNullable<ReplicatedJournal["stored"]>;

/** The context for applying one operation to the live state or to the checkpoint's state. */
interface Execution {
  readonly state: ReplicatedJournal;
  /** This replica's store. Undefined in a host without stores, where records are only counted. */
  readonly store: ReplicaStore | undefined;
  /** Applies an operation with the in-memory journal of journal.ts. */
  readonly inMemory: (operation: Operation) => Json;
}

const journalIn = (state: Data) => state as unknown as ReplicatedJournal;

/**
 * Wraps an in-memory journal so that it can keep the entities in a store.
 *
 * @param machine The result of `journalOf`, for the same agent and the same rules.
 */
export function storedJournalOf(
  machine: AnyMachine,
  rules: ExecutorRules = executorRules,
  store?: ReplicaStore,
): AnyMachine {
  const { isLatest, mayWrite } = rules;
  const bound = new WeakMap<ReplicaStore, AnyMachine>();
  assert(machine.journal !== undefined, "only a journal has a store");
  return {
    ...machine,
    apply(data, json) {
      const state = journalIn(data);
      const operation = json as Operation;
      const inMemory = (operation: Operation) => machine.apply(data, operation as Json);
      const execution = { state, store, inMemory };
      const isWrite = operation.kind === "store" || operation.kind === "append" ||
        operation.kind === "rows";
      if (layoutOf(state).stored === undefined && operation.kind !== "store") {
        return inMemory(operation);
      }
      if (!isWrite) return applyOther(execution, operation);
      const result = inMemory({ kind: "confirm" });
      if (!isLatest(operation.term, state.term) || !mayWrite(state.closed ?? false)) return result;
      if (operation.kind === "store") beginVersion(execution, operation);
      else if (operation.kind === "rows") takeRows(execution, operation.records);
      else {
        state.version = state.agreed ?? 1;
        commit(execution, unbundle(storedIn(state), operation.records), operation.term);
      }
      return result;
    },
    journal: {
      ...machine.journal,
      on: (store) => bound.getOrInsertComputed(store, () => storedJournalOf(machine, rules, store)),
    },
  };
}

function storedIn(state: ReplicatedJournal): Stored {
  const { stored } = layoutOf(state);
  assert(stored !== undefined, "the journal has had its entry store");
  return stored;
}

function commit({ state, store }: Execution, records: readonly string[], term?: number): void {
  const stored = storedIn(state);
  store?.apply(stored.position, records, term);
  stored.position += records.length;
}

function begin(
  { state, store }: Execution,
  content: Pick<InitialContents, "whole" | "isArriving">,
): void {
  const beginning = {
    version: state.agreed ?? 1,
    attrs: formatAttrsRecord(state.attrs),
    ...content,
  };
  const stored = storedIn(state);
  stored.isArriving = content.isArriving ?? false;
  store?.begin(stored.position, beginning);
  stored.position++;
}

/** Moves the data to the stores if they are still in memory, and raises the group's version. */
function beginVersion(
  execution: Execution,
  { version = 1, hasUpgrade }: Extract<Operation, { kind: "store" }>,
): void {
  const { state } = execution;
  if (layoutOf(state).stored === undefined) {
    state.attrs = attrsHolder(state).attrs;
    delete layoutOf(state).newFormat;
    delete state.numbered?.ledger;
    layoutOf(state).stored = { position: 0, rest: "", isArriving: false };
    moveToStore(execution);
  }
  if (version <= (state.agreed ?? 1)) return;
  state.agreed = version;
  if (state.version > 0) state.version = version;
  commit(execution, [
    hasUpgrade ? formatRowRecord("version", version, true) : formatRowRecord("version", version),
  ]);
}

function moveToStore(execution: Execution): void {
  const { state } = execution;
  const { durable: stored, version, backlog } = state;
  const hasData = version > 0 || backlog !== undefined;
  begin(execution, hasData ? { whole: { stored, version, later: backlog?.records ?? [] } } : {});
  if (hasData) state.version = state.agreed ?? 1;
  // Deleting `durable` also makes a reader of format 3 refuse the checkpoint, which it would misread.
  for (const field of ["durable", "backlog", "next", "old"]) Reflect.deleteProperty(state, field);
}

/** Imports bundles of rows during a handover, unless the journal already has data. */
function takeRows(execution: Execution, pieces: readonly string[]): void {
  const { state } = execution;
  const stored = storedIn(state);
  for (const piece of pieces) {
    if (state.version > 0) return;
    const records = unbundle(stored, [piece]);
    const isFirst = isArriving(records[0]);
    if (isFirst) begin(execution, { isArriving: true });
    commit(execution, isFirst ? records.slice(1) : records);
    if (records.at(-1) !== arrivedRecord) continue;
    commit(execution, [formatAttrsRecord(state.attrs)]);
    Object.assign(state, { version: state.agreed ?? 1, adopted: true });
    stored.isArriving = false;
    delete state.arrival;
  }
}

function applyOther(execution: Execution, operation: Operation): Json {
  const { state, inMemory } = execution;
  const { term, version, agreed = 1, adopted = false, closed, arrival } = state;
  if (operation.kind === "copy") {
    const stored = storedIn(state).isArriving ? "arriving" : version > 0 ? "filled" : "blank";
    return {
      term,
      agreed,
      adopted,
      stored,
      ...state.numbered && { format: state.numbered.format },
      ...closed && { closed },
      ...arrival && { awaits: true },
    };
  }
  // `read` returns no entities: any client may send it, and they would not all fit in one step.
  if (operation.kind === "read") return { term };
  const result = inMemory(operation);
  if (operation.kind === "take") {
    storedIn(state).rest = "";
    commit(execution, [formatAttrsRecord(state.attrs)]);
  }
  // If `durable` is back, a source without a store has just handed over its whole state, which
  // belongs in the store.
  if (Object.hasOwn(state, "durable")) moveToStore(execution);
  return result;
}
