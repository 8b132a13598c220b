// Reads the tables of tables.ts. A scan compares no checksums, which would take most of its time. But
// each tally is checked as it is read, and so is each value against its tally if all of its rows are.
// scrub.ts checks the rest.

import { exactOf, exactSumOf } from "../../../core/data/exact_sum.ts";
import { storeError } from "../../../core/store.ts";
import {
  type Aggregation,
  type Candidates,
  endOf,
  type IndexedValues,
  type IndexScan,
  type IndexTotals,
  type Interval,
  intervalsOf,
  type KeyCandidates,
  onlyValueOf,
  placeOf,
  type SortOrder,
  splitPlace,
  type StoreIndex,
} from "../../../core/store_index.ts";
import type { SearchTerm } from "../../../core/text/words.ts";
import type { RunQuery } from "../database.ts";
import { type ListSchema, ScanSql } from "./scan_sql.ts";
import { type ListField, listLayout, selectField } from "./tables.ts";
import { type TokenQuery, tokenQueryOf } from "./token_query.ts";
import { sqlOfCollection } from "./indexes.ts";
import { indexPrefixOf, wordsPrefix } from "../../../core/host/index/index_rows.ts";

/** The most field names that are remembered. Callers can ask for any number of them. */
const namesMax = 1024;

/** The limits of an estimate: the most entities in a scan whose size is estimated, and the largest factor of error. */
const guessed = { entitiesMax: 1024, errorMax: 8 };

const unfiltered = { conditions: [], terms: [], order: [], from: "" } as const;

/** The index of one version of a store that has the tables. */
export class SqliteIndex implements StoreIndex, ListSchema {
  readonly version: unknown = this;
  readonly isComplete: boolean;
  readonly wordsPrefix: string;
  readonly #path: string;
  readonly #query: RunQuery;
  readonly #fields = new Map<string, ListField | undefined>();
  readonly #tokenQueries = new WeakMap<readonly SearchTerm[], TokenQuery>();
  #total: number | undefined;
  /** The fields for which SQLite's own sum was inexact, and is not tried again. */
  readonly #inexactFields = new Set<string>();

  /** @param collection Undefined for the index of the entities. */
  constructor(path: string, query: RunQuery, collection?: string) {
    this.#path = path;
    this.#query = collection === undefined
      ? query
      : (sql, ...values) => query(sqlOfCollection(sql, collection), ...values);
    this.wordsPrefix = indexPrefixOf(collection) + wordsPrefix;
    this.isComplete = this.#query("select 1 from list_build").length === 0;
  }

  fieldOf(name: string): ListField | undefined {
    if (this.#fields.size > namesMax) this.#fields.clear();
    return this.#fields.getOrInsertComputed(name, () => {
      const [row] = this.#query(selectField, JSON.stringify(name));
      return row && { id: Number(row[0]), hasColumn: !!row[1], hasArrays: !!row[2] };
    });
  }

  tokenQueryOf(terms: readonly SearchTerm[]): TokenQuery {
    return this.#tokenQueries.getOrInsertComputed(terms, () => tokenQueryOf(this.#query, terms));
  }

  fields(limit: number): string[] {
    return this.#query("select name from list_field order by name limit ? + 0", limit)
      .map(([name]) => JSON.parse(String(name)));
  }

  tallies(field: string, [low, high]: Interval, limit: number): [string, number][] {
    const id = this.fieldOf(field)?.id;
    return id === undefined ? [] : this.#talliesOf(id, [low, high], limit);
  }

  #talliesOf(id: number, [low, high]: Interval, limit: number): [string, number][] {
    const sql = `select value, count, checksum from list_tally
      where field = ? and value >= ? and value < ? order by value limit ? + 0`;
    return this.#query(sql, id, low, high, limit).map(([value, count, checksum]) => {
      const isSound = typeof value === "string" && Number(count) > 0 && count === -Number(checksum);
      if (!isSound) throw storeError(this.#path, "a tally of its index has a wrong checksum");
      return [value, Number(count)];
    });
  }

  #tallyOf(value: KeyCandidates["value"]): number {
    if (value === undefined) {
      return this.#total ??= this.#talliesOf(listLayout.totalField, ["", " "], 1)[0]?.[1] ?? 0;
    }
    return this.tallies(value.field, [value.sortKey, endOf(value.sortKey)], 1)[0]?.[1] ?? 0;
  }

  count(candidates: Candidates, most: number): number {
    if (candidates.kind === "keys") {
      const count = this.#tallyOf(candidates.value);
      if (count > 0 || this.keyAt({ ...candidates, from: "" }, 0) === undefined) return count;
      throw storeError(this.#path, "its index lacks a tally");
    }
    if (candidates.kind === "words") return this.#countMatches(candidates.terms, most);
    if (!candidates.isNegated) return this.#countValues(candidates, most);
    // The rows of the other values find all entities without these, if each has exactly one value.
    const { field, sortKeys } = candidates;
    if (sortKeys === undefined || this.fieldOf(field)?.hasArrays) return Infinity;
    const count = this.#tallyOf(undefined) - this.#countValues({ field, sortKeys }, Infinity);
    if (count > most) return count;
    const others = this.#countValues({ field, intervals: intervalsOf(candidates) }, most);
    return others === count ? count : Infinity;
  }

  #countValues({ field, sortKeys, intervals = [] }: IndexedValues, most: number): number {
    const id = this.fieldOf(field)?.id ?? null;
    if (sortKeys !== undefined) {
      const sql = `select total(count) from list_tally
        where field = ? and value in (select value from json_each(?))`;
      return Number(this.#query(sql, id, JSON.stringify([...sortKeys]))[0]?.[0]);
    }
    const sql = `select count(*) from
      (select 1 from list_value where field = ? and value >= ? and value < ? limit ? + 0)`;
    return intervals.reduce(
      (sum, [low, high]) => sum + Number(this.#query(sql, id, low, high, most + 1)[0]?.[0]),
      0,
    );
  }

  /**
   * Estimates how many entities match. A query of FTS5 takes as long as a short scan, so while a wrong choice costs
   * little, the words are assumed to be independent.
   */
  #countMatches(terms: readonly SearchTerm[], most: number): number {
    const { expression, counts } = this.tokenQueryOf(terms);
    const countMax = Math.min(...counts);
    if (countMax <= most || expression === undefined) return countMax;
    if (most < guessed.entitiesMax) {
      const total = this.#tallyOf(undefined);
      const likely = counts.reduce((likely, count) => likely * count / total, total);
      if (likely > most || countMax <= guessed.errorMax * most) return Math.ceil(likely);
    }
    const sql = "select count(*) from (select 1 from list_token(?) limit ? + 0)";
    return Number(this.#query(sql, expression, most + 1)[0]?.[0]);
  }

  keyAt(range: KeyCandidates, offset: number): string | undefined {
    const sql = new ScanSql(this, { ...unfiltered, candidates: range });
    const text = `select v.key ${sql.clauses} order by v.key limit 1 offset ${
      sql.bind(offset)
    } + 0`;
    return this.#query(text, ...sql.values)[0]?.[0] as string | undefined;
  }

  valueAt(
    { field, isDescending }: SortOrder[number],
    [low, high]: Interval,
    offset: number,
  ): string | undefined {
    const sql = `select value from list_value where field = ? and value >= ? and value < ?
      order by value ${isDescending ? "desc" : ""} limit 1 offset ? + 0`;
    const id = this.fieldOf(field)?.id ?? null;
    return this.#query(sql, id, low, high, offset)[0]?.[0] as string | undefined;
  }

  places(scan: IndexScan, limit: number): string[] {
    const { order } = scan;
    const sql = new ScanSql(this, scan);
    const columns = [...sql.sortKeys, "v.key"];
    const ordering = columns.map((column, at) =>
      order[at]?.isDescending ? `${column} desc` : column
    );
    // No place has a line feed, and one string arrives much faster than many rows.
    const text = `select group_concat(place, char(10)) from (select ${columns.join(" || ")} as place
      ${sql.clauses} order by ${ordering} limit ${sql.bind(limit)} + 0)`;
    const [joined] = this.#query(text, ...sql.values)[0] as [string | null];
    const rows = joined?.split("\n") ?? [];
    if (rows.length < limit) this.#confirmCount(scan, rows.length);
    if (!order.some(({ isDescending }) => isDescending)) return rows;
    const ascending = order.map(({ field }) => ({ field, isDescending: false }));
    return rows.map((row) => {
      const { sortKeys, rowKey } = splitPlace(ascending, row);
      return placeOf(order, sortKeys, rowKey);
    });
  }

  /** Compares what a scan has found with a tally, if it must have found all entities of one value. */
  #confirmCount({ candidates, conditions, terms, from }: IndexScan, count: number): void {
    if (candidates.kind !== "keys" || candidates.through !== undefined) return;
    if (candidates.from + from !== "" || terms.length > 0) return;
    const values = [candidates.value, ...conditions.map((each) => onlyValueOf(each) ?? null)]
      .filter((value) => value !== undefined);
    if (values.length > 1 || values[0] === null || this.#tallyOf(values[0]) === count) return;
    throw storeError(this.#path, "its index disagrees with a tally");
  }

  totals(
    scan: IndexScan,
    { by, sum }: Aggregation,
    except: readonly string[],
  ): IndexTotals | undefined {
    const field = by ?? sum;
    const id = field === undefined ? 0 : this.fieldOf(field)?.id ?? 0;
    if (id > listLayout.columnsMax) return undefined;
    const sql = new ScanSql(this, scan, except);
    const totals = sum === undefined ? this.#counted(sql, by) : this.#summed(sql, sum);
    if (except.length === 0) this.#confirmCount(scan, totals.count);
    return totals;
  }

  #counted(sql: ScanSql, by: string | undefined): IndexTotals {
    const result = by === undefined ? "null" : `group_concat(${sql.columnOf(by)}, '')`;
    const [count, found] =
      this.#query(`select count(*), ${result} ${sql.clauses}`, ...sql.values)[0] ?? [];
    const counts = countSortKeys(typeof found === "string" ? found : "");
    return { count: Number(count), sum: 0n, counts };
  }

  /**
   * Sums a field exactly. SQLite's own sum is rounded, so it would depend on where a slice ends. But it is exact for up
   * to 2^21 integers below 2^32, and takes about half the time of returning them.
   */
  #summed(sql: ScanSql, field: string): IndexTotals {
    const column = sql.columnOf(field, "n");
    if (!this.#inexactFields.has(field)) {
      const isOther = `${column} != ${column} % ${2 ** 32}`;
      const results = `count(*), total(${column}), count(*) filter (where ${isOther})`;
      const [count, total, others] =
        this.#query(`select ${results} ${sql.clauses}`, ...sql.values)[0] ?? [];
      if (Number(others) === 0 && Number(count) <= 2 ** 21) {
        return { count: Number(count), sum: exactOf(Number(total)), counts: new Map() };
      }
      this.#inexactFields.add(field);
    }
    const rows = this.#query(`select ${column} ${sql.clauses}`, ...sql.values);
    const sum = exactSumOf(rows.map((row) => Number(row[0])));
    return { count: rows.length, sum, counts: new Map() };
  }
}

/** Counts sort keys that follow one another. That takes less time than SQLite's `group by`, which sorts. */
function countSortKeys(text: string): Map<string, number> {
  const counts = new Map<string, number>();
  for (let at = 0, end; (end = text.indexOf(" ", at) + 1) > 0;) {
    const sortKey = text.slice(at, end);
    let count = 1;
    // Neighbours often have the same value, and a comparison is cheaper than a lookup.
    for (at = end; text.startsWith(sortKey, at); at += sortKey.length) count++;
    counts.set(sortKey, (counts.get(sortKey) ?? 0) + count);
  }
  return counts;
}
