// The rows that a reader of a feed has put together. It shares no code with the store's ranges.

import type { RowId, RowRange } from "../../core/contract/rows.ts";
import type { RowList } from "../../core/messages/list_types.ts";
import type { RowEvent } from "../../core/messages/subscribing.ts";
import { differenceOf } from "../../core/text/difference.ts";

type Page = RowList["rows"];

const isWithin = (id: RowId, range: RowRange): boolean => {
  const { gt, gte = id, lt, lte = id } = range;
  return Object.values(range).every((bound) => typeof bound === typeof id) &&
    id >= gte && id <= lte && (gt === undefined || id > gt) && (lt === undefined || id < lt);
};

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
  differenceFrom(stored: Page): string | undefined {
    const rest = new Map(this.#entities.entries().map(([key, own]) => [key, new Map(own)]));
    for (const { key, id, row } of stored) {
      const name = `the row ${JSON.stringify(id)} of ${key}`;
      const own = rest.get(key)?.get(id);
      if (!rest.get(key)?.delete(id)) return `lacks ${name}`;
      if (differenceOf(own, row) !== undefined) return `has ${name} as it was`;
    }
    const [key, extra] = rest.entries().find(([, { size }]) => size > 0) ?? [];
    return extra && `still has the row ${JSON.stringify([...extra.keys()][0])} of ${key}`;
  }
}
