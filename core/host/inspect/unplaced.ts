// The entities whose place in a list is unknown: a salvage has lost their fields, or the code cannot index them. Any filter
// might have found them, so a list names them as failed. It would otherwise say that no such entity exists.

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

/** How many of them a page names, and how many characters their keys have together. */
const most = { named: 100, keysLength: 10 * placeLength };

/**
 * The first entities that a list by these fields may lack.
 *
 * @param earlier Those of the shards before this one.
 */
export function findUnplaced(
  step: Step,
  index: IndexReader,
  fields: readonly string[],
  earlier: readonly FailedEntity[] = [],
): FailedEntity[] {
  if (fields.length === 0) return [];
  let length = 0;
  return [...earlier, ...lostEntitiesOf(step), ...unindexedIn(index, fields)]
    .filter(({ key }, at) => at < most.named && (length += key.length) <= most.keysLength);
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

/** Lost entities change only when the agent restarts, and a replica never has any. */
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
