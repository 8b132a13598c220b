// Finds the entities whose position in a list is unknown: the salvage of a damaged store has lost
// their fields, or the code cannot index them. They might match any filter, so a list reports them
// as failed, and a count is refused. Omitting them would claim that no such entity exists.

import { anyField } from "../../definitions/index_code.ts";
import { namedKeys, withEntities } from "../../messages/failure.ts";
import type { FailedEntity } from "../../messages/inspection.ts";
import { keysIn, textOfRowKey } from "../../store.ts";
import { dataOf, type Step, volatilePart } from "../step.ts";
import { noFields, unindexedPrefixOf } from "../index/index_rows.ts";
import { lostPrefix } from "../store/lost_rows.ts";
import { baseOf } from "../store/overlay.ts";
import type { IndexReader } from "./index_reader.ts";
import { findItems, placeLength } from "./pages.ts";
import { InspectionRefusal } from "./refusal.ts";
import { seekAmong, seekIn, unionOf } from "./seeks.ts";
import { ownRowFields } from "../../contract/rows.ts";
import { placeOfRow } from "../records/owned_head.ts";
import { valueOfSortKey } from "../../data/sort_key.ts";
import { ownerOf } from "../../contract/owned_keys.ts";

/** How many entities with unknown fields a page reports, and the total length of their keys. */
const most = { named: 100, keysLength: 10 * placeLength };

/**
 * The first entities that a list may be missing, because their values of `fields` are unknown.
 *
 * @param earlier The entities that the shards before this one have reported.
 */
export function findUnplaced(
  step: Step,
  index: IndexReader,
  fields: readonly string[],
  earlier: readonly FailedEntity[] = [],
): FailedEntity[] {
  if (index.collection !== undefined) {
    const unknown = fields.filter((field) => !ownRowFields.includes(field));
    return firstUnplaced([...earlier, ...unknown.length === 0 ? [] : unindexedIn(index, unknown)]);
  }
  if (fields.length === 0) return [];
  return firstUnplaced([...earlier, ...lostEntitiesOf(step), ...unindexedIn(index, fields)]);
}

/** As many of these entities as a page reports. */
export function firstUnplaced(all: readonly FailedEntity[]): FailedEntity[] {
  let length = 0;
  return all.filter(({ key }, at) => at < most.named && (length += key.length) <= most.keysLength);
}

/** @throws {Refusal} `indexing` if an entity's value of one of these fields is unknown. */
export function requirePlaced(step: Step, index: IndexReader, fields: readonly string[]): void {
  const unplaced = findUnplaced(step, index, fields);
  if (unplaced.length === 0) return;
  const lost = unplaced.filter(({ code }) => code === "lost");
  const [cause, entities] = lost.length > 0
    ? ["damage to the store has lost entities; restore or drop them", lost]
    : [unindexedCause, unplaced];
  const why = `the count is unknown, since ${cause}`;
  throw new InspectionRefusal(
    withEntities(why, namedKeys(entities.map(({ key }) => key))),
    "indexing",
  );
}

/** Why the index cannot answer while it has unindexed entities, and what to do. */
export const unindexedCause = "the code cannot index some entities; deploy corrected code";

/** The row keys of the first unindexed entities whose value of one of these fields is unknown. */
export function findUnknown(
  index: IndexReader,
  fields: readonly string[],
  limit: number,
): string[] {
  if (!index.hasUnindexed) return [];
  const seeks = [anyField, ...fields].map((field) =>
    seekIn(index.rowsWith(unindexedPrefixOf("unknown", field)), limit)
  );
  seeks.push(seekAmong(index.recentUnindexed));
  const { collection } = index;
  const itemAt = (rowKey: string) =>
    index.isUnknown(rowKey, fields) && !collection?.isHidden(rowKey) ? rowKey : undefined;
  // The rows of repaired entities stay until their flush, and must not end the search early.
  const limits = { from: "", limit, budget: Infinity };
  const scan = { seeks: [unionOf(seeks), ...collection ? [collection.ownedKeys] : []], itemAt };
  return findItems(scan, limits).items.map(([, rowKey]) => rowKey);
}

function unindexedIn(index: IndexReader, fields: readonly string[]): FailedEntity[] {
  return findUnknown(index, fields, most.named).map((rowKey) => {
    const key = textOfRowKey(rowKey);
    const row = index.collection && placeOfRow(key);
    const what = row ? `row ${JSON.stringify(valueOfSortKey(row.position))} of ${row.name}` : "it";
    const why = `the code cannot index ${what}, so it may belong in this list`;
    return { key: row ? ownerOf(key) : shownKey(rowKey), code: "threw", why };
  });
}

/**
 * The entities whose data were lost in a salvage. They are cached, since they change only when the
 * agent restarts. A replica never has any.
 */
function lostEntitiesOf(step: Step): readonly FailedEntity[] {
  const { group, rows, index } = baseOf(dataOf(step));
  if (group !== undefined) return [];
  return volatilePart(step, "ovid.lost", () => {
    const prefix = `${lostPrefix}entity `;
    const why = "its data were lost by damage to the store, so it may belong in this list";
    const rowKeys = keysIn(rows, "meta", prefix).map((note) => note.slice(prefix.length))
      .filter((rowKey) => index.textOf(rowKey) === noFields);
    const failed = rowKeys.map((rowKey) => ({ key: shownKey(rowKey), code: "lost", why }));
    return failed.take(most.named).toArray();
  });
}

const shownKey = (rowKey: string): string => textOfRowKey(rowKey).slice(0, placeLength);
