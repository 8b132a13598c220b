// Drawn lists and counts of rows, and their results by a plain filter and sort of the model.

import { pick, type Random, randomInteger } from "../../../core/random.ts";
import { compareValues, hasWords, matches } from "../../../sim/checks/plain_list.ts";
import { drawId, kinds, labels, type Owner, words } from "./model.ts";
import { type Code, collections, listOptionsOf } from "./owners.ts";

export type Owners = ReadonlyMap<string, Owner>;

/** The rows that a query finds, in its order, each with its index fields. */
export function findRows(owners: Owners, code: Code, { rows: name, search, orderBy = {}, where }) {
  const { index } = listOptionsOf(code, name);
  const order = [...Object.entries(orderBy), ["key", "asc"], ["id", "asc"]];
  const compare = (a, b) =>
    order.map(([field, direction]) =>
      compareValues(a.fields[field], b.fields[field]) * (direction === "asc" ? 1 : -1)
    ).find((sign) => sign !== 0) ?? 0;
  return [...owners]
    .flatMap(([key, owner]) =>
      Array.from(owner.of(name).rows, ([id, row]) => (
        { key, id, row, fields: { ...index?.(row), key, id } }
      ))
    )
    .filter(({ row, fields }) => matches(fields, { where }) && hasWords(row.text, search ?? ""))
    .sort(compare);
}

export class Queries {
  constructor(readonly random: Random, readonly owners: Owners, readonly code: Code) {}

  list() {
    const { random } = this;
    const filter = this.#filter();
    const { rows, where } = filter;
    const hasOneOwner = typeof where.key === "string" || where.key?.in?.length === 1;
    const { sortable } = listOptionsOf(this.code, rows);
    const fields = sortable ? ["id", "at", "at", "kind"] : hasOneOwner ? ["id"] : [];
    const orders = Array.from(
      { length: pick(random, [0, 1, 1, 1, 2]) },
      () => [pick(random, fields), pick(random, ["asc", "desc"])],
    ).filter(([field]) => field !== undefined);
    return { ...filter, ...orders.length > 0 && { orderBy: Object.fromEntries(orders) } };
  }

  count() {
    const filter = this.#filter();
    const withIndex = [{ by: "kind" }, { by: "labels" }, { by: "band" }, { sum: "at" }, {
      sum: "id",
    }];
    const totals = [{}, {}, { by: "key" }, ...this.#hasIndex(filter.rows) ? withIndex : []];
    return { ...filter, ...pick(this.random, totals) };
  }

  #hasIndex(rows: string): boolean {
    return listOptionsOf(this.code, rows).index !== undefined;
  }

  /** Without an index, a filter can name entities, and then ids. */
  #filter() {
    const { random, owners } = this;
    const rows = pick(random, [...collections, "log"]);
    const keys = [...owners.keys()];
    const key = pick(random, keys.slice(0, random() < 0.6 ? 2 : undefined));
    const some = { in: [key, "absent", ...keys.filter(() => random() < 0.3)] };
    const hasIndex = this.#hasIndex(rows);
    const where = pick(random, [{}, {}, { key }, { key: { in: [key] } }, { key: some }]);
    if (hasIndex && random() < 0.05) where.key = { not: key };
    const add = (field: string, chance: number, draw: () => unknown, isSortable = false) => {
      if (random() < chance) where[field] = this.#condition(draw, isSortable);
    };
    const canHaveIds = hasIndex || "key" in where;
    add("id", canHaveIds ? 0.3 : 0, () => drawId(random, owners.get(key).of(rows)), true);
    if (!hasIndex) return { rows, where };
    add("kind", 0.4, () => pick(random, kinds));
    add("at", 0.25, () => randomInteger(random, -3, 14), true);
    add("band", 0.15, () => randomInteger(random, 0, 2));
    add("labels", 0.15, () => pick(random, labels));
    const search = pick(random, [...words, "al", "text", "beta al", "text 1"]);
    return { rows, where, ...random() < 0.25 && { search } };
  }

  #condition(draw: () => unknown, isSortable: boolean): unknown {
    const { random } = this;
    const [value, other] = [draw(), draw()];
    if (!isSortable || random() < 0.3) {
      return pick(random, [value, value, value, { in: [value, other] }, { not: value }]);
    }
    const [low, high] = [value, other].sort(compareValues);
    const lower = { [pick(random, ["gt", "gte"])]: low };
    const upper = { [pick(random, ["lt", "lte"])]: high };
    return pick(random, [
      lower,
      upper,
      typeof low === typeof high ? { ...lower, ...upper } : lower,
    ]);
  }
}
