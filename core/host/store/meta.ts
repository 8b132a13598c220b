// A store's metadata: one row, which every flush writes in the same transaction as its changes.

import { decodeData } from "../../data/data.ts";
import { storeError, type StoreReader } from "../../store.ts";
import type { IndexSummary } from "../index/entity_index.ts";
import type { GroupSummary } from "./group_version.ts";
import type { LedgerSummary } from "../rows/stored_ledger.ts";

/** The format version of a store: its tables, and the meaning of their rows. */
export const storeVersion = 1;

/**
 * The format version of a ledger-only store. It is higher so that a reader of the lower version rejects such a
 * store, instead of mistaking it for all of the agent's data.
 */
export const ledgerStoreVersion = 2;

/**
 * The format version of a store with an index, from format 8 on. Its transactions maintain the
 * tables of that index, which an earlier release would neither read nor update.
 */
export const indexedStoreVersion = 3;

/**
 * The format version of a store that has had owned rows, or a composite entry in its index. An
 * earlier release would take the former for entities, and leave the latter's values behind.
 */
export const format9StoreVersion = 4;

/** The metadata of a store. */
export interface Meta extends LedgerSummary {
  readonly format: number;
  readonly name: string;
  readonly position: number;
  readonly entities: number;
  /** Set once the table of the entities has had a key that one of them owns. */
  readonly hasOwned?: true;
  readonly versions: RowVersions;
  /** The latest record that stores the agent's attrs (its settings in the grid). */
  readonly attrs: string | undefined;
  readonly isArriving: boolean;
  readonly sources?: Readonly<Record<number, string>>;
  /**
   * How many times an operator has dropped lost rows from this unreplicated store. A copy that
   * began before a drop must restart.
   */
  readonly drops?: number;
  /** The digest of the defaults that all rows have stored. */
  readonly defaults?: number;
  readonly index?: IndexSummary;
  /** The index of each collection of rows that has one. */
  readonly rowIndexes?: ReadonlyMap<string, IndexSummary> | undefined;
  /** The state of the group's rolling upgrade. Only a replica's store has it. */
  readonly group?: GroupSummary;
  readonly bookmark?: string;
  /** The error message, if a replica has skipped the records of a damaged entity. */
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
export interface RowVersions {
  /** No row is older than this, and none is newer than `newest`. */
  oldest: number;
  newest: number;
  /** An upgrade's resume point: all rows with keys below this one have the newest version. */
  sweptTo: string;
  /** How many rows the upgrade has visited before `sweptTo`. */
  swept?: number;
  /**
   * The latest version whose code had an `upgrade` function. Code without one would misread the
   * rows of earlier versions.
   */
  converting?: number;
}

export const metaKey = "state";

/** Whether the text of a metadata row has `damage`. The row is not decoded, since it may be damaged itself. */
export function recordsDamage(text: string | null | undefined): boolean {
  return text?.includes('"damage":"') ?? false;
}

/**
 * Reads and validates a store's metadata.
 *
 * @throws {OvidError} `store.corrupt` if the store is empty, has another name or a newer format.
 */
export function readMeta(store: StoreReader, name: string): Meta {
  const text = store.get("meta", metaKey);
  if (text === undefined) throw storeError(name, "it is empty");
  const meta = decodeData(text) as unknown as Meta;
  if (meta.format > format9StoreVersion) {
    const why = `its format has version ${meta.format}, expected at most ${format9StoreVersion}`;
    throw storeError(name, `${why}. A newer version of Ovid wrote it; use that version`);
  }
  if (meta.name !== name) throw storeError(name, `it is a copy of "${meta.name}"`);
  return meta;
}
