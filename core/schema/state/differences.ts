// Compares a stored value with the type that the schema has today. Only types count, so a stricter rule leaves stored
// values usable. Each load of an entity comes here, so a path is written out only for a difference.
//
// A type only approximates its schema: an object of arktype may be an array, and a default of zod may be anything. So the
// library, which has judged the write, has the last word. A value that it gives is never a misfit.

import { copyData, dataDepthMax, dateAt, type Fields, isFields } from "../../data/data.ts";
import { ownValue } from "../../data/record.ts";
import { unlessThrown } from "../../error.ts";
import type { ArrayShape, FieldType, ObjectShape, ValueType } from "./value_type.ts";
import { isEqual } from "../../data/equal.ts";
import { anyElement, formatPath, type PathSegment } from "./paths.ts";

/**
 * How one place of a stored state differs from the schema.
 *
 * @internal
 */
export interface SchemaDifference {
  /**
   * `default`: missing, and gains a default. `absent`: missing, and optional. `unknown`: stored, but not named by the
   * schema. `misfit`: missing or wrongly typed, so that no handler may get the state.
   */
  readonly kind: "default" | "absent" | "unknown" | "misfit";
  /**
   * The place in the state, such as `lines[].units`, where `[]` stands for each element of an
   * array, Set, Map or record.
   */
  readonly path: string;
  /** For a misfit, such as `is a string, expected a number`. */
  readonly detail?: string;
  /** The stored value of an unknown field, or of a misfit. */
  readonly value?: unknown;
  /** For an unknown field: whether its schema lets such fields pass. */
  readonly isKept?: boolean;
  /** For a missing field: whether it is there, as undefined. */
  readonly isCleared?: boolean;
  /** For a default: the object that lacks it, and a new copy of it. */
  readonly gap?: {
    readonly object: Record<string, unknown>;
    readonly name: string;
    readonly value: unknown;
  };
}

/** @param isThorough Whether to find absent and unknown fields too, which do no harm to a handler. */
export function differencesOf(
  type: ValueType,
  value: unknown,
  isThorough = false,
): SchemaDifference[] {
  const found = new Comparison().of(type, value, isThorough);
  return found.some(isMisfit) ? new Comparison(isOutputOf).of(type, value, isThorough) : found;
}

/** Whether a schema gives this very value: for the value itself, or as its default. */
function isOutputOf(type: ValueType, value: unknown): boolean {
  const isResultFor = (input: unknown): boolean => {
    // A transform may change its argument, and a library may return the same default each time.
    const verdict = type.parse(copyData(input));
    if (!verdict.ok) return false;
    const output = copyData(verdict.value);
    if (input === undefined) fillDefaults(new Comparison().of(type, output));
    return isEqual(value, output);
  };
  // What cannot be copied cannot have been stored either.
  return [value, undefined].some((input) => unlessThrown(() => isResultFor(input)));
}

export const isMisfit = ({ kind }: SchemaDifference): boolean => kind === "misfit";

/** A misfit in words, such as `durable.lines[].units is a string, expected a number`. */
export const describeMisfit = ({ path, detail }: SchemaDifference, root = "durable"): string =>
  `${root}.${path} ${detail}`;

/** The option of a union that a value is closest to; undefined if it is like none. */
export function optionFor(options: readonly ValueType[], value: unknown): ValueType | undefined {
  const candidates = options.filter((option) => resembles(option, value));
  if (candidates.length <= 1) return candidates[0];
  const results = candidates.map((option) => new Comparison().of(option, value, true));
  // Options of the same type differ by their rules, and the libraries take the first that accepts the value.
  const fitting = candidates.filter((_, at) =>
    !results[at]?.some((each) => isMisfit(each) || isUnknown(each))
  );
  const accepting = fitting.length > 1 ? fitting.find(({ parse }) => parse(value).ok) : undefined;
  return accepting ?? candidates[closest(results)];
}

class Comparison {
  #found: SchemaDifference[] = [];
  #isThorough = false;
  readonly #overrules: typeof isOutputOf | undefined;
  readonly #path: PathSegment[] = [];
  /** The values that each recursive type has met, since a state may have cycles. */
  #met: Map<ValueType, Set<unknown>> | undefined;

  /** @param overrules Is asked about each value with a misfit, from the innermost one outwards. */
  constructor(overrules?: typeof isOutputOf) {
    this.#overrules = overrules;
  }

  /** The differences of a value at the present path. They are not added to those found so far. */
  of(type: ValueType, value: unknown, isThorough = this.#isThorough): SchemaDifference[] {
    const outer = this.#found;
    const wasThorough = this.#isThorough;
    const found = this.#found = [];
    this.#isThorough = isThorough;
    this.#compare(type, value);
    this.#found = outer;
    this.#isThorough = wasThorough;
    return found;
  }

  #compare(type: ValueType, value: unknown): void {
    const { length } = this.#found;
    this.#compareByKind(type, value);
    if (this.#overrules === undefined || !this.#found.slice(length).some(isMisfit)) return;
    if (this.#overrules(type, value)) this.#found.length = length;
  }

  #compareByKind(type: ValueType, value: unknown): void {
    if (!hasKind(type, value)) return this.#misfit(type, value);
    switch (type.kind) {
      case "object":
        return this.#object(type, value as Fields);
      case "array":
        return this.#array(type, value as unknown[]);
      case "Map":
        for (const [key, each] of value as Map<unknown, unknown>) {
          this.#part(anyElement, type.key, key);
          this.#part(anyElement, type.value, each);
        }
        return;
      case "Set":
        for (const each of value as Set<unknown>) this.#part(anyElement, type.element, each);
        return;
      case "union":
        return this.#union(type, type.options, value);
      case "intersection":
        return this.#intersection(type.options, value);
      case "lazy":
        return this.#recursive(type.resolve(), value);
      case "pipe":
        if (typeof type.output !== "function") return this.#compare(type.output, value);
        return this.#transformed(type, type.output, value);
    }
  }

  #part(step: PathSegment, type: ValueType, value: unknown): void {
    if (isPrimitiveOf(type, value)) return;
    this.#path.push(step);
    this.#compare(type, value);
    this.#path.pop();
  }

  #object({ fields, rest }: ObjectShape, object: Fields): void {
    fields.forEach((field, name) => this.#field(field, object, name));
    if (typeof rest === "string" && !this.#isThorough) return;
    for (const name of Object.keys(object)) {
      if (fields.has(name) || object[name] === undefined) continue;
      if (typeof rest !== "string") this.#part(anyElement, rest.value, object[name]);
      else {
        const path = formatPath([...this.#path, name]);
        this.#found.push({ kind: "unknown", path, value: object[name], isKept: rest === "keep" });
      }
    }
  }

  #array({ items, element }: ArrayShape, array: readonly unknown[]): void {
    items.forEach((item, at) => this.#field(item, array as unknown as Fields, String(at)));
    if (element !== undefined) {
      for (let at = items.length; at < array.length; at++) {
        this.#part(anyElement, element, array[at]);
      }
    } else if (array.length > items.length) {
      this.#add({
        kind: "misfit",
        detail: `has ${array.length} elements, expected ${items.length}`,
      });
    }
  }

  #field({ type, isOptional, makeDefault }: FieldType, object: Fields, name: string): void {
    if (isPrimitiveOf(type, object[name])) return;
    const stored = ownValue(object, name);
    this.#path.push(name);
    if (stored === undefined && isOptional) {
      if (this.#isThorough) this.#add({ kind: "absent", isCleared: Object.hasOwn(object, name) });
    } else if (stored === undefined && makeDefault !== undefined) {
      this.#default(type, { object, name, value: makeDefault() });
    } else if (stored !== null || resembles(type, null) || makeDefault?.() !== null) {
      // JavaScript lets any schema have the default null, which is then a value of its field.
      this.#compare(type, stored);
    }
    this.#path.pop();
  }

  #default(type: ValueType, gap: NonNullable<SchemaDifference["gap"]>): void {
    if (gap.value === undefined) {
      return this.#add({ kind: "misfit", detail: "is missing, and its default is not constant" });
    }
    // A default such as `{}` may lack defaults itself.
    fillDefaults(this.of(type, gap.value, false));
    this.#add({ kind: "default", gap, isCleared: Object.hasOwn(gap.object, gap.name) });
  }

  #union(union: ValueType, options: readonly ValueType[], value: unknown): void {
    const candidates = options.filter((option) => resembles(option, value));
    // An object with a wrong tag gets the error of that field if only one option is an object.
    const alike = candidates.length > 0
      ? candidates
      : options.filter((option) => hasKind(option, value));
    if (alike.length === 1 && alike[0] !== undefined) return this.#compare(alike[0], value);
    if (alike.length === 0) return this.#misfit(union, value);
    const results: SchemaDifference[][] = [];
    for (const option of alike) {
      const found = this.of(option, value, true);
      if (found.every(({ kind }) => kind === "absent")) return this.#addAll(found);
      results.push(found);
    }
    this.#addAll(results[closest(results)] ?? []);
  }

  #intersection(options: readonly ValueType[], value: unknown): void {
    const results = options.map((option) => this.of(option, value));
    const unknown = results.map((found) =>
      new Set(found.filter(isUnknown).map(({ path }) => path))
    );
    this.#addAll(
      results.flat().filter((each) =>
        !isUnknown(each) || unknown.every((paths) => paths.has(each.path))
      ),
    );
  }

  #recursive(type: ValueType, value: unknown): void {
    if (typeof value !== "object") return this.#compare(type, value);
    const met = (this.#met ??= new Map()).getOrInsertComputed(type, () => new Set());
    if (met.has(value) || this.#path.length > dataDepthMax) return;
    const { length } = this.#found;
    met.add(value);
    this.#compare(type, value);
    // Another option of a union must find the same differences.
    if (this.#found.length > length) met.delete(value);
  }

  /** A transform may give null or NaN, or add fields. Otherwise it has the type of its input, unless it has conditions or a sample shows another. */
  #transformed(
    { input, hasBranches }: ValueType & { readonly kind: "pipe" },
    transform: (value: unknown) => unknown,
    value: unknown,
  ): void {
    if (value === null || Number.isNaN(value)) return;
    const found = this.of(input, value);
    if (found.length === 0) return;
    try {
      // Many transforms make a missing value of an empty text.
      if (value === undefined && input.parse("").ok && transform("") === undefined) return;
      const outputs = samplesOf(input).map(transform);
      const isUnsure = hasBranches ||
        outputs.some((each) => Array.isArray(each) && each.length === 0);
      // The conditions of a function that sorts or filters a list leave the fields of its elements alone.
      const inElement = `${formatPath([...this.#path, anyElement])}.`;
      if (isUnsure && found.some((each) => isMisfit(each) && !each.path.startsWith(inElement))) {
        return;
      }
      const made = outputs.flatMap((each) => this.of(input, each, true));
      if (made.some(({ kind }) => kind === "misfit" || kind === "default")) return;
      this.#addAll(
        found.filter((each) => !isUnknown(each) || !made.some(({ path }) => path === each.path)),
      );
    } catch {
      // The transform refuses the sample, so nothing is known of its type.
    }
  }

  #misfit(type: ValueType, value: unknown): void {
    const expected = namesOf(type);
    // Stored values are users' data, so only a short one that was probably a member of an enum is quoted.
    const isQuoted = typeof value === "string" && value.length <= 40 &&
      expected[0]?.startsWith('"');
    const found = isQuoted ? JSON.stringify(value) : describe(value);
    this.#add({
      kind: "misfit",
      value,
      detail: `is ${found}, expected ${expected.join(" or ") || "no value"}`,
    });
  }

  #add(difference: Omit<SchemaDifference, "path">): void {
    this.#found.push({ ...difference, path: formatPath(this.#path) });
  }

  #addAll(differences: readonly SchemaDifference[]): void {
    for (const each of differences) {
      if (this.#isThorough || each.kind === "default" || isMisfit(each)) this.#found.push(each);
    }
  }
}

/** Sets the missing defaults, in place. */
export function fillDefaults(differences: readonly SchemaDifference[]): void {
  for (const { gap } of differences) if (gap !== undefined) gap.object[gap.name] = gap.value;
}

const isUnknown = ({ kind }: SchemaDifference): boolean => kind === "unknown";

/** The index of the result with the fewest misfits, then unknown fields, then missing defaults. */
function closest(results: readonly (readonly SchemaDifference[])[]): number {
  const weights = { misfit: 1e10, unknown: 1e5, default: 1, absent: 0 };
  const distances = results.map((found) => found.reduce((sum, { kind }) => sum + weights[kind], 0));
  return distances.indexOf(Math.min(...distances));
}

function isPrimitiveOf({ kind }: ValueType, value: unknown): boolean {
  const found: string = typeof value;
  return found === kind && found !== "object" && !Number.isNaN(value);
}

/** Whether a value has the kind of a type, whatever its parts are. */
export function hasKind(type: ValueType, value: unknown): boolean {
  switch (type.kind) {
    case "string":
    case "number":
    case "boolean":
    case "bigint":
      return isPrimitiveOf(type, value);
    case "literal":
      return type.values.includes(value);
    case "object":
      return isFields(value);
    case "array":
      return Array.isArray(value);
    case "Date":
      return value instanceof Date;
    case "Map":
      return value instanceof Map;
    case "Set":
      return value instanceof Set;
    default:
      return true;
  }
}

/** Whether a value has the kind of a type, and its tags: the fields that are literals. */
function resembles(type: ValueType, value: unknown): boolean {
  if (type.kind === "union") return type.options.some((option) => resembles(option, value));
  if (type.kind !== "object" || !isFields(value)) return hasKind(type, value);
  for (const [name, field] of type.fields) {
    if (field.type.kind !== "literal" || value[name] === undefined) continue;
    if (!hasKind(field.type, value[name])) return false;
  }
  return true;
}

const withArticle = (kind: string): string => `${/^[aeiou]/.test(kind) ? "an" : "a"} ${kind}`;

function describe(value: unknown): string {
  if (value === undefined) return "missing";
  if (value === null || Number.isNaN(value)) return String(value);
  if (Array.isArray(value)) return "an array";
  return withArticle(
    typeof value === "object" && !isFields(value) ? value.constructor.name : typeof value,
  );
}

function namesOf(type: ValueType): string[] {
  if (type.kind === "union") return [...new Set(type.options.flatMap(namesOf))];
  if (type.kind !== "literal") return [withArticle(type.kind)];
  return type.values.filter((value) => value !== undefined)
    .map((value) => typeof value === "string" ? JSON.stringify(value) : String(value));
}

/** A value for each option of a union, and each member of an enum. */
function samplesOf(type: ValueType): readonly unknown[] {
  if (type.kind === "union") return type.options.flatMap(samplesOf);
  return type.kind === "literal" ? type.values : [sampleOf(type)];
}

/** A value of a type, with one element in each collection. It has none for a recursive part. */
function sampleOf(type: ValueType): unknown {
  switch (type.kind) {
    case "string":
    case "number":
    case "boolean":
    case "bigint":
    case "Date":
      return { string: "1", number: 1, boolean: true, bigint: 1n, Date: dateAt(1) }[type.kind];
    case "literal":
      return type.values[0];
    case "object":
      return Object.fromEntries([
        ...typeof type.rest === "string" ? [] : [["1", sampleOf(type.rest.value)]],
        ...Array.from(type.fields, ([name, field]) => [name, sampleOf(field.type)]),
      ]);
    case "array":
      return [...type.items.map((item) => item.type), ...type.element ? [type.element] : []].map(
        sampleOf,
      );
    case "Map":
      return new Map([[sampleOf(type.key), sampleOf(type.value)]]);
    case "Set":
      return new Set([sampleOf(type.element)]);
    case "union":
      return type.options[0] && sampleOf(type.options[0]);
    case "pipe":
      return typeof type.output === "function"
        ? type.output(sampleOf(type.input))
        : sampleOf(type.output);
  }
}
