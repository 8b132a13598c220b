// Writes the SQL of a scan over the tables of tables.ts. The host has chosen the candidates, so
// `cross join` fixes the order of the tables. Each value is a parameter, and never part of the text.

import { missingSortKey } from "../../../core/data/sort_key.ts";
import {
  type Candidates,
  type FieldCondition,
  type IndexedValues,
  type IndexScan,
  intervalsOf,
  splitPlace,
} from "../../../core/store_index.ts";
import { patternOf, type SearchTerm } from "../../../core/text/words.ts";
import { type ListField, listLayout } from "./tables.ts";
import type { TokenQuery } from "./token_query.ts";

/** What a scan needs to know of the tables. */
export interface ListSchema {
  /** The prefix of the key in a `words` row. */
  readonly wordsPrefix: string;
  fieldOf(name: string): ListField | undefined;
  tokenQueryOf(terms: readonly SearchTerm[]): TokenQuery;
}

/** The most values that are each looked up for an entity, if its field has no column. */
const lookupsMax = 8;

export class ScanSql {
  /** The values of the parameters. */
  readonly values: unknown[] = [];
  /** The expression for the sort key of each field of the order. */
  readonly sortKeys: readonly string[];
  readonly #schema: ListSchema;
  readonly #conditions: string[] = [];
  /** The table of the candidates, which has the alias `v` and the column `key`. */
  readonly #candidates: string;
  /** The alias of `list_entity`. */
  readonly #entity: string;
  /** The field whose sort key is `v.value`. */
  #ownField: string | undefined;
  #readsEntity = false;

  constructor(schema: ListSchema, scan: IndexScan, except: readonly string[] = []) {
    const { candidates, conditions, terms, order } = scan;
    this.#schema = schema;
    this.#entity = candidates.kind === "keys" && candidates.value === undefined ? "v" : "e";
    this.#candidates = this.#tableOf(candidates);
    const sortKeyOf = (field: string) =>
      field === this.#ownField ? "v.value" : `ifnull(${this.columnOf(field)}, '${missingSortKey}')`;
    this.sortKeys = order.map(({ field }) => sortKeyOf(field));
    this.#conditions.push(...conditions.map((condition) => this.#conditionOf(condition)));
    if (scan.from !== "") this.#conditions.push(this.#startOf(scan));
    if (except.length > 0) this.#conditions.push(`v.key not in ${this.#listOf(except)}`);
    const unchecked = candidates.kind === "words"
      ? [...terms, ...schema.tokenQueryOf(candidates.terms).unchecked]
      : terms;
    if (unchecked.length > 0) this.#conditions.push(this.#hasTerms(unchecked));
  }

  /** The clauses `from` and `where`. Read this last, since any column may need a join. */
  get clauses(): string {
    const isJoined = this.#readsEntity && this.#entity === "e";
    const join = isJoined ? " cross join list_entity e on e.key = v.key" : "";
    return `from ${this.#candidates}${join} where ${this.#conditions.join(" and ") || "true"}`;
  }

  /** Adds a parameter, and returns its name. */
  bind(value: unknown): string {
    return `?${this.values.push(value)}`;
  }

  /** The column of a field with its sort keys (`c`), or with its number (`n`). */
  columnOf(name: string, kind: "c" | "n" = "c"): string {
    const field = this.#schema.fieldOf(name);
    if (!field?.hasColumn) return "null";
    this.#readsEntity = true;
    return `${this.#entity}.${kind}${field.id}`;
  }

  #listOf(values: Iterable<string>): string {
    return `(select value from json_each(${this.bind(JSON.stringify([...values]))}))`;
  }

  #idOf(field: string): string {
    return this.bind(this.#schema.fieldOf(field)?.id ?? null);
  }

  #tableOf(candidates: Candidates): string {
    if (candidates.kind === "words") {
      const { expression } = this.#schema.tokenQueryOf(candidates.terms);
      if (expression === undefined) return "list_text v";
      if (expression === null) return "(select '' as key limit 0) v";
      return `list_token(${this.bind(expression)}) t cross join list_text v on v.id = t.rowid`;
    }
    if (candidates.kind === "values") return this.#tableOfValues(candidates);
    const { value, from, through } = candidates;
    if (from !== "") this.#conditions.push(`v.key >= ${this.bind(from)}`);
    if (through !== undefined) this.#conditions.push(`v.key <= ${this.bind(through)}`);
    if (value === undefined) return "list_entity v";
    const { field, sortKey } = value;
    this.#conditions.push(`v.field = ${this.#idOf(field)} and v.value = ${this.bind(sortKey)}`);
    this.#ownField = field;
    return "list_value v";
  }

  #tableOfValues(values: FieldCondition): string {
    const { field } = values;
    const intervals = intervalsOf(values);
    const [low, high] = intervals.length === 1
      ? intervals.flat().map((bound) => this.bind(bound))
      : ["i.value ->> 0", "i.value ->> 1"];
    const within = `v.field = ${this.#idOf(field)} and v.value >= ${low} and v.value < ${high}`;
    const table = intervals.length === 1
      ? "list_value v"
      : `json_each(${this.bind(JSON.stringify(intervals))}) i cross join list_value v`;
    if (this.#schema.fieldOf(field)?.hasArrays) {
      return `(select distinct v.key from ${table} where ${within}) v`;
    }
    this.#ownField = field;
    this.#conditions.push(within);
    return table;
  }

  #conditionOf(condition: FieldCondition): string {
    const sql = `(${this.#hasValue(condition)})`;
    return condition.isNegated ? `${sql} is not true` : sql;
  }

  #hasValue({ field: name, sortKeys, intervals = [] }: IndexedValues): string {
    const field = this.#schema.fieldOf(name);
    if (field === undefined) return "false";
    if (sortKeys === undefined) {
      // Only a sortable field has ranges, so it has a column with one value.
      const column = this.columnOf(name);
      return intervals.map(([low, high]) =>
        `${column} >= ${this.bind(low)} and ${column} < ${this.bind(high)}`
      ).join(" or ") || "false";
    }
    const [only] = sortKeys.size === 1 ? sortKeys : [];
    const isAmong = () =>
      only === undefined ? `in ${this.#listOf(sortKeys)}` : `= ${this.bind(only)}`;
    if (field.id > listLayout.columnsMax) {
      const rows = `from list_value x where x.field = ${this.#idOf(name)} and x.value ${isAmong()}`;
      return sortKeys.size <= lookupsMax
        ? `exists (select 1 ${rows} and x.key = v.key)`
        : `v.key in (select x.key ${rows})`;
    }
    const column = this.columnOf(name);
    if (!field.hasArrays) return `${column} ${isAmong()}`;
    // Each sort key in the column ends with its only space.
    if (only !== undefined) return `instr(' ' || ${column}, ${this.bind(` ${only}`)})`;
    const elements = `json_each('[' || replace(json_quote(${column}), ' ', ' ","') || ']')`;
    return `exists (select 1 from ${elements} x where x.value ${isAmong()})`;
  }

  /** The condition that an entity's place is not below the start of a scan. */
  #startOf({ order, from }: IndexScan): string {
    const { sortKeys, rowKey } = splitPlace(order, from);
    return sortKeys.reduceRight(
      (later, sortKey, at) => {
        const own = this.sortKeys[at];
        const start = this.bind(sortKey);
        const isAfter = `${own} ${order[at]?.isDescending ? "<" : ">"} ${start}`;
        return `(${isAfter} or ${own} = ${start} and ${later})`;
      },
      // The plus keeps SQLite from seeking by this bound, in place of the candidates' own.
      `+v.key >= ${this.bind(rowKey)}`,
    );
  }

  #hasTerms(terms: readonly SearchTerm[]): string {
    const hasAll = (terms: readonly SearchTerm[]): string =>
      terms.map((term) =>
        "word" in term
          ? `instr(w.value, ${this.bind(patternOf(term))})`
          : `(${term.anyOf.map(hasAll).join(" or ") || "false"})`
      ).join(" and ");
    const prefix = this.bind(this.#schema.wordsPrefix);
    return `(select ${hasAll(terms)} from indexed w where w.key = ${prefix} || v.key)`;
  }
}
