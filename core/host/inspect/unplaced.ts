// Finds the entities whose position in a list is unknown: the salvage of a damaged store has lost
// their fields, or the code cannot index them. They might match any filter, so a list reports them
// as failed. Omitting them would claim that no such entity exists.

import { anyField } from "../../definitions/index_code.ts";
import type { FailedEntity } from "../../messages/inspection.ts";
import { keysIn, textOfRowKey } from "../../store.ts";
import { dataOf, type Step, volatilePart } from "../step.ts";
import { noFields, unindexedPrefixOf } from "../index/index_rows.ts";
import { lostPrefix } from "../store/lost_rows.ts";
import { baseOf } from "../store/overlay.ts";
import type { IndexReader } from "./index_reader.ts";
import { findItems, placeLength } from "./pages.ts";
import { seekIn, unionOf } from "./seeks.ts";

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
  if (fields.length === 0) return [];
  return firstUnplaced([...earlier, ...lostEntitiesOf(step), ...unindexedIn(index, fields)]);
}

/** As many of these entities as a page reports. */
export function firstUnplaced(all: readonly FailedEntity[]): FailedEntity[] {
  let length = 0;
  return all.filter(({ key }, at) => at < most.named && (length += key.length) <= most.keysLength);
}

function unindexedIn(index: IndexReader, fields: readonly string[]): FailedEntity[] {
  if (!index.hasUnindexed) return [];
  const why = "the code cannot index it, so it may belong in this list";
  const seeks = [anyField, ...fields].map((field) =>
    seekIn(index.rowsWith(unindexedPrefixOf("unknown", field)), most.named)
  );
  const itemAt = (rowKey: string) =>
    index.isUnindexed(rowKey) ? { key: shownKey(rowKey), code: "threw", why } : undefined;
  const { items } = findItems({ seeks: [unionOf(seeks)], itemAt }, { from: "", limit: most.named });
  return items.map(([, item]) => item);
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
