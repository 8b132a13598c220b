// The ledger of an agent whose data are in a store. Idempotency keys and pending work live only in
// rows. Dedup sessions are also kept in memory: see stored_sessions.ts.

import { finish } from "../../data/capture.ts";
import { readJson } from "../../data/json.ts";
import { assert, isStackOverflow } from "../../error.ts";
import { keysIn, rowKeyOf, sortable, type Table, textOfRowKey } from "../../store.ts";
import {
  applyToAnswers,
  findSession,
  forkTable,
  type KeyedAnswer,
} from "../records/answer_table.ts";
import {
  applyToLedger,
  changedWork,
  type Ledger,
  type LedgerRecord,
  newLedger,
  type Work,
} from "../records/ledger.ts";
import {
  countersOf,
  entityOrderOf,
  entityWorkPrefix,
  failingPrefix,
  placeKeyOf,
  queueKeyOf,
  queueOf,
} from "./queues.ts";
import type { RowCounts } from "./row_counts.ts";
import type { Rows } from "./rows.ts";
import { StoredSessions } from "./stored_sessions.ts";
import { UnsettledWork } from "./unsettled_work.ts";

/** The ledger's part of a store's metadata. */
export interface LedgerSummary {
  /** The ledger without the parts that have their own rows; undefined if the agent has none. */
  readonly ledger: Ledger | undefined;
  /** The sequence numbers of the dedup table's recent generations. Each rotation adds 1. */
  readonly generations: { keys: number; sessions: number };
  /** The size of each non-empty queue and counter of pending work: see queues.ts. */
  readonly queues: Map<string, number>;
}

/** The callbacks of a stored ledger. */
export interface LedgerOwner {
  /** Registers a function that undoes a change if the step is rolled back. */
  readonly undo: (act: () => void) => void;
  /**
   * Called when the row of some work cannot be read. Unless this throws, the work counts as ended.
   */
  damaged(error: unknown): void;
}

/**
 * The latest value of some changed work, and its queue key. The key is undefined if the work has
 * ended.
 */
export type WorkChange = readonly [work: Work, queueKey: string | undefined];

/** A piece of work with the name of its queue, and its row key in that queue. */
interface QueuedWork {
  readonly work: Work;
  readonly queue: string;
  readonly queueKey: string;
}

function withQueueKey(id: string, work: Work): QueuedWork {
  const queue = queueOf(work);
  return { work, queue, queueKey: queueKeyOf(id, work, queue) };
}

/** The limits of the cache of decoded activities: its entries, and the characters of one entry. */
const decoded = { countMax: 1024, lengthMax: 4096 };

const importedAtOnce = 256;

export class StoredLedger {
  /** Counters to notify of each work row that is inserted or deleted. A fork has none. */
  rowCounts: RowCounts | undefined;
  #unsettled: UnsettledWork | undefined;
  #ledger: Ledger | undefined;
  readonly #generations: LedgerSummary["generations"];
  readonly #queues: Map<string, number>;
  #touched: Map<string, WorkChange> | undefined;
  #revision = 0;
  readonly #rows: Rows;
  /** A cache of recently changed activities by id, since they are soon read again. */
  readonly #decoded = new Map<string, QueuedWork>();
  /** Whether the older generation has any idempotency key; undefined if that is not known. */
  #hasOlder: boolean | undefined;
  readonly #owner: LedgerOwner;
  /** Writes the sessions to rows. Undefined in a fork, which is never flushed. */
  #sessions: StoredSessions | undefined;

  constructor(rows: Rows, summary: LedgerSummary | undefined, owner: LedgerOwner) {
    this.#rows = rows;
    this.#owner = owner;
    this.#ledger = summary?.ledger;
    this.#generations = summary?.generations ?? { keys: 1, sessions: 1 };
    this.#queues = summary?.queues ?? new Map();
    this.#sessions = new StoredSessions(rows);
    if (this.#ledger !== undefined) {
      this.#sessions.read(this.#ledger.answers, this.#generations.sessions);
    }
  }

  /**
   * The part of the ledger that is in memory. Its Maps of idempotency keys and of work are empty.
   */
  get ledger(): Ledger | undefined {
    return this.#ledger;
  }

  get generations(): Readonly<LedgerSummary["generations"]> {
    return this.#generations;
  }

  /** The oldest generation of idempotency keys that has not been evicted. */
  get oldestKeyGeneration(): number {
    return this.#generations.keys - 1;
  }

  /** The size of each queue and counter. Empty ones have no entry. */
  get queues(): ReadonlyMap<string, number> {
    return this.#queues;
  }

  /** Counts the changes of idempotency keys and of work. */
  get revision(): number {
    return this.#revision;
  }

  get unsettled(): UnsettledWork {
    return this.#unsettled ??= new UnsettledWork((key) => this.workIdsOf(key), this.#owner.undo);
  }

  /** A copy-on-write fork of this ledger, whose `rows` overlay this one's. */
  fork(rows: Rows, owner: LedgerOwner): StoredLedger {
    const summary = {
      ledger: undefined,
      generations: { ...this.#generations },
      queues: new Map(this.#queues),
    };
    const fork = new StoredLedger(rows, summary, owner);
    fork.#ledger = this.#ledger && { ...this.#ledger, answers: forkTable(this.#ledger.answers) };
    fork.#sessions = undefined;
    return fork;
  }

  /** Adds all work that changes from now on to `touched`, even if the change rolls back. */
  trackWork(touched: Map<string, WorkChange> | undefined): void {
    this.#touched = touched;
  }

  findKey(name: string): KeyedAnswer | undefined {
    return this.#findKey(name)?.[1];
  }

  findWork(id: string): Work | undefined {
    return this.#decoded.get(id)?.work ?? this.#readWork(id);
  }

  #readWork(id: string): Work | undefined {
    try {
      const text = this.#queues.size === 0 ? undefined : this.#rows.get("work", rowKeyOf(id));
      return text === undefined ? undefined : readJson(text) as Work;
    } catch (error) {
      if (isStackOverflow(error)) throw error;
      // Treat the row as missing, so that one damaged row does not stop the work of other entities.
      return void this.#owner.damaged(error);
    }
  }

  /** The ids of pending work with this prefix. */
  workIds(prefix: string): IteratorObject<string, void> {
    const keys = this.#queues.size === 0
      ? [].values()
      : keysIn(this.#rows, "work", rowKeyOf(prefix));
    return keys.map(textOfRowKey);
  }

  /** The ids of the work of an entity, or only those that begin with `start`. */
  workIdsOf(key: string, start = ""): IteratorObject<string, void> {
    const prefix = entityWorkPrefix + entityOrderOf(key, "");
    const keys = this.#queues.size === 0
      ? [].values()
      : keysIn(this.#rows, "queue", prefix + rowKeyOf(start));
    return keys.map((each) => textOfRowKey(each.slice(prefix.length)));
  }

  /**
   * Parses the row key of an idempotency key into its name and generation; undefined if that
   * generation has been evicted.
   */
  keyInRow(rowKey: string): { readonly name: string; readonly isRecent: boolean } | undefined {
    const space = rowKey.indexOf(" ");
    const age = this.#generations.keys - Number(rowKey.slice(0, space));
    return age > 1
      ? undefined
      : { name: textOfRowKey(rowKey.slice(space + 1)), isRecent: age === 0 };
  }

  /**
   * Applies a ledger record. Changes to the dedup table cannot be rolled back, except "answered".
   * So a host appends them only after the request's handler has returned, or if no handler runs.
   */
  apply(record: LedgerRecord): void {
    if (this.#ledger === undefined) this.#owner.undo(() => this.#ledger = undefined);
    const ledger = this.#ledger ??= newLedger();
    const { answers } = ledger;
    switch (record[0]) {
      case "served": {
        const [, table, name, digest, , , answer] = record;
        if (table === "keys") return this.#setKey(this.#keyRow(0, name), [digest, answer]);
        applyToAnswers(answers, record);
        return void this.#sessions?.changed[table].add(
          table === "peers" ? name : answers.sessions.last,
        );
      }
      case "older": {
        const [, name, digest, answer] = record;
        this.#hasOlder = true;
        return this.#setKey(this.#keyRow(1, name), [digest, answer]);
      }
      case "answered": {
        const [, table, name, number, answer] = record;
        if (table === "keys") {
          const [rowKey, found] = this.#findKey(name) ?? [];
          if (rowKey === undefined || found === undefined) return;
          this.#owner.undo(() => this.#setKey(rowKey, found));
          const digest = found[0];
          return this.#setKey(rowKey, [digest, answer]);
        }
        applyToAnswers(answers, record);
        this.#owner.undo(() =>
          findSession(answers, [table, name, number])?.answers.set(number, null)
        );
        return void this.#sessions?.changed[table].add(name);
      }
      case "rotate": {
        const [, table] = record;
        if (table === "keys") {
          [this.#revision, this.#hasOlder] = [this.#revision + 1, undefined];
        } else {
          for (const name of answers.sessions.older.keys()) {
            this.#sessions?.changed.sessions.add(name);
          }
        }
        this.#generations[table]++;
        return applyToAnswers(answers, record);
      }
      case "session":
      case "reported": {
        const [, table, name] = record;
        this.#sessions?.changed[table].add(name);
        return applyToAnswers(answers, record);
      }
      case "trim": {
        const [, name] = record;
        this.#sessions?.changed.sessions.add(name);
        return applyToAnswers(answers, record);
      }
      case "begun": {
        const { 1: id, 2: work, 3: number } = record;
        const { last } = ledger;
        ledger.last = Math.max(last, number ?? 0);
        this.#owner.undo(() => ledger.last = last);
        // Work with a new highest number cannot have a row yet, so the read is skipped.
        return this.#setWork(id, () => work, ledger.last > last);
      }
      case "delayed":
      case "amended":
        return this.#setWork(record[1], (work) => work && changedWork(work, record));
      case "ended":
        return this.#setWork(record[1], () => undefined);
      default:
        return applyToLedger(ledger, record);
    }
  }

  /**
   * Imports an in-memory ledger. Idempotency keys and work that have arrived earlier as records are
   * kept.
   */
  import(whole: Ledger): void {
    finish(this.importInSlices(whole));
  }

  *importInSlices(whole: Ledger): Generator<void, void> {
    const { answers: { keys, sessions, peers }, work } = whole;
    this.#hasOlder = undefined;
    for (const age of [1, 0] as const) {
      for (const [name, answer] of age === 0 ? keys.recent : keys.older) {
        this.#setKey(this.#keyRow(age, name), answer);
        if (this.#revision % importedAtOnce === 0) yield;
      }
    }
    for (const [id, each] of work) {
      this.#setWork(id, () => each);
      if (this.#revision % importedAtOnce === 0) yield;
    }
    const answers = { sessions, peers, keys: { ...keys, recent: new Map(), older: new Map() } };
    this.#ledger = { ...whole, answers, work: new Map() };
    for (const name of [...sessions.recent.keys(), ...sessions.older.keys()]) {
      this.#sessions?.changed.sessions.add(name);
    }
    for (const name of peers.keys()) this.#sessions?.changed.peers.add(name);
  }

  /** Brings the rows of the sessions up to date, and returns the ledger's metadata. */
  write(): LedgerSummary {
    const ledger = this.#ledger;
    const generations = this.#generations;
    const queues = this.#queues;
    assert(!this.#isFork, "a fork has uncommitted records, and is never flushed");
    assert(queues.values().every((size) => size > 0), "each piece of work leaves its queue once");
    if (ledger === undefined) return { ledger, generations, queues };
    assert(ledger.work.size === 0, "pending work is only in rows");
    this.#sessions?.write(ledger.answers, generations.sessions);
    return { ledger: withoutSessions(ledger), generations, queues };
  }

  #keyRow(age: 0 | 1, name: string): string {
    return `${sortable(this.#generations.keys - age)} ${rowKeyOf(name)}`;
  }

  #findKey(name: string): readonly [rowKey: string, answer: KeyedAnswer] | undefined {
    this.#hasOlder ??=
      this.#rows.keys("answer", this.#keyRow(1, ""), 1)[0]?.startsWith(this.#keyRow(1, "")) ??
        false;
    for (const age of this.#hasOlder ? [0, 1] as const : [0] as const) {
      const rowKey = this.#keyRow(age, name);
      const text = this.#rows.get("answer", rowKey);
      if (text !== undefined) return [rowKey, readJson(text) as KeyedAnswer];
    }
  }

  #setKey(rowKey: string, answer: KeyedAnswer): void {
    this.#revision++;
    this.#set("answer", rowKey, JSON.stringify(answer));
  }

  #setWork(id: string, change: (before?: Work) => Work | undefined, isNew = false): void {
    const withKeys = (work: Work | undefined) => work && withQueueKey(id, work);
    const before = isNew ? undefined : this.#decoded.get(id) ?? withKeys(this.#readWork(id));
    const after = withKeys(change(before?.work));
    this.#replaceWork(id, before, after);
    this.#owner.undo(() => this.#replaceWork(id, after, before));
  }

  #replaceWork(id: string, before: QueuedWork | undefined, after: QueuedWork | undefined): void {
    const last = after ?? before;
    if (last === undefined) return;
    const rowKey = rowKeyOf(id);
    const isActivity = after?.work.kind === "activity";
    if (this.#decoded.size >= decoded.countMax) this.#decoded.clear();
    if (isActivity) this.#decoded.set(id, last);
    else this.#decoded.delete(id);
    if (before !== undefined) this.#count(before, -1);
    if (after !== undefined) this.#count(after, 1);
    if (before === undefined || after === undefined) this.rowCounts?.note(rowKey, after ? 1 : -1);
    this.#unsettled?.noteChange(last.work.origin.entity, id, after !== undefined);
    this.#touched?.set(id, [last.work, after?.queueKey]);
    this.#revision++;
    // Defer the rows of a new activity: most activities end before the next flush, and never need
    // any.
    if (before === undefined && isActivity && last.work.error === undefined && !this.#isFork) {
      this.#rows.defer(rowKey, () => this.#writeWork(id, undefined, after));
    } else this.#writeWork(id, this.#rows.undefer(rowKey) ? undefined : before, after);
  }

  #writeWork(id: string, before: QueuedWork | undefined, after: QueuedWork | undefined): void {
    const last = after ?? before;
    if (last === undefined) return;
    const text = after === undefined ? null : JSON.stringify(after.work);
    if (text !== null && text.length > decoded.lengthMax) this.#decoded.delete(id);
    this.#set("work", rowKeyOf(id), text, before === undefined);
    if (before !== undefined) this.#set("queue", before.queueKey, null);
    if (after !== undefined) this.#set("queue", after.queueKey, "", true);
    const oldPlace = placeKeyOf(id, before?.work);
    const newPlace = placeKeyOf(id, after?.work);
    if (oldPlace !== newPlace) {
      if (oldPlace !== undefined) this.#set("queue", oldPlace, null);
      if (newPlace !== undefined) this.#set("queue", newPlace, "", true);
    }
    const order = entityOrderOf(last.work.origin.entity, id);
    const isFailing = after?.work.error !== undefined;
    if (before === undefined || after === undefined) {
      this.#set("queue", entityWorkPrefix + order, after ? "" : null, true);
    }
    if (isFailing !== (before?.work.error !== undefined)) {
      this.#set("queue", failingPrefix + order, isFailing ? "" : null);
    }
  }

  #count({ work, queue }: QueuedWork, count: 1 | -1): void {
    for (const name of [queue, ...countersOf(work)]) {
      const size = (this.#queues.get(name) ?? 0) + count;
      if (size === 0) this.#queues.delete(name);
      else this.#queues.set(name, size);
    }
  }

  /**
   * Whether this ledger is a fork. A fork must write a tombstone even for a row that it has
   * inserted itself, since the underlying rows get the same records once they are committed.
   */
  get #isFork(): boolean {
    return this.#sessions === undefined;
  }

  #set(table: Table, rowKey: string, value: string | null, isNew = false): void {
    if (isNew && value !== null && !this.#isFork) this.#rows.insert(table, rowKey, value);
    else this.#rows.set(table, rowKey, value);
  }
}

/** A copy of a ledger without its sessions and peers. */
function withoutSessions(ledger: Ledger): Ledger {
  const { sessions, keys } = ledger.answers;
  const rest = { ...sessions, recent: new Map(), older: new Map() };
  return { ...ledger, answers: { sessions: rest, keys, peers: new Map() } };
}
