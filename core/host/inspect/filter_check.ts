// Finds mistakes in a filter that would silently give a wrong list, such as a date as the bound of
// a numeric field.
//
// An index declares no types, so they are inferred from a field's values. One shard may have values
// that the others lack, so the verdicts of all are merged. Programs rely on getting empty
// lists, so a doubtful value is allowed.

import { type IndexedFields, type IndexValue, valuesOf } from "../../contract/index_fields.ts";
import { sortKeyOf, sortTags } from "../../data/sort_key.ts";
import type { FilterVerdict } from "../../messages/inspection.ts";
import type { Filter } from "../../messages/list_query.ts";
import { endOf, type Interval } from "../../store_index.ts";
import type { Step } from "../step.ts";
import { meaningsOf, operatorsOf } from "./conditions.ts";
import { IndexReader } from "./index_reader.ts";
import type { ListedCollection } from "./listed_collection.ts";
import {
  operatorTable,
  type RangeOperands,
  type RangeOperator,
  rangeOperators,
} from "../../messages/list_operators.ts";

/** One value in a filter. */
interface Operand {
  readonly field: string;
  readonly operator: "in" | RangeOperator;
  readonly value: IndexValue;
  readonly asText: boolean;
}

/** How many values of an `in`, and how many options, are checked. Each may cost store reads. */
const checkedMax = 16;

/**
 * Patterns for a date with a stray quote or comparison sign, such as `"2027"` or `>2027-01-01`.
 * Both capture the century.
 */
const markedYear = /^[\s=<>~"']+(\d\d)\d\d/;
const signedDate = /^[=<>]+\s*(\d\d)\d\d-\d\d-\d\d/;

const booleans: Interval = [sortKeyOf(false), endOf(sortKeyOf(true))];

const typeNames: Readonly<Record<string, string>> = {
  number: "a number such as 1000 or 9.5",
  boolean: "true or false",
  string: "a string",
};

/**
 * Checks each value in a filter, and merges the verdicts with the earlier shards'. A value is valid
 * once any shard accepts it.
 */
export function judgeFilter(
  step: Step,
  collection: ListedCollection | undefined,
  filter: Filter,
  earlier: readonly FilterVerdict[] = [],
): FilterVerdict[] {
  let check: FilterCheck | undefined;
  return operandsOf(filter).map((operand, at) => {
    const before = earlier[at] ?? null;
    if (before === true) return true;
    check ??= new FilterCheck(new IndexReader(step, collection));
    return check.judge(operand) ?? before;
  });
}

function operandsOf({ where = {}, asText = false }: Filter): Operand[] {
  const operands: Operand[] = [];
  for (const [field, wanted] of Object.entries(where)) {
    const { in: some = [], all = [], not, ...bounds } = operatorsOf(wanted ?? null);
    for (const values of [some, all, not === undefined ? [] : operatorsOf(not).in ?? []]) {
      // A list of mixed types, such as `[7, "7"]`, is deliberate and is not checked.
      const isMixed = values.some((value) => typeof value !== typeof values[0]);
      for (const value of isMixed ? [] : values.slice(0, asText ? checkedMax : 1)) {
        operands.push({ field, operator: "in", value, asText });
      }
    }
    for (const operator of rangeOperators) {
      const value = (bounds satisfies RangeOperands)[operator];
      if (value !== undefined) operands.push({ field, operator, value, asText });
    }
  }
  return operands;
}

class FilterCheck {
  readonly #index: IndexReader;
  readonly #initial: IndexedFields;

  constructor(index: IndexReader) {
    this.#index = index;
    this.#initial = this.#index.initialFields({});
  }

  judge(operand: Operand): FilterVerdict {
    const { field, operator, value, asText } = operand;
    const meanings = asText ? meaningsOf(value, operator) : [value];
    if (meanings.includes(null) || !this.#index.isComplete) return true;
    let found: string | undefined;
    for (const type of this.#typesOf(field)) {
      if (type === "string" && asText) return this.#judgeText(operand);
      if (meanings.some((each) => typeNameOf(each) === type)) return true;
      if (type in typeNames) found ??= type;
    }
    if (found === undefined) return null;
    if (asText && this.#hasPrefix(field, sortKeyOf(String(value)))) return true;
    // Accept a string literal from the source of `index`. The field may have a type that no entity
    // has at present, as in `isOpen ? dueAt : "never"`.
    const literals = String(this.#index.definition.index).split(/["'`]/);
    if (operator === "in" && value !== "" && literals.some((each) => each === value)) return true;
    if (operator === "in" && isPlaceholder(meanings, found, asText)) return true;
    const isAllowed = this.#schemaAllows(field, meanings) ?? !isTypicalMistake(operand, found);
    return isAllowed || problemWith(operand, `expected ${typeNames[found]}`);
  }

  /**
   * Notices an empty upper bound, and a sign or a quote before a date. Any other text may be what a
   * user has typed into a search field, and an empty list is then the right answer.
   */
  #judgeText(operand: Operand): FilterVerdict {
    const { field, operator } = operand;
    const text = String(operand.value);
    const definition = operatorTable[operator];
    const isBound = definition.kind === "bound";
    if (text === "" && isBound && definition.side === "upper") {
      return this.#hasPrefix(field, sortKeyOf(text)) ||
        problemWith(operand, "expected a bound");
    }
    const century = (isBound ? markedYear : signedDate).exec(text)?.[1];
    if (century === undefined) return true;
    const hasPrefix = (prefix: string): boolean =>
      this.#hasPrefix(field, sortKeyOf(prefix).slice(0, -1));
    if (hasPrefix(text.charAt(0))) return true;
    return hasPrefix(century)
      ? problemWith(operand, "expected a date without a sign or quotes")
      : null;
  }

  /** Whether some entity has a value whose sort key begins like this. */
  #hasPrefix(field: string, prefix: string): boolean {
    return this.#index.hasValue(field, [prefix, endOf(prefix)]);
  }

  /** The types of the values of a field. Usually the first one is enough, and no row is read. */
  *#typesOf(field: string): Generator<string, void> {
    yield* valuesOf(this.#initial, field).map(typeNameOf);
    for (const [type, tag] of Object.entries(sortTags)) if (this.#hasPrefix(field, tag)) yield type;
    if (this.#index.hasValue(field, booleans)) yield "boolean";
  }

  /**
   * Whether the state's schema allows one of these values in a field. Undefined if that is unknown:
   * the state has no schema, or `index` does not copy the field from the state.
   */
  #schemaAllows(field: string, values: readonly IndexValue[]): boolean | undefined {
    const updates = this.#index.definition.derived?.updates;
    if (updates === undefined) return undefined;
    for (const value of values) {
      if (this.#index.initialFields({ [field]: value })[field] !== value) return undefined;
      for (const stored of [value, [value]]) {
        const difference = updates.differencesOf({ [field]: stored })
          .find(({ path }) => path === field || path === `${field}[]`);
        if (difference === undefined) return true;
        if (difference.kind === "unknown") return undefined;
      }
    }
    return false;
  }
}

/**
 * Whether a value may be a sentinel that `index` returns instead of the field's usual type, as in
 * `isOpen && dueAt` or `isOpen ? dueAt : NEVER`.
 */
function isPlaceholder(meanings: readonly IndexValue[], type: string, asText: boolean): boolean {
  if (meanings.includes(false)) return true;
  return !asText && type === "number" && /^\D+$/.test(String(meanings[0]));
}

/**
 * Whether a value of the wrong type is probably a mistake, such as "yes" for a boolean. Otherwise
 * the field may really have two types, as in `false | string`.
 */
function isTypicalMistake({ operator, value, asText }: Operand, type: string): boolean {
  if (operator !== "in") return type === "number";
  if (!asText) return false;
  if (type === "number") return value !== "true" && value !== "false";
  return /^\W*(true|false|yes|no|on|off|[tfyn01]|)\W*$/i.test(String(value));
}

const typeNameOf = (value: IndexValue): string => typeof value;

const quote = (value: IndexValue): string =>
  JSON.stringify(typeof value === "string" ? value.slice(0, 100) : value);

const problemWith = ({ field, value }: Operand, advice: string): string =>
  `where: ${field.slice(0, 100)} is compared with ${quote(value)}, ${advice}`;
