// The entities that a salvage has lost together with their fields. Any filter might have found them, so a list names them
// as failed. It would otherwise say that no such entity exists.

import type { FailedEntity } from "../../messages/inspection.ts";
import { keysIn, textOfRowKey } from "../../store.ts";
import { dataOf, type Step, volatilePart } from "../step.ts";
import { noFields } from "../store/index_rows.ts";
import { lostPrefix } from "../store/lost_rows.ts";
import { baseOf } from "../store/overlay.ts";
import { placeLength } from "./pages.ts";

const namedMax = 10;

/** The first few of them. They change only when the agent restarts, and a replica never has any. */
export function lostEntitiesOf(step: Step): readonly FailedEntity[] {
  const { group, rows, index } = baseOf(dataOf(step));
  if (group !== undefined) return [];
  return volatilePart(step, "ovid.lost", () => {
    const prefix = `${lostPrefix}entity `;
    const why = "its data were lost by damage to the store, so it may belong in this list";
    const rowKeys = keysIn(rows, "meta", prefix).map((note) => note.slice(prefix.length))
      .filter((rowKey) => index.textOf(rowKey) === noFields);
    return Array.from(rowKeys.take(namedMax), (rowKey) => {
      return { key: textOfRowKey(rowKey).slice(0, placeLength), code: "lost", why };
    });
  });
}
