// The data of a store as the records of row_records.ts, for a place that does not share the store.

import { encodeData } from "../../data/data.ts";
import { firstStringOf, readJson } from "../../data/json.ts";
import type { DurableImage } from "../../envelope.ts";
import { assert } from "../../error.ts";
import {
  keyAfter,
  keysIn,
  rowKeyOf,
  sortable,
  type StoreReader,
  textOfRowKey,
} from "../../store.ts";
import type { AnswerTable, KeyedAnswer } from "../answer_table.ts";
import { type Checkpoint, checkpointOf, firstOf, recordsOf } from "../image.ts";
import { formatLedgerRecord, isLedgerRecord, storedOf, type Work } from "../ledger.ts";
import { isAttrsRecord } from "../recorded_attrs.ts";
import {
  arrivedRecord,
  formatArriving,
  formatEntityRow,
  isArriving,
  partlyArrived,
  textOfArriving,
} from "../row_records.ts";
import { anyVersion } from "../stored_state.ts";
import { type Follower, type KeyedData, readMeta } from "./keyed_data.ts";
import { Rows } from "./rows.ts";
import { StoredLedger, withoutSessions } from "./stored_ledger.ts";

/** The tables whose rows are copied one by one. Sessions have a limit, and come first, as they were at one moment. */
const copiedTables = ["entity", "answer", "work"] as const;

type CopiedTable = typeof copiedTables[number];

/** The record of a row; undefined if the row no longer counts. */
function recordOf(
  ledger: StoredLedger,
  table: CopiedTable,
  rowKey: string,
  value: string | undefined,
): string | undefined {
  if (value === undefined) return undefined;
  if (table === "entity") return formatEntityRow(textOfRowKey(rowKey), value);
  if (table === "work") {
    return formatLedgerRecord(["begun", textOfRowKey(rowKey), readJson(value) as Work]);
  }
  const { name, isRecent } = ledger.keyInRow(rowKey) ?? {};
  if (name === undefined) return undefined;
  const [digest, answer] = readJson(value) as KeyedAnswer;
  return formatLedgerRecord(
    isRecent ? ["served", "keys", name, digest, 0, 0, answer] : ["older", name, digest, answer],
  );
}

function* recordsOfSessions(
  { sessions: { recent, older }, peers }: AnswerTable,
): Generator<string, void> {
  for (
    const [kind, all] of [["sessions", recent], ["sessions", older], ["peers", peers]] as const
  ) {
    for (const [name, { answers, ...session }] of all) {
      yield formatLedgerRecord(["session", kind, name, all === recent, session]);
      for (const [number, answer] of answers) {
        yield formatLedgerRecord([
          "answered",
          kind,
          name,
          number,
          answer,
        ]);
      }
    }
  }
}

/** The same data without a store, all in memory, for a host that has none. No code of the agent is needed for that. */
export function withoutStore(image: DurableImage | undefined): DurableImage | undefined {
  const checkpoint = checkpointOf(image);
  if (checkpoint !== undefined) {
    assert(image?.stores !== undefined, "an image with a checkpoint has its store");
    const view = image.stores.view(checkpoint.name);
    try {
      return fromCheckpoint(image, checkpoint, view);
    } finally {
      view.close();
    }
  }
  const first = image?.snapshot === undefined ? firstOf(recordsOf(image)) : "";
  if (!isArriving(first)) return image;
  return whole(textOfArriving(first), [...recordsOf(image)].slice(1), true);
}

function fromCheckpoint(image: DurableImage, { name, position }: Checkpoint, view: StoreReader) {
  const meta = readMeta(view, name);
  const ledger = new StoredLedger(new Rows(view), meta, {
    undo() {},
    damaged(error) {
      throw error;
    },
  });
  const records = meta.attrs === undefined ? [] : [meta.attrs];
  for (const table of copiedTables) {
    for (const key of keysIn(view, table)) {
      const record = recordOf(ledger, table, key, view.get(table, key));
      if (record !== undefined) records.push(record);
    }
  }
  const later = recordsOf(image).drop(meta.position - position);
  for (const record of later) records.push(record);
  return whole(encodeData(storedOf(new Map(), ledger.ledger)), records, meta.isArriving);
}

/** The state has no entity, so any version can read it. Each row has its own version. */
function whole(text: string, records: string[], isArriving: boolean): DurableImage {
  if (isArriving && !records.includes(arrivedRecord)) throw partlyArrived();
  const snapshot = { version: anyVersion, durable: [text] };
  return { snapshot, records: records.filter((record) => record !== arrivedRecord) };
}

/** How many characters of records may wait for a reader. Beyond that it has to begin again. */
const waitingLengthMax = 64 * 1024 * 1024;

const keysAtOnce = 32;

/**
 * Copies data while they change: rows in the order of their keys, and between them the records that change a row which has
 * been copied already. A later row has its earlier changes, so each record counts once.
 */
export class RowStream implements Follower {
  readonly #data: KeyedData;
  /** The index of the table that is being copied, and the first key of it that has not been. */
  #table = 0;
  #from = "";
  #waiting: string[];
  #length = 0;

  constructor(data: KeyedData) {
    this.#data = data;
    const { ledger } = data.ledger;
    const first = formatArriving(storedOf(new Map(), ledger && withoutSessions(ledger)));
    this.#waiting = ledger === undefined ? [first] : [first, ...recordsOfSessions(ledger.answers)];
    data.followers.add(this);
  }

  /** Whether it has lost records, since they were not read in time. */
  get isBroken(): boolean {
    return !this.#data.followers.has(this);
  }

  /** Whether all that the data have now has been read. */
  get isUpToDate(): boolean {
    return this.#table === copiedTables.length && this.#waiting.length === 0;
  }

  add(record: string): void {
    if (!this.#concernsCopy(record)) return;
    this.#push(record);
    if (this.#length > waitingLengthMax) this.close();
  }

  /** The next records: all that wait, and rows until they have about this many characters. */
  read(length: number): string[] {
    const { entities, rows, ledger } = this.#data;
    for (let table; this.#length < length && (table = copiedTables[this.#table]);) {
      // Forgotten idempotency keys sort first.
      if (table === "answer") this.#from ||= sortable(ledger.generations.keys - 1);
      const keys = table === "entity"
        ? entities.keys(this.#from, keysAtOnce)
        : rows.keys(table, this.#from, keysAtOnce);
      if (keys.length === 0) [this.#table, this.#from] = [this.#table + 1, ""];
      for (const key of keys) {
        const value = table === "entity" ? entities.rowOf(textOfRowKey(key)) : rows.get(table, key);
        const record = recordOf(ledger, table, key, value);
        if (record !== undefined) this.#push(record);
        this.#from = keyAfter(key);
        if (this.#length >= length) break;
      }
    }
    this.#length = 0;
    return this.#waiting.splice(0);
  }

  close(): void {
    this.#data.followers.delete(this);
    this.#waiting = [];
  }

  #push(record: string): void {
    this.#waiting.push(record);
    this.#length += record.length;
  }

  /** A row of a ledger replaces what earlier records have made of it. That of an entity must be its first news. */
  #concernsCopy(record: string): boolean {
    if (isLedgerRecord(record)) return !isAttrsRecord(record);
    return this.#table > 0 || rowKeyOf(firstStringOf(record)) < this.#from;
  }
}
