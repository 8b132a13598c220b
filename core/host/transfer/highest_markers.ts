// Each old shard has its own marker for the latest start of an activity (../work/rate_limit.ts) and
// for a generation of keys (../work/generations.ts), and all have the same id. A new shard must keep
// the highest, in whatever order they arrive.

import { generationName, isLedgerRecord, parseLedgerRecord, rateName } from "../records/ledger.ts";
import type { KeyedData } from "../store/keyed_data.ts";

const growing: readonly string[] = [rateName, generationName];

/**
 * Returns a filter for the records that a new shard gets, which drops each such marker that is
 * lower than one before it.
 *
 * @param data The new shard's store, if it has some of the records already.
 */
export function keepHighestMarkers(data?: KeyedData): (record: string) => boolean {
  const highest = new Map<string, number>();
  return (text) => {
    if (!isLedgerRecord(text) || !growing.some((name) => text.includes(name))) return true;
    const record = parseLedgerRecord(text);
    if (record[0] !== "begun") return true;
    const [, id, work] = record;
    if (work.kind !== "alarm" || !growing.includes(work.name)) return true;
    if (work.since < (highest.get(id) ?? data?.ledger.findWork(id)?.since ?? 0)) return false;
    highest.set(id, work.since);
    return true;
  };
}
