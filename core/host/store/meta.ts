// The metadata of a store: one row, which every flush writes in the same transaction as its changes.

import { decodeData } from "../../data/data.ts";
import { storeError, type StoreReader } from "../../store.ts";
import type { IndexSummary } from "../index/entity_index.ts";
import type { GroupSummary } from "./group_version.ts";
import type { LedgerSummary } from "../rows/stored_ledger.ts";

/** The version of the tables and of what their rows mean. */
export const storeVersion = 1;

/** The version of a store that has only a ledger. Release 0.1.0 would take it for all data of its agent. */
export const ledgerStoreVersion = 2;

/** The metadata of a store. */
export interface Meta extends LedgerSummary {
  readonly format: number;
  readonly name: string;
  readonly position: number;
  readonly entities: number;
  readonly versions: Versions;
  /** The latest record of attrs. */
  readonly attrs: string | undefined;
  readonly isArriving: boolean;
  readonly sources?: Readonly<Record<number, string>>;
  /** How often a single box has dropped lost rows. */
  readonly drops?: number;
  readonly index?: IndexSummary;
  /** Only in the store of a replica. */
  readonly group?: GroupSummary;
  readonly bookmark?: string;
  /** Set if a replica has skipped the records of a damaged entity. */
  readonly damage?: string | undefined;
}

/** The metadata of an empty replica store, in a group with this version. */
export function blankMeta(version: number): Meta {
  return {
    format: storeVersion,
    name: "",
    position: 0,
    entities: 0,
    versions: { oldest: version, newest: version, sweptTo: "" },
    attrs: undefined,
    isArriving: false,
    group: { version, isSettled: true, unsettled: 0 },
    ledger: undefined,
    generations: { keys: 1, sessions: 1 },
    queues: new Map(),
  };
}

/** The versions of the code that has written the rows of entities. */
export interface Versions {
  /** No row is older than this, and none is newer than `newest`. */
  oldest: number;
  newest: number;
  /** The rows with lower keys have the newest version. */
  sweptTo: string;
  /** How many rows the sweep has passed up to `sweptTo`. */
  swept?: number;
  /** The latest version whose code had an `upgrade`. Code without one would misread the rows below it. */
  converting?: number;
}

export const metaKey = "state";

/** @throws {OvidError} `store.corrupt` unless the store is the one of this name, in a format that this build reads. */
export function readMeta(store: StoreReader, name: string): Meta {
  const text = store.get("meta", metaKey);
  if (text === undefined) throw storeError(name, "it is empty");
  const meta = decodeData(text) as unknown as Meta;
  if (meta.format > ledgerStoreVersion) {
    const why = `its format has version ${meta.format}, expected at most ${ledgerStoreVersion}`;
    throw storeError(name, `${why}. A newer version of Ovid wrote it; use that version`);
  }
  if (meta.name !== name) throw storeError(name, `it is a copy of "${meta.name}"`);
  return meta;
}
