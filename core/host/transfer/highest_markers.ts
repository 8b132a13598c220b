// Each old shard has its own marker for the latest start of an activity (../work/rate_limit.ts), and
// all have the same id. A new shard must keep the latest, in whatever order they arrive.

import { isLedgerRecord, parseLedgerRecord, rateName } from "../records/ledger.ts";
import type { KeyedData } from "../store/keyed_data.ts";

/**
 * Returns a filter for the records that a new shard gets, which drops each such marker that is
 * older than one before it.
 *
 * @param data The new shard's store, if it has some of the records already.
 */
export function keepLatestStarts(data?: KeyedData): (record: string) => boolean {
  const latest = new Map<string, number>();
  return (text) => {
    if (!isLedgerRecord(text) || !text.includes(rateName)) return true;
    const record = parseLedgerRecord(text);
    if (record[0] !== "begun") return true;
    const [, id, work] = record;
    if (work.kind !== "alarm" || work.name !== rateName) return true;
    if (work.since < (latest.get(id) ?? data?.ledger.findWork(id)?.since ?? 0)) return false;
    latest.set(id, work.since);
    return true;
  };
}
