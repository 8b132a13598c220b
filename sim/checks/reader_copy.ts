// The rows that a reader of a feed has put together. It shares no code with the store's ranges.

import type { RowId, RowRange } from "../../core/contract/rows.ts";
import type { RowList } from "../../core/messages/list_types.ts";
import type { RowEvent } from "../../core/messages/subscribing.ts";
import { differenceOf } from "../../core/text/difference.ts";

type Page = RowList["rows"];

/** Numbers come before strings, and strings are in the order of their code points. */
function compareIds(a: RowId, b: RowId): number {
  if (typeof a === "number") return typeof b === "number" ? a - b : -1;
  if (typeof b === "number") return 1;
  const [first, second] = [a, b].map((id) => Array.from(id, (each) => each.codePointAt(0) ?? 0));
  const at = first?.findIndex((point, index) => point !== second?.[index]) ?? -1;
  return at < 0 ? a.length - b.length : (first?.[at] ?? 0) - (second?.[at] ?? -1);
}

const isWithin = (id: RowId, { gt, gte, lt, lte }: RowRange): boolean =>
  (gt === undefined || compareIds(id, gt) > 0) && (gte === undefined || compareIds(id, gte) >= 0) &&
  (lt === undefined || compareIds(id, lt) < 0) && (lte === undefined || compareIds(id, lte) <= 0);

export class ReaderCopy {
  readonly #entities = new Map<string, Map<RowId, unknown>>();

  /** Takes a list of all rows of some entities. */
  replace(keys: readonly string[], page: Page): void {
    for (const key of keys) this.#entities.set(key, new Map());
    for (const { key, id, row } of page) this.#entities.get(key)?.set(id, row);
  }

  apply(event: Exclude<RowEvent, { readonly type: "ovid.missed" }>): void {
    const own = this.#entities.getOrInsertComputed(event.key, () => new Map());
    if (event.type === "row") own.set(event.id, event.row);
    else if (event.type === "deleted") own.delete(event.id);
    else for (const id of own.keys()) if (isWithin(id, event.range)) own.delete(id);
  }

  /** Says how the copy differs from the stored rows; undefined if it does not. */
  differenceFrom(stored: Page, comparesValues: boolean): string | undefined {
    const rest = new Map(this.#entities.entries().map(([key, own]) => [key, new Map(own)]));
    for (const { key, id, row } of stored) {
      const name = `the row ${JSON.stringify(id)} of ${key}`;
      const own = rest.get(key)?.get(id);
      if (!rest.get(key)?.delete(id)) return `lacks ${name}`;
      if (comparesValues && differenceOf(own, row) !== undefined) return `has ${name} as it was`;
    }
    const [key, extra] = rest.entries().find(([, { size }]) => size > 0) ?? [];
    return extra && `still has the row ${JSON.stringify([...extra.keys()][0])} of ${key}`;
  }
}
