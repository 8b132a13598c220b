// The journal of a replicated agent: the state machine that the agent's group replicates. It
// applies each committed record with the agent's own `apply` and keeps only the result, so it is no
// larger than the agent's state. From format 5 on, the ledger (stored answers and pending work) is
// in each replica's store, and the journal only counts the ledger's records.
//
// During a rolling upgrade, a replica's code may differ from the version that the group has agreed
// on:
//
// - A replica with newer code upgrades its own copy of the state at once, and applies older records
//   to it, as a single box does.
// - A replica with older code keeps newer records in a backlog, until its box starts with the new
//   code.
//
// The log entries that raise the group's version carry the whole upgraded state. That state
// replaces every replica's copy, because the copies may have diverged:
//
// 1. The new version counts the records that it applies, from 0.
// 2. Replica A gets the new code before record 10, and B before record 20.
// 3. After record 30, A has counted 21 and B 11.

import { groupFormatFor } from "../../../core/contract/stored_format.ts";
import { type Data, decodeData, encodeData, type Json } from "../../../core/data/data.ts";
import { copiesOf, type DataReader, newDataReader, readOn } from "../../../core/data/reader.ts";
import { keepShared } from "../../../core/data/sharing.ts";
import type { AgentDefinition } from "../../../core/definitions/define.ts";
import { assert } from "../../../core/error.ts";
import {
  type Arrival,
  hasArrived,
  storedAfter,
  takePiece,
} from "../../../core/host/transfer/arrival.ts";
import { readEarlierAttrs } from "../../../core/host/records/recorded_attrs.ts";
import { applyStored } from "../../../core/host/records/replay.ts";
import { backlogError, backlogLengthMax } from "../../../core/host/store/keyed_data.ts";
import { upgraded } from "../../../core/host/records/stored_state.ts";
import { type Infer, validate } from "../../../core/schema/schema.ts";
import { type AnyMachine, defineMachine } from "../../machine/machine.ts";
import { unbundle } from "./bundle.ts";
import { isLedgerRecord, ledgerOf, ownOf, storedOf } from "../../../core/host/records/ledger.ts";
import type { ReplicaStore } from "../../../core/host/store/replica_store.ts";
import { journalOperation, journalResult } from "../protocol.ts";
import { type ExecutorRules, executorRules } from "../rules.ts";
import { recordedWhole } from "../../../core/schema/updates/updates.ts";

export interface ReplicatedJournal {
  /**
   * The current term, which each takeover by an executor increments. Only records of this term are
   * accepted.
   */
  term: number;
  /** The agent's attrs (its settings) in the current term. Records are applied with them. */
  attrs: Json;
  /**
   * Set from format 4 on. `attrs` moves in here so that a reader of format 3, which needs it at the
   * top level, refuses the checkpoint. `rest` buffers an incomplete bundle.
   */
  newFormat?: { attrs: Json; rest: string };
  /** The version of the durable state; 0 before the first record. */
  version: number;
  durable: Data;
  /** The encoded state from the agent's former single box, as far as it has been imported. */
  old?: string;
  /** The data that a handover has brought so far. Set only until the handover is complete. */
  arrival?: Arrival;
  /** Whether the durable state was imported, from a single box or by a handover. */
  adopted?: boolean;
  /**
   * Whether a handover has closed the journal to writes. Executors may still take over, but only to
   * send the state to the handover's targets.
   */
  closed?: boolean;
  /** The version of the agent's code that the group has agreed on. Never falls; omitted for 1. */
  agreed?: number;
  backlog?: Backlog;
  /**
   * Replaces `durable` once the entities are in stores (stored_journal.ts). `position` counts the
   * records given to the stores, and `rest` buffers an incomplete bundle.
   */
  stored?: { position: number; rest: string; isArriving: boolean };
  /**
   * Set from format 5 on. `newFormat` and `stored` move in here so that a reader of format 4, which then
   * finds neither, refuses the checkpoint.
   */
  numbered?: Layout & {
    format: number;
    /**
     * The number of ledger records in the replicas' stores. Set once an agent without `keyedBy`
     * keeps its ledger there.
     */
    ledger?: number;
  };
  /** The upgraded state, as far as `upgrade` operations have delivered it. */
  next?: { length: number; readonly reader: DataReader };
}

type Layout = Pick<ReplicatedJournal, "newFormat" | "stored">;

/**
 * Committed records that this replica has not applied to `durable`, because its code is too old for
 * them.
 */
interface Backlog {
  readonly records: string[];
  /** The total length of `records`, in characters. */
  length: number;
  /**
   * The attrs of earlier terms, oldest first. Each entry applies to the records from the previous
   * entry's `end` up to its own.
   */
  earlier?: { readonly attrs: Json; readonly end: number }[];
}

type Operation<K> = Extract<Infer<typeof journalOperation>, { kind: K }>;

/**
 * The version of an agent's code, as the journal counts it. An agent without durable state has
 * nothing to upgrade, so it counts as version 1.
 */
export function versionOf({ durable, version }: AgentDefinition): number {
  return durable === undefined ? 1 : version;
}

/** Returns the object that holds the current term's attrs, which depends on the stored format. */
export const attrsHolder = (state: ReplicatedJournal): { attrs: Json } =>
  layoutOf(state).newFormat ?? state;

/** Returns the object that holds `newFormat` and `stored`, which depends on the stored format. */
export const layoutOf = (state: ReplicatedJournal): Layout => state.numbered ?? state;

/** The number of records given to the replicas' stores; undefined while all data are in memory. */
export const positionOf = (state: ReplicatedJournal): number | undefined =>
  layoutOf(state).stored?.position ?? state.numbered?.ledger;

const formatOf = ({ numbered, newFormat, stored }: ReplicatedJournal): number =>
  numbered?.format ?? ((newFormat ?? stored) === undefined ? 3 : 4);

const heldVersion = ({ version, agreed = 1 }: ReplicatedJournal): number =>
  Math.max(version, agreed);

/** The agent's code on this box, and what a journal needs to run it. */
interface Code {
  readonly definition: AgentDefinition;
  /** The version of the agent's code, from {@linkcode versionOf}. */
  readonly version: number;
  /** The attrs of all agents of this type in the grid. */
  readonly present: readonly unknown[];
  /** This replica's store for the ledger. Without a store, ledger records are only counted. */
  readonly store?: ReplicaStore;
  /** The journal states to which an `upgrade` operation has been applied. */
  readonly raised: WeakSet<ReplicatedJournal>;
  /** Caches each state's validated attrs, so that they are not parsed for every operation. */
  readonly attrs: WeakMap<ReplicatedJournal, { readonly logged: Json; readonly attrs: unknown }>;
}

/**
 * Defines the state machine that stores the records of this agent type. Like a single box, it
 * refuses data that it would misread.
 *
 * @param present The attrs of all agents of this type in the grid.
 */
export function journalOf(
  definition: AgentDefinition,
  rules: ExecutorRules = executorRules,
  present: readonly unknown[] = [],
): AnyMachine {
  return machineOf(rules, {
    definition,
    version: versionOf(definition),
    present,
    attrs: new WeakMap(),
    raised: new WeakSet(),
  });
}

function machineOf(rules: ExecutorRules, code: Code): AnyMachine {
  const { isLatest, mayWrite } = rules;
  const { definition, version } = code;
  const bound = new WeakMap<ReplicaStore, AnyMachine>();

  /**
   * Normalizes a logged version. If the agent has no durable state, every version up to the code's
   * own counts as 1, since there is nothing to upgrade.
   */
  const counted = (written: number): number =>
    definition.durable === undefined && written <= definition.version ? 1 : written;

  return defineMachine({
    name: "journal",
    doc: "The durable state of an agent, and which of its executors may change it.",
    version,
    operation: journalOperation,
    result: journalResult,
    initial: (): ReplicatedJournal => ({ term: 0, attrs: {}, version: 0, durable: null }),
    apply(state, operation) {
      catchUp(state, code);
      if (operation.kind === "copy") return describeState(state, operation);
      if (operation.kind === "confirm") return summaryOf(state);
      if (operation.kind === "take") beginTerm(state, operation);
      else if (operation.kind === "newFormat") beginFormat4(state);
      else if (operation.kind === "format") raiseFormat(state, operation.format);
      else if (operation.kind === "read") {
        const { term, version, durable = null, adopted = false } = state;
        if (version === 0) return { term };
        return { term, snapshot: { version, durable: [encodeData(durable)] }, adopted };
      } else if (operation.kind === "store" || operation.kind === "rows") {
        throw new TypeError("its data were written with keyedBy");
      } else if (isLatest(operation.term, state.term)) {
        if (mayWrite(state.closed ?? false)) applyWrite(state, operation, code);
      }
      if (operation.kind !== "append") moveLedger(state, code.store);
      return state.closed ? { term: state.term, closed: true } : { term: state.term };
    },
    isRead: ({ kind }) => kind === "confirm" || kind === "read" || kind === "copy",
    journal: {
      agreed: ({ term, agreed = 1 }) => term === 0 ? undefined : counted(agreed),
      held: (state) => counted(heldVersion(state)),
      writer(operation) {
        const { kind } = operation;
        const isFinal = kind === "upgrade"
          ? operation.isLast
          : kind === "append" || kind === "adopt" || kind === "arrive" || kind === "store";
        return isFinal && "version" in operation ? counted(operation.version ?? 1) : 1;
      },
      shared: ({ version, agreed = 1, backlog, durable }) =>
        version === agreed && backlog === undefined ? durable : undefined,
      format: formatOf,
      wantedFormat: groupFormatFor(code.definition),
      wasUpgraded: (state) => code.raised.has(state),
      open: (state) => catchUp(state, code),
      position: positionOf,
      on: (store) => bound.getOrInsertComputed(store, () => machineOf(rules, { ...code, store })),
    },
  });
}

/**
 * Upgrades the state to this box's code and applies the backlog, unless the code is too old for the
 * data.
 */
function catchUp(state: ReplicatedJournal, code: Code): void {
  const { version } = code;
  const { backlog } = state;
  if (state.numbered?.ledger && code.definition.derived?.entity !== undefined) {
    throw new TypeError("its data were written without keyedBy");
  }
  const isBehind = backlog !== undefined || (state.version > 0 && state.version < version);
  if (!isBehind || layoutOf(state).stored !== undefined || heldVersion(state) > version) return;
  delete state.backlog;
  const { records = [], earlier = [] } = backlog ?? {};
  let start = 0;
  for (
    const { attrs, end } of [...earlier, { attrs: attrsHolder(state).attrs, end: records.length }]
  ) {
    attrsHolder(state).attrs = attrs;
    applyRecords(state, records.slice(start, end), code);
    start = end;
  }
}

function beginTerm(
  state: ReplicatedJournal,
  { version, attrs, awaits, storesLedger }: Operation<"take">,
): void {
  if (state.term++ === 0) raiseAgreed(state, version);
  takeAttrs(state, attrs);
  delete state.next;
  const { newFormat } = layoutOf(state);
  if (newFormat !== undefined) newFormat.rest = "";
  if (state.version === 0 && (awaits || state.arrival)) state.arrival = [];
  if (storesLedger && state.numbered !== undefined) state.numbered.ledger ??= 0;
}

function beginFormat4(state: ReplicatedJournal): void {
  if (formatOf(state) >= 4) return;
  state.newFormat = { attrs: state.attrs, rest: "" };
  Reflect.deleteProperty(state, "attrs");
}

/** Raises the journal's stored format to `format`, which is 5 or later. Never lowers it. */
function raiseFormat(state: ReplicatedJournal, format: number): void {
  if (format <= formatOf(state)) return;
  beginFormat4(state);
  const { newFormat, stored } = layoutOf(state);
  state.numbered = {
    ...state.numbered,
    format,
    ...newFormat && { newFormat },
    ...stored && { stored },
  };
  delete state.newFormat;
  delete state.stored;
}

/** The fields that the answers to `confirm` and `copy` have in common. */
function summaryOf(
  { term, closed, newFormat, numbered }: ReplicatedJournal,
): Infer<typeof journalResult> {
  return {
    term,
    ...closed && { closed },
    ...newFormat && { newFormat: true },
    ...numbered && { format: numbered.format },
    ...numbered?.ledger !== undefined && { ledger: numbered.ledger },
  };
}

/** Sets the attrs of a new term. Records in the backlog keep the attrs of their own term. */
function takeAttrs(state: ReplicatedJournal, attrs: Json): void {
  const { backlog } = state;
  const end = backlog?.records.length ?? 0;
  const hasMore = end > (backlog?.earlier?.at(-1)?.end ?? 0);
  const term = attrsHolder(state);
  if (backlog !== undefined && hasMore && JSON.stringify(attrs) !== JSON.stringify(term.attrs)) {
    (backlog.earlier ??= []).push({ attrs: term.attrs, end });
  }
  term.attrs = attrs;
}

function applyRecords(state: ReplicatedJournal, records: readonly string[], code: Code): void {
  const { definition, version } = code;
  assert(heldVersion(state) <= version, "old code never applies a newer record");
  assert(state.backlog === undefined, "no record overtakes the backlog");
  bringUpToDate(state, code);
  keepShared(state.durable);
  const attrs = attrsOf(state, code);
  // Each record is passed as text and parsed anew, since the agent's `apply` may keep parts of it
  // and mutate them later.
  for (const record of records) {
    state.durable = applyStored(definition, state.durable, record, attrs) as Data;
  }
}

function applyWrite(
  state: ReplicatedJournal,
  operation: Operation<"append" | "adopt" | "upgrade" | "arrive" | "close">,
  code: Code,
): void {
  const { version } = code;
  if (operation.kind === "adopt") return adoptOldPart(state, operation);
  if (operation.kind === "close") return void (state.closed = true);
  if (operation.kind === "upgrade") {
    code.raised.add(state);
    return takeUpgrade(state, operation);
  }
  raiseAgreed(state, operation.version);
  if (operation.kind === "arrive") return takePieces(state, operation, code);
  const { newFormat } = layoutOf(state);
  const all = newFormat ? unbundle(newFormat, operation.records) : operation.records;
  const records = storeLedgerRecords(state, all, code.store);
  if (heldVersion(state) > version) addToBacklog(state, records, version);
  else applyRecords(state, records, code);
}

const ownRecords = (records: readonly string[]): string[] =>
  records.filter((record) => !isLedgerRecord(record));

/**
 * Moves the ledger from the in-memory state and the backlog to the store, once a `take` has asked
 * for that. The move counts as the store's first record, unless there is nothing to move.
 */
function moveLedger(state: ReplicatedJournal, store: ReplicaStore | undefined): void {
  const { numbered, backlog } = state;
  if (numbered?.ledger !== 0) return;
  const ledger = ledgerOf(state.durable);
  const later = backlog?.records.filter(isLedgerRecord) ?? [];
  if (ledger === undefined && later.length === 0) return;
  const stored = storedOf(undefined, ledger) as Data;
  store?.begin(0, { version: 1, whole: { stored, version: 1, later } });
  numbered.ledger = 1;
  state.durable = ownOf(state.durable) as Data;
  if (backlog === undefined) return;
  state.backlog = {
    records: ownRecords(backlog.records),
    length: later.reduce((rest, { length }) => rest - length, backlog.length),
    earlier: (backlog.earlier ?? []).map(({ attrs, end }) => (
      { attrs, end: ownRecords(backlog.records.slice(0, end)).length }
    )),
  };
}

/**
 * Applies the ledger's records to the store, if the ledger has moved there. Returns the remaining
 * records, which belong to the in-memory state.
 */
function storeLedgerRecords(
  { numbered, term }: ReplicatedJournal,
  records: readonly string[],
  store: ReplicaStore | undefined,
): readonly string[] {
  if (numbered?.ledger === undefined || !records.some(isLedgerRecord)) return records;
  const stored = records.filter(isLedgerRecord);
  store?.apply(numbered.ledger, stored, term);
  numbered.ledger += stored.length;
  return ownRecords(records);
}

function describeState(
  state: ReplicatedJournal,
  { term }: Operation<"copy">,
): Infer<typeof journalResult> {
  const { version, adopted = false, agreed } = state;
  const result = { ...summaryOf(state), ...agreed && { agreed } };
  if (state.arrival !== undefined) return { ...result, awaits: true };
  return term !== state.term || version === 0 ? result : { ...result, version, adopted };
}

function raiseAgreed(state: ReplicatedJournal, version = 1): void {
  if (version > (state.agreed ?? 1)) state.agreed = version;
}

/**
 * Adds records to the backlog, since old code must never apply a newer record. Throws if the
 * backlog exceeds its limit.
 */
function addToBacklog(state: ReplicatedJournal, records: readonly string[], version: number): void {
  const backlog = state.backlog ??= { records: [], length: 0 };
  for (const record of records) {
    backlog.records.push(record);
    backlog.length += record.length;
  }
  if (backlog.length > backlogLengthMax) throw backlogError(heldVersion(state), version);
}

/**
 * Reads one part of the upgraded state, and installs the state after the last part. Each executor
 * sends its parts in order, from offset 0.
 */
function takeUpgrade(
  state: ReplicatedJournal,
  { version, offset, text, isLast }: Operation<"upgrade">,
): void {
  if (offset === 0) state.next = { length: 0, reader: newDataReader(1) };
  const { next } = state;
  assert(next?.length === offset, "the parts of a state are committed in order");
  next.length += text.length;
  readOn(next.reader, text, isLast);
  if (!isLast) return;
  state.durable = copiesOf(next.reader)[0];
  state.version = version;
  raiseAgreed(state, version);
  delete state.next;
  delete state.backlog;
}

/**
 * Imports one part of the state from the agent's former single box. Offset 0 discards a partial
 * import, since each new executor starts over.
 */
function adoptOldPart(
  state: ReplicatedJournal,
  { offset, length, version, text }: Operation<"adopt">,
): void {
  const before = offset === 0 ? "" : state.old ?? "";
  if (state.version > 0 || before.length !== offset) return;
  state.old = before + text;
  if (state.old.length < length) return;
  Object.assign(state, { version, durable: decodeData(state.old), adopted: true });
  delete state.old;
}

/**
 * Imports pieces of the state during a handover. The import restarts with each term, so that the
 * executor's own copy of the `Arrival` equals the journal's.
 */
function takePieces(state: ReplicatedJournal, { pieces }: Operation<"arrive">, code: Code): void {
  const { definition, version } = code;
  const { arrival } = state;
  if (arrival === undefined) return;
  if (heldVersion(state) > version) {
    throw new RangeError(
      `The agent arrives with version ${
        heldVersion(state)
      }, and this box has version ${version}. ` +
        "Install the new one",
    );
  }
  for (const piece of pieces) takePiece(arrival, piece, definition);
  if (!hasArrived(arrival)) return;
  const durable = storedAfter(arrival, definition);
  Object.assign(state, { version: definition.version, durable, adopted: true });
  delete state.arrival;
}

/**
 * The possible values of the agent's attrs in this term. Normally there is one: the logged attrs.
 * If older code logged them and the schema now refuses them, they are completed from the grid, as
 * on a single box. Each agent of this type may then give a candidate.
 */
function candidateAttrsOf(state: ReplicatedJournal, { definition, present }: Code): unknown[] {
  const logged = validate(definition.attrs, attrsHolder(state).attrs);
  if (logged.ok) return [logged.value];
  return present.flatMap((attrs) =>
    readEarlierAttrs(definition, attrsHolder(state).attrs, attrs) ?? []
  )
    .map(({ value }) => value);
}

/** The attrs with which the records of this term are applied. */
function attrsOf(state: ReplicatedJournal, code: Code): unknown {
  const known = code.attrs.get(state);
  if (known !== undefined && known.logged === attrsHolder(state).attrs) return known.attrs;
  const [attrs = {}] = candidateAttrsOf(state, code);
  code.attrs.set(state, { logged: attrsHolder(state).attrs, attrs });
  return attrs;
}

/** Creates the durable state, or upgrades it to the version of this box's code. */
function bringUpToDate(state: ReplicatedJournal, code: Code): void {
  const { definition } = code;
  const { version } = definition;
  if (state.version === version) return;
  const candidates = candidateAttrsOf(state, code);
  const attrs = candidates[0] ?? {};
  const hasOnlyLedger = definition.durable === undefined && !!state.numbered?.ledger;
  if (hasOnlyLedger) state.durable = undefined;
  else if (state.version === 0) state.durable = initialState(definition, candidates) as Data;
  else state.durable = upgraded(definition, state.durable, state.version, attrs) as Data;
  state.version = version;
}

/**
 * Returns the agent's initial durable state.
 *
 * @throws {Error} unless all `candidates` for the agent's attrs give the same state.
 */
function initialState(definition: AgentDefinition, candidates: readonly unknown[]): unknown {
  const states = candidates.map((attrs) => recordedWhole(definition, definition.durable?.(attrs)));
  const isClear = states.length === 1 || new Set(states.map((each) => encodeData(each))).size === 1;
  if (isClear) return states[0];
  throw new Error(
    'the schema "attrs" refuses the attrs with which the agent began, and durable() needs them. ' +
      "Accept the old attrs too, and give new ones a default",
  );
}
