// Counts the runs of a workflow by status, and the alarms that they wait for, without reading the
// runs. Each replica keeps its own counts, so a new leader has them at once.

import { runStatuses, waitAlarms } from "../../contract/run_statuses.ts";
import { sortKeyOf } from "../../data/sort_key.ts";
import { rowKeyOf, type StoreReader } from "../../store.ts";
import type { EntityIndex } from "../index/entity_index.ts";
import { parseFields } from "../index/index_rows.ts";
import { RowCounts } from "../rows/row_counts.ts";
import type { StoredLedger } from "../rows/stored_ledger.ts";

/** How many keys one batch of the scan counts. */
const scannedAtOnce = 1024;

/** The prefixes of the work ids of the alarms that an open run waits for. */
export const waitAlarmPrefixes: readonly string[] = waitAlarms.map((name) => `alarm ${name} `);

export class RunCounts {
  readonly #index: EntityIndex;
  /** How many `fields` rows have each status; undefined until the store's tallies are read. */
  #statuses: Map<string, number> | undefined;
  readonly #alarms: RowCounts;

  constructor(index: EntityIndex, ledger: StoredLedger, mayHaveRuns: boolean) {
    const alarms = waitAlarmPrefixes.map(rowKeyOf);
    this.#index = index;
    if (!mayHaveRuns) this.#statuses = new Map(runStatuses.map((status) => [status, 0]));
    index.onReplaced = (before, after) => this.#statuses && move(this.#statuses, before, after);
    this.#alarms = ledger.rowCounts = new RowCounts("work", alarms, ledger.queues.size === 0);
  }

  /** Whether {@linkcode scan} has rows to count. Afterwards it may still wait for a migration. */
  get hasRows(): boolean {
    return !this.#alarms.isComplete;
  }

  get isComplete(): boolean {
    return this.#alarms.isComplete && this.#statuses !== undefined;
  }

  /** How many runs have each status in the index, which lacks the changes of unwritten runs. */
  get indexed(): Map<string, number> {
    return new Map(this.#statuses);
  }

  /** How many alarms the open runs wait for. */
  get alarms(): number {
    return this.#alarms.counts.reduce((sum, count) => sum + count);
  }

  /** Counts the next batch of the rows that the store had when it was opened. */
  scan(rows: StoreReader): void {
    this.#alarms.scan(rows, scannedAtOnce);
    this.#statuses ??= this.#readStatuses();
  }

  #readStatuses(): Map<string, number> | undefined {
    const index = this.#index;
    return index.read((stored) => {
      if (!stored.isComplete) return undefined;
      const statuses = new Map<string, number>(runStatuses.map((status) => {
        const value = { field: "status", sortKey: sortKeyOf(status) };
        return [status, stored.count({ kind: "keys", value, from: "" }, Infinity)];
      }));
      for (const key of index.pendingKeys) {
        move(statuses, index.storedTextOf(key), index.textOf(key));
      }
      return statuses;
    });
  }
}

/** Counts the change of a run's `fields` row. */
function move(statuses: Map<string, number>, before: string, after: string): void {
  for (const [row, change] of [[before, -1], [after, 1]] as const) {
    const status = String(parseFields(row).fields.status);
    const count = statuses.get(status);
    if (count !== undefined) statuses.set(status, count + change);
  }
}
