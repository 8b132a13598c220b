// The rows of one entity as plain arrays, and drawn operations on them.

import { pick, type Random, randomInteger } from "../../../core/random.ts";
import { collections, type Operation } from "./owners.ts";

const compare = (a, b) =>
  typeof a !== typeof b ? (typeof a === "number" ? -1 : 1) : a < b ? -1 : a > b ? 1 : 0;

const isWithin = (id, { gt, gte, lt, lte }) =>
  [gt, gte, lt, lte].every((bound) => bound === undefined || typeof bound === typeof id) &&
  (gt === undefined || compare(id, gt) > 0) && (gte === undefined || compare(id, gte) >= 0) &&
  (lt === undefined || compare(id, lt) < 0) && (lte === undefined || compare(id, lte) <= 0);

class Collection {
  rows = new Map();
  last = 0;

  add(row) {
    this.put(this.last + 1, row);
    return this.last;
  }

  put(id, row) {
    this.rows.set(id, row);
    if (typeof id === "number") this.last = Math.max(this.last, Math.floor(id));
  }

  get(id) {
    return this.rows.get(id);
  }

  delete(which) {
    const range = typeof which === "object" ? which : { gte: which, lte: which };
    return [...this.rows.keys()].filter((id) => isWithin(id, range) && this.rows.delete(id)).length;
  }

  list({ order = "asc", limit = 100, ...range } = {}) {
    const ids = [...this.rows.keys()].filter((id) => isWithin(id, range)).sort(compare);
    return (order === "asc" ? ids : ids.reverse()).slice(0, limit)
      .map((id) => ({ id, row: this.rows.get(id) }));
  }

  count() {
    return this.rows.size;
  }
}

export class Owner {
  exists = false;
  serial = 0;
  readonly collections = new Map<string, Collection>();

  of(name: string): Collection {
    return this.collections.getOrInsertComputed(name, () => new Collection());
  }

  /** A copy in which each row's `at` is higher by `shift`, as after an upgrade. */
  copy(shift = 0): Owner {
    const copy = Object.assign(new Owner(), { exists: this.exists, serial: this.serial });
    for (const [name, { rows, last }] of this.collections) {
      copy.of(name).last = last;
      for (const [id, row] of rows) copy.of(name).rows.set(id, { ...row, at: row.at + shift });
    }
    return copy;
  }

  run(operations: readonly Operation[]): unknown[] {
    return operations.map(([method, name, ...given]) => {
      if (method === "add" || method === "put") this.exists = true;
      if (method !== "drop") return this.of(name)[method](...given) ?? null;
      this.collections.clear();
      [this.exists, this.serial] = [false, 0];
      return null;
    });
  }
}

const letters = [...'ab !"#$~\\\0é😀'];

export function drawId(random: Random, { rows, last }: Collection) {
  const text = () =>
    Array.from({ length: randomInteger(random, 0, 2) }, () => pick(random, letters));
  return pick(random, [
    () => pick(random, [...rows.keys()]) ?? 1,
    () => randomInteger(random, 0, last + 1),
    () => randomInteger(random, 0, last + 1),
    () => randomInteger(random, -2, last) + 0.5,
    () => text().join(""),
  ])();
}

function drawRange(random: Random, collection: Collection) {
  const bounds = [pick(random, ["gt", "gte"]), pick(random, ["lt", "lte"])];
  const ids = [0, 1].map(() => drawId(random, collection)).sort(compare);
  if (random() < 0.05) ids.reverse();
  return Object.fromEntries(bounds.map((name, at) => [name, ids[at]]).filter(() => random() < 0.8));
}

export function drawRead(random: Random, owner: Owner): Operation {
  const name = pick(random, collections);
  const collection = owner.of(name);
  const page = { order: pick(random, ["asc", "desc"]), limit: pick(random, [1, 3, 100]) };
  return pick(random, [
    ["count", name],
    ["get", name, drawId(random, collection)],
    ["list", name, { ...drawRange(random, collection), ...page }],
  ]);
}

export const kinds = ["mail", "note", "", null];
export const labels = ["red", "green", "blue"];
export const words = ["alpha", "alps", "beta", "gamma"];

/** Each row has a text of its own, which begins with its number. */
export function drawRow(random: Random, number: number) {
  const some = (all: string[]) => all.filter(() => random() < 0.3);
  return {
    text: [`text ${number}.`, ...some(words)].join(" "),
    kind: pick(random, kinds),
    at: randomInteger(random, -3, 12),
    labels: some(labels),
  };
}

export function drawScript(random: Random, owner: Owner, nextRow: () => object): Operation[] {
  return Array.from({ length: randomInteger(random, 1, 6) }, () => {
    const name = pick(random, collections);
    const collection = owner.of(name);
    const several = (draw) => Array.from({ length: randomInteger(random, 1, 12) }, draw);
    const chance = random();
    if (chance < 0.25) return several(() => ["add", name, nextRow()]);
    if (chance < 0.45) {
      return several(() => ["put", name, drawId(random, collection), nextRow()]);
    }
    if (chance < 0.57) return [["delete", name, drawId(random, collection)]];
    if (chance < 0.68) return [["delete", name, drawRange(random, collection)]];
    return [chance < 0.7 ? ["drop"] : drawRead(random, owner)];
  }).flat();
}
