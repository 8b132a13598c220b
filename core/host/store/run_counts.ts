// Counts the runs of a workflow by status, and the alarms that they wait for, without reading the
// runs. Each replica keeps its own counts, so a new leader has them at once.

import { runStatuses, waitAlarms } from "../../contract/run_statuses.ts";
import { rowKeyOf, type StoreReader } from "../../store.ts";
import type { EntityIndex } from "../index/entity_index.ts";
import { valuePrefix } from "../index/index_rows.ts";
import { RowCounts } from "../rows/row_counts.ts";
import type { StoredLedger } from "../rows/stored_ledger.ts";

/** How many keys one batch of the scan counts. */
const scannedAtOnce = 1024;

/** The prefixes of the work ids of the alarms that an open run waits for. */
export const waitAlarmPrefixes: readonly string[] = waitAlarms.map((name) => `alarm ${name} `);

export class RunCounts {
  readonly #statuses: RowCounts;
  readonly #alarms: RowCounts;

  constructor(index: EntityIndex, ledger: StoredLedger, mayHaveRuns: boolean) {
    const statuses = runStatuses.map((status) => valuePrefix("status", status));
    const alarms = waitAlarmPrefixes.map(rowKeyOf);
    this.#statuses = index.rowCounts = new RowCounts("indexed", statuses, !mayHaveRuns);
    this.#alarms = ledger.rowCounts = new RowCounts("work", alarms, ledger.queues.size === 0);
  }

  get isComplete(): boolean {
    return this.#alarms.isComplete && this.#statuses.isComplete;
  }

  /** How many runs have each status in the index, which lacks the changes of unwritten runs. */
  get indexed(): Map<string, number> {
    const { counts } = this.#statuses;
    return new Map(runStatuses.map((status, at) => [status, counts[at] ?? 0]));
  }

  /** How many alarms the open runs wait for. */
  get alarms(): number {
    return this.#alarms.counts.reduce((sum, count) => sum + count);
  }

  /** Counts the next batch of the rows that the store had when it was opened. */
  scan(rows: StoreReader): void {
    this.#alarms.scan(rows, scannedAtOnce);
    if (this.#alarms.isComplete) this.#statuses.scan(rows, scannedAtOnce);
  }
}
