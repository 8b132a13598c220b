// Encodes the rows of a store as records, so that one stream of records can copy all of an agent's
// data to another box, replica or shard:
//
//   ["arriving",STATE]   the agent's stored state, without the parts that follow as rows
//   ["entity",KEY,ROW]   an entity, as in entity_row.ts
//   ["bookmark",N,TEXT]  the progress of the copy from source N: see ../store/stream.ts
//   ["ledger",LEDGER]    the sessions, and the rest of the ledger that was not sent as rows
//   ["arrived"]          the end of the copy
//
// Idempotency keys and pending work travel as the ledger records "served", "older" and "begun". A
// replica has three more records, for ../store/group_version.ts: ["version",N], ["unsettled",KEY]
// and ["settled"]. Every record is wrapped in `{"ovid.ledger":...}`.

import { type Data, decodeData, encodeData } from "../../data/data.ts";
import { readJson, stringEnd } from "../../data/json.ts";
import { assert } from "../../error.ts";
import { type Ledger, ledgerStart } from "./ledger.ts";

const start = `${ledgerStart}[`;
const arrivingStart = `${start}"arriving",`;
const entityStart = `${start}"entity",`;
const end = "]}";

/** The records listed above, except "arriving" and "entity", which have their own functions. */
export type RowRecord =
  | readonly [kind: "bookmark", source: number, text: string]
  | readonly [kind: "ledger", ledger: Ledger]
  | readonly [kind: "version", version: number, hasUpgrade?: true]
  | readonly [kind: "unsettled", key: string]
  | readonly [kind: "arrived" | "settled"];

const rowRecordPattern =
  /^\{"ovid\.ledger":\["(?:bookmark|ledger|version|unsettled|arrived|settled)"/;

export function formatRowRecord(...record: RowRecord): string {
  const text = `${start}${encodeData(record).slice(1)}}`;
  assert(rowRecordPattern.test(text), "parseRowRecord knows every kind of row record");
  return text;
}

/** Parses a {@linkcode RowRecord}; undefined for any other record. */
export function parseRowRecord(text: string): RowRecord | undefined {
  if (!rowRecordPattern.test(text)) return undefined;
  return decodeData(text.slice(start.length - 1, -1)) as unknown as RowRecord;
}

export const arrivedRecord = `${start}"arrived"${end}`;
export const settledRecord = `${start}"settled"${end}`;

export const isArriving = (text = ""): boolean => text.startsWith(arrivingStart);

export const formatArriving = (stored: unknown): string =>
  `${arrivingStart}${encodeData(stored ?? null)}${end}`;

/** The encoded stored state in an "arriving" record. */
export function textOfArriving(record: string): string {
  assert(isArriving(record), "only the first record of a copy is parsed as a state");
  return record.slice(arrivingStart.length, -end.length);
}

export const parseArriving = (record: string): Data => decodeData(textOfArriving(record));

export const isEntityRow = (text: string): boolean => text.startsWith(entityStart);

export const formatEntityRow = (key: string, row: string): string =>
  `${entityStart}${JSON.stringify(key)},${row}${end}`;

export function parseEntityRow(text: string): readonly [key: string, row: string] {
  assert(isEntityRow(text), "only an entity's record is parsed as a row");
  const comma = stringEnd(text, entityStart.length) + 1;
  const key = readJson(text.slice(entityStart.length, comma)) as string;
  return [key, text.slice(comma + 1, -end.length)];
}

/**
 * The error for an incomplete copy: one that ends before {@linkcode arrivedRecord}, or before its
 * last piece.
 */
export const partlyArrived = (): Error =>
  new Error("only a part of its data has arrived from its old box");
