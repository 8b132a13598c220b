// The journal of an agent that lives on several boxes, as a machine that a group replicates. Its state is what the
// agent's own `apply` makes of the committed records, so it takes no more room than the agent's state. From format 5 on,
// the ledger is in each replica's store, and the journal only counts its records.
//
// During an upgrade the replicas have different code, and each holds the state in the form that its code allows:
//
//   newer than the group's   It upgrades its own copy at once, and applies older records, as a single box does.
//   older than the group's   It keeps newer records in a backlog, until its box starts with the new code.
//
// The entries that raise the group's version carry the state to begin with, and it replaces all copies, which may differ:
//
// 1. The new version counts the records that it applies, from 0.
// 2. Replica A gets the new code before record 10, and B before record 20.
// 3. After record 30, A has counted 21 and B 11.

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

export interface Journal {
  /** How often an executor has begun to run the agent. Only the records of the latest are committed. */
  term: number;
  /** The attrs of the latest executor, with which its records are applied. */
  attrs: Json;
  /**
   * Set by the entry "newFormat", in place of `attrs`: an earlier release refuses a checkpoint without that field. `rest` is
   * the beginning of a bundle.
   */
  newFormat?: { attrs: Json; rest: string };
  /** The version of the durable state; 0 before the first record. */
  version: number;
  durable: Data;
  /** The text of data from before that has arrived so far. */
  old?: string;
  /** What a handover has brought so far, while it is awaited. */
  arrival?: Arrival;
  /** Whether the durable state began with data of either kind. */
  adopted?: boolean;
  /** Whether the agent has left for another place. Executors may still take over, to supply the state. */
  closed?: boolean;
  /** The group's version, which never falls; left out for 1. */
  agreed?: number;
  backlog?: Backlog;
  /** Set in place of `durable` by stored_journal.ts: how many records the stores have, and the beginning of a bundle. */
  stored?: { position: number; rest: string; isArriving: boolean };
  /** From format 5 on, `newFormat` and `stored` are here, since release 0.1.0 refuses a checkpoint that has neither. */
  numbered?: Layout & {
    format: number;
    /** Set once the ledger of an agent without `keyedBy` is in the stores: how many records they have. */
    ledger?: number;
  };
  /** The state of the next version, as far as it has arrived. */
  next?: { length: number; readonly reader: DataReader };
}

type Layout = Pick<Journal, "newFormat" | "stored">;

/** The records that follow `durable`, if the code was too old for them. */
interface Backlog {
  readonly records: string[];
  /** How many characters they have. */
  length: number;
  /** The attrs that other ones have replaced since, oldest first, each with the number of records by then. */
  earlier?: { readonly attrs: Json; readonly end: number }[];
}

type Operation<K> = Extract<Infer<typeof journalOperation>, { kind: K }>;

export type JournalRules = Pick<ExecutorRules, "isLatest"> & Partial<ExecutorRules>;

/** The version of the code of a type, for its journal. An agent without durable state has nothing to upgrade. */
export function versionOf({ durable, version }: AgentDefinition): number {
  return durable === undefined ? 1 : version;
}

/** What has the attrs of the latest term. */
export const termOf = (state: Journal): { attrs: Json } => layoutOf(state).newFormat ?? state;

/** What has the fields `newFormat` and `stored`. */
export const layoutOf = (state: Journal): Layout => state.numbered ?? state;

/** How many records the stores have; undefined while all data are in the journal. */
export const positionOf = (state: Journal): number | undefined =>
  layoutOf(state).stored?.position ?? state.numbered?.ledger;

const formatOf = ({ numbered, newFormat, stored }: Journal): number =>
  numbered?.format ?? ((newFormat ?? stored) === undefined ? 3 : 4);

const heldVersion = ({ version, agreed = 1 }: Journal): number => Math.max(version, agreed);

/** The agent's code on this box, and what a journal needs to run it. */
interface Code {
  readonly definition: AgentDefinition;
  /** See {@linkcode versionOf}. */
  readonly version: number;
  /** The attrs of all agents of this type in the grid. */
  readonly present: readonly unknown[];
  /** The store for the ledger. Without one, its records are only counted. */
  readonly store?: ReplicaStore;
  /** The states whose version the log has raised. */
  readonly raised: WeakSet<Journal>;
  /** Saves reading the attrs for each operation. */
  readonly attrs: WeakMap<Journal, { readonly logged: Json; readonly attrs: unknown }>;
}

/**
 * The machine that keeps the records of agents of this type. Like a single box, it refuses data that it would misread.
 *
 * @param present The attrs of all agents of this type in the grid.
 */
export function journalOf(
  definition: AgentDefinition,
  rules: JournalRules = executorRules,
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

function machineOf(rules: JournalRules, code: Code): AnyMachine {
  const { isLatest, mayWrite = executorRules.mayWrite } = rules;
  const { definition, version } = code;
  const bound = new WeakMap<ReplicaStore, AnyMachine>();

  /** Code without durable state counts as version 1, and so does all that its own version or an older one has written. */
  const counted = (written: number): number =>
    definition.durable === undefined && written <= definition.version ? 1 : written;

  return defineMachine({
    name: "journal",
    doc: "The durable state of an agent, and which of its executors may change it.",
    version,
    operation: journalOperation,
    result: journalResult,
    initial: (): Journal => ({ term: 0, attrs: {}, version: 0, durable: null }),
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
      wasUpgraded: (state) => code.raised.has(state),
      open: (state) => catchUp(state, code),
      position: positionOf,
      on: (store) => bound.getOrInsertComputed(store, () => machineOf(rules, { ...code, store })),
    },
  });
}

/** Makes the state one of this code, with all records applied, unless the code is too old for that. */
function catchUp(state: Journal, code: Code): void {
  const { version } = code;
  const { backlog } = state;
  if (state.numbered?.ledger && code.definition["~entity"] !== undefined) {
    throw new TypeError("its data were written without keyedBy");
  }
  const isBehind = backlog !== undefined || (state.version > 0 && state.version < version);
  if (!isBehind || layoutOf(state).stored !== undefined || heldVersion(state) > version) return;
  delete state.backlog;
  const { records = [], earlier = [] } = backlog ?? {};
  let start = 0;
  for (const { attrs, end } of [...earlier, { attrs: termOf(state).attrs, end: records.length }]) {
    termOf(state).attrs = attrs;
    applyRecords(state, records.slice(start, end), code);
    start = end;
  }
}

function beginTerm(
  state: Journal,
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

function beginFormat4(state: Journal): void {
  if (formatOf(state) >= 4) return;
  state.newFormat = { attrs: state.attrs, rest: "" };
  Reflect.deleteProperty(state, "attrs");
}

/** Takes a journal to a format from 5 on, unless it has a later one. */
function raiseFormat(state: Journal, format: number): void {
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

/** What the answers to `confirm` and `copy` begin with. */
function summaryOf({ term, closed, newFormat, numbered }: Journal): Infer<typeof journalResult> {
  return {
    term,
    ...closed && { closed },
    ...newFormat && { newFormat: true },
    ...numbered && { format: numbered.format },
    ...numbered?.ledger !== undefined && { ledger: numbered.ledger },
  };
}

/** Begins a term with these attrs. Records that wait keep those of their own term. */
function takeAttrs(state: Journal, attrs: Json): void {
  const { backlog } = state;
  const end = backlog?.records.length ?? 0;
  const hasMore = end > (backlog?.earlier?.at(-1)?.end ?? 0);
  const term = termOf(state);
  if (backlog !== undefined && hasMore && JSON.stringify(attrs) !== JSON.stringify(term.attrs)) {
    (backlog.earlier ??= []).push({ attrs: term.attrs, end });
  }
  term.attrs = attrs;
}

function applyRecords(state: Journal, records: readonly string[], code: Code): void {
  const { definition, version } = code;
  assert(heldVersion(state) <= version, "old code never applies a newer record");
  assert(state.backlog === undefined, "no record overtakes the backlog");
  bringUpToDate(state, code);
  keepShared(state.durable);
  const attrs = attrsOf(state, code);
  // As text, since `apply` may keep parts of a record and change them later.
  for (const record of records) {
    state.durable = applyStored(definition, state.durable, record, attrs) as Data;
  }
}

function applyWrite(
  state: Journal,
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
  if (heldVersion(state) > version) keepForLater(state, records, version);
  else applyRecords(state, records, code);
}

const ownRecords = (records: readonly string[]): string[] =>
  records.filter((record) => !isLedgerRecord(record));

/** Moves the ledger out of the state and the backlog. That counts as one record, or as none if there is no ledger. */
function moveLedger(state: Journal, store: ReplicaStore | undefined): void {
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

/** Gives the store the ledger's records, once the ledger has moved. Returns the records that are left for the state. */
function storeLedgerRecords(
  { numbered, term }: Journal,
  records: readonly string[],
  store: ReplicaStore | undefined,
): readonly string[] {
  if (numbered?.ledger === undefined || !records.some(isLedgerRecord)) return records;
  const stored = records.filter(isLedgerRecord);
  store?.apply(numbered.ledger, stored, term);
  numbered.ledger += stored.length;
  return ownRecords(records);
}

function describeState(state: Journal, { term }: Operation<"copy">): Infer<typeof journalResult> {
  const { version, adopted = false, agreed } = state;
  const result = { ...summaryOf(state), ...agreed && { agreed } };
  if (state.arrival !== undefined) return { ...result, awaits: true };
  return term !== state.term || version === 0 ? result : { ...result, version, adopted };
}

function raiseAgreed(state: Journal, version = 1): void {
  if (version > (state.agreed ?? 1)) state.agreed = version;
}

/** Old code never applies a newer record. */
function keepForLater(state: Journal, records: readonly string[], version: number): void {
  const backlog = state.backlog ??= { records: [], length: 0 };
  for (const record of records) {
    backlog.records.push(record);
    backlog.length += record.length;
  }
  if (backlog.length > backlogLengthMax) throw backlogError(heldVersion(state), version);
}

/** Takes a part of the state of the next version. Each executor sends its parts in order, from the first. */
function takeUpgrade(
  state: Journal,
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

/** Takes a part of the data from before. Another executor may have begun to do so, and each begins anew. */
function adoptOldPart(
  state: Journal,
  { offset, length, version, text }: Operation<"adopt">,
): void {
  const before = offset === 0 ? "" : state.old ?? "";
  if (state.version > 0 || before.length !== offset) return;
  state.old = before + text;
  if (state.old.length < length) return;
  Object.assign(state, { version, durable: decodeData(state.old), adopted: true });
  delete state.old;
}

/** Takes what a handover brings. Each executor begins anew, so that it has the same arrival as the journal. */
function takePieces(state: Journal, { pieces }: Operation<"arrive">, code: Code): void {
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

/** The attrs that the agent may have. The log may have those of older code. Then those of the grid fill in, as on a single box. */
function candidatesOf(state: Journal, { definition, present }: Code): unknown[] {
  const logged = validate(definition.attrs, termOf(state).attrs);
  if (logged.ok) return [logged.value];
  return present.flatMap((attrs) => readEarlierAttrs(definition, termOf(state).attrs, attrs) ?? [])
    .map(({ value }) => value);
}

/** The attrs with which the records of this term are applied. */
function attrsOf(state: Journal, code: Code): unknown {
  const known = code.attrs.get(state);
  if (known !== undefined && known.logged === termOf(state).attrs) return known.attrs;
  const [attrs = {}] = candidatesOf(state, code);
  code.attrs.set(state, { logged: termOf(state).attrs, attrs });
  return attrs;
}

/** Makes the state one of this version of the agent. */
function bringUpToDate(state: Journal, code: Code): void {
  const { definition } = code;
  const { version } = definition;
  if (state.version === version) return;
  const candidates = candidatesOf(state, code);
  const attrs = candidates[0] ?? {};
  const hasOnlyLedger = definition.durable === undefined && !!state.numbered?.ledger;
  if (hasOnlyLedger) state.durable = undefined;
  else if (state.version === 0) state.durable = initialState(definition, candidates) as Data;
  else state.durable = upgraded(definition, state.durable, state.version, attrs) as Data;
  state.version = version;
}

/** @throws {Error} unless all `candidates` for the agent's attrs give the same state. */
function initialState(definition: AgentDefinition, candidates: readonly unknown[]): unknown {
  const states = candidates.map((attrs) => recordedWhole(definition, definition.durable?.(attrs)));
  const isClear = states.length === 1 || new Set(states.map((each) => encodeData(each))).size === 1;
  if (isClear) return states[0];
  throw new Error(
    'the schema "attrs" refuses the attrs with which the agent began, and durable() needs them. ' +
      "Accept the old attrs too, and give new ones a default",
  );
}
