// Exports a store's rows as records (row_records.ts), for a reader without access to the store.

import { encodeData } from "../../data/data.ts";
import { readJson } from "../../data/json.ts";
import type { DurableImage } from "../../messages/envelope.ts";
import { assert } from "../../error.ts";
import { keysIn, type StoreReader, textOfRowKey } from "../../store.ts";
import type { KeyedAnswer } from "../records/answer_table.ts";
import {
  checkpointOf,
  firstOf,
  piecesWith,
  recordsOf,
  type StoreCheckpoint,
} from "../records/image.ts";
import {
  formatLedgerRecord,
  ledgerField,
  newLedger,
  storedOf,
  type Work,
} from "../records/ledger.ts";
import {
  arrivedRecord,
  formatEntityRow,
  isArriving,
  partlyArrived,
  textOfArriving,
} from "../records/row_records.ts";
import { anyVersion } from "../records/stored_state.ts";
import { changesLedger } from "./ledger_code.ts";
import { readMeta } from "./meta.ts";
import { Rows } from "../rows/rows.ts";
import { StoredLedger } from "../rows/stored_ledger.ts";
import { formatOwnedRecord, isOwnedKey } from "../../contract/owned_keys.ts";

/**
 * The tables that are copied row by row. The session table is bounded in size, so it is copied all
 * at once instead.
 */
export const copiedTables = ["entity", "answer", "work"] as const;

export type CopiedTable = typeof copiedTables[number];

interface ExportedStore {
  readonly ledger: StoredLedger;
  readonly hasOwned: boolean;
}

/** The record that recreates a row; undefined for a missing row or an expired idempotency key. */
export function recordOf(
  { ledger, hasOwned }: ExportedStore,
  table: CopiedTable,
  rowKey: string,
  value: string | undefined,
): string | undefined {
  if (value === undefined) return undefined;
  if (table === "entity") {
    const key = textOfRowKey(rowKey);
    return hasOwned && isOwnedKey(key)
      ? formatOwnedRecord([key, value])
      : formatEntityRow(key, value);
  }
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

/** Yields a record for each row, with the value that the row has when the scan reaches it. */
export function* recordsOfRows(rows: StoreReader, store: ExportedStore): Generator<string, void> {
  for (const table of copiedTables) {
    for (const key of keysIn(rows, table)) {
      const record = recordOf(store, table, key, rows.get(table, key));
      if (record !== undefined) yield record;
    }
  }
}

/**
 * Converts an agent's stored image to one that holds all data in memory, for a host without stores.
 * Runs none of the agent's code.
 */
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

function fromCheckpoint(
  image: DurableImage,
  { name, position, isLedger }: StoreCheckpoint,
  view: StoreReader,
) {
  const meta = readMeta(view, name);
  const ledger = new StoredLedger(new Rows(view), meta, {
    undo() {},
    damaged(error) {
      throw error;
    },
  });
  const records = meta.attrs === undefined ? [] : [meta.attrs];
  const hasOwned = meta.hasOwned ?? false;
  for (const record of recordsOfRows(view, { ledger, hasOwned })) records.push(record);
  let skipped = meta.position - position;
  for (const record of recordsOf(image)) {
    if ((isLedger && !changesLedger(record)) || skipped-- <= 0) records.push(record);
  }
  if (isLedger) {
    const durable = [...piecesWith(image, ledgerField, encodeData(ledger.ledger ?? newLedger()))];
    return { snapshot: { version: image.snapshot?.version ?? 1, durable }, records };
  }
  return whole(encodeData(storedOf(new Map(), ledger.ledger)), records, meta.isArriving);
}

/**
 * Builds an image from an encoded state without entities, and records that carry the rows. Code of
 * any version can read that state, and each row has its own version.
 */
function whole(text: string, records: string[], isArriving: boolean): DurableImage {
  if (isArriving && !records.includes(arrivedRecord)) throw partlyArrived();
  const snapshot = { version: anyVersion, durable: [text] };
  return { snapshot, records: records.filter((record) => record !== arrivedRecord) };
}
