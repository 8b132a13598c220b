// An index in memory. It serves the stores that have no file, and the changes that any store still
// lacks. It sorts and tallies a field only once a call needs that, and has no lookup by words or by
// a negation.

import { exactOf } from "../../data/exact_sum.ts";
import { assert } from "../../error.ts";
import { keyAfter } from "../../store.ts";
import {
  type Aggregation,
  type Candidates,
  endOf,
  type IndexScan,
  type IndexTotals,
  type Interval,
  intervalsOf,
  type KeyCandidates,
  type SortOrder,
  type StoreIndex,
} from "../../store_index.ts";
import { SortedMap } from "../rows/sorted_map.ts";
import { type IndexEntry, passes, placeOfEntry, summandOf } from "./index_entry.ts";

/** The values of one field. */
interface Section {
  /** A row for each value of each entity: its sort key, and then the entity's key. */
  readonly rows: SortedMap<"">;
  readonly tallies: SortedMap<number>;
}

const emptySection: Section = { rows: new SortedMap(), tallies: new SortedMap() };

/** A sort key has its only space at its end. */
const keyOfRow = (row: string): string => row.slice(row.indexOf(" ") + 1);

/** How many keys are listed at once, by a scan that may end early. */
const listedAtOnce = 64;

export class MemoryIndex implements StoreIndex {
  readonly isComplete: boolean;
  #version = 0;
  readonly #entries = new SortedMap<IndexEntry>();
  /** How many entities have each field. */
  readonly #holders = new Map<string, number>();
  readonly #sections = new Map<string, Section>();

  constructor(isComplete = true) {
    this.isComplete = isComplete;
  }

  get version(): number {
    return this.#version;
  }

  get size(): number {
    return this.#entries.size;
  }

  get(rowKey: string): IndexEntry | undefined {
    return this.#entries.get(rowKey);
  }

  keys(from: string, limit: number): string[] {
    return this.#entries.keys(from, limit);
  }

  /** Adds or replaces an entity. Undefined removes it. */
  set(rowKey: string, entry: IndexEntry | undefined): void {
    const before = this.#entries.get(rowKey);
    if (before === entry) return;
    this.#version++;
    if (entry === undefined) this.#entries.delete(rowKey);
    else this.#entries.set(rowKey, entry);
    if (entry !== undefined) this.#changeValues(rowKey, entry, before, 1);
    if (before !== undefined) this.#changeValues(rowKey, before, entry, -1);
  }

  /** Adds or removes the values that `entry` has and `other` lacks. */
  #changeValues(rowKey: string, entry: IndexEntry, other: IndexEntry | undefined, by: 1 | -1) {
    for (const [field, sortKeys] of entry.sortKeys) {
      const others = other?.sortKeys.get(field);
      if (others === undefined) addTo(this.#holders, field, by);
      if (!this.#holders.has(field)) this.#sections.delete(field);
      const section = this.#sections.get(field);
      if (section === undefined) continue;
      const kept = new Set(others);
      for (const sortKey of sortKeys) if (!kept.has(sortKey)) change(section, sortKey, rowKey, by);
    }
  }

  #sectionOf(field: string): Section {
    if (!this.#holders.has(field)) return emptySection;
    return this.#sections.getOrInsertComputed(field, () => {
      const section: Section = { rows: new SortedMap(), tallies: new SortedMap() };
      for (const [rowKey, { sortKeys }] of this.#entries.entries()) {
        for (const sortKey of sortKeys.get(field) ?? []) change(section, sortKey, rowKey, 1);
      }
      return section;
    });
  }

  fields(limit: number): string[] {
    return [...this.#holders.keys()].sort().slice(0, limit);
  }

  tallies(field: string, [low, below]: Interval, limit: number): [string, number][] {
    const { tallies } = this.#sectionOf(field);
    return tallies.keys(low, limit, { below }).map((each) => [each, tallies.get(each) ?? 0]);
  }

  count(candidates: Candidates, most: number): number {
    if (candidates.kind === "words") return Infinity;
    if (candidates.kind === "keys") {
      const { value } = candidates;
      return value ? this.#sectionOf(value.field).tallies.get(value.sortKey) ?? 0 : this.size;
    }
    if (candidates.isNegated) return Infinity;
    let count = 0;
    for (const interval of intervalsOf(candidates)) {
      for (const [, more] of this.tallies(candidates.field, interval, most + 1)) count += more;
      if (count > most) break;
    }
    return count;
  }

  keyAt(range: KeyCandidates, offset: number): string | undefined {
    return this.#keysIn(range, range.from, offset + 1)[offset];
  }

  valueAt(
    { field, isDescending }: SortOrder[number],
    [low, below]: Interval,
    offset: number,
  ): string | undefined {
    const row = this.#sectionOf(field).rows.keys(low, offset + 1, { below, isDescending })[offset];
    return row?.slice(0, row.indexOf(" ") + 1);
  }

  places(scan: IndexScan, limit: number): string[] {
    const isSorted = scan.order.length === 0 && scan.candidates.kind === "keys";
    const places: string[] = [];
    for (const [place] of this.#matches(scan)) if (places.push(place) === limit && isSorted) break;
    return isSorted ? places : places.sort().slice(0, limit);
  }

  /** @param below The place at which to end. */
  totals(
    scan: IndexScan,
    wanted: Aggregation,
    except: readonly string[],
    below?: string,
  ): IndexTotals {
    const totals: IndexTotals = { count: 0, sum: 0n, counts: new Map() };
    const skipped = new Set(except);
    for (const [place, rowKey, entry] of this.#matches(scan)) {
      if (skipped.has(rowKey) || (below !== undefined && place >= below)) continue;
      addEntry(totals, entry, wanted);
    }
    return totals;
  }

  *#matches(scan: IndexScan): Generator<[place: string, rowKey: string, IndexEntry], void> {
    const { candidates, conditions, terms, order, from } = scan;
    const filter = candidates.kind === "words"
      ? { conditions, terms: [...terms, ...candidates.terms] }
      : scan;
    assert(candidates.kind !== "values" || !candidates.isNegated, "a scan has what was counted");
    for (const rowKey of this.#keysOf(candidates)) {
      const entry = this.#entries.get(rowKey);
      if (entry === undefined || !passes(entry, filter)) continue;
      const place = placeOfEntry(order, rowKey, entry);
      if (place >= from) yield [place, rowKey, entry];
    }
  }

  *#keysOf(candidates: Candidates): Generator<string, void> {
    if (candidates.kind === "words") return yield* this.#entries.keys("", Infinity);
    if (candidates.kind === "values") {
      const { rows } = this.#sectionOf(candidates.field);
      const all = intervalsOf(candidates)
        .flatMap(([low, below]) => rows.keys(low, Infinity, { below }));
      return yield* new Set(all.map(keyOfRow));
    }
    for (let { from } = candidates;;) {
      const keys = this.#keysIn(candidates, from, listedAtOnce);
      yield* keys;
      const last = keys[listedAtOnce - 1];
      if (last === undefined) return;
      from = keyAfter(last);
    }
  }

  #keysIn({ value, through }: KeyCandidates, from: string, limit: number): string[] {
    const below = through === undefined ? undefined : keyAfter(through);
    if (value === undefined) {
      return this.#entries.keys(from, limit, below === undefined ? undefined : { below });
    }
    const { field, sortKey } = value;
    const range = { below: below === undefined ? endOf(sortKey) : sortKey + below };
    return this.#sectionOf(field).rows.keys(sortKey + from, limit, range).map(keyOfRow);
  }
}

/** Adds one entity to some totals. */
export function addEntry(totals: IndexTotals, entry: IndexEntry, { by, sum }: Aggregation): void {
  totals.count++;
  if (sum !== undefined) totals.sum += exactOf(summandOf(entry.row.fields, sum) ?? 0);
  if (by === undefined) return;
  for (const sortKey of entry.sortKeys.get(by) ?? []) addTo(totals.counts, sortKey, 1);
}

function change({ rows, tallies }: Section, sortKey: string, rowKey: string, by: 1 | -1): void {
  if (by === 1) rows.set(sortKey + rowKey, "");
  else rows.delete(sortKey + rowKey);
  addTo(tallies, sortKey, by);
}

/** Changes a count, and keeps none that is 0. */
export function addTo(
  counts: Map<string, number> | SortedMap<number>,
  key: string,
  change: number,
): void {
  const count = (counts.get(key) ?? 0) + change;
  if (count === 0) counts.delete(key);
  else counts.set(key, count);
}
