// Parses the new value of a field, and leaves alone those of its parts that are stored already. Otherwise each comment
// that is added to a list would escape the others again, or fail for an old one that a stricter rule refuses. The rules
// of a changed collection itself, such as its greatest length, still run.

import { copyData, type Fields, isFields } from "../../data/data.ts";
import { ownValue } from "../../data/record.ts";
import { unlessThrown } from "../../error.ts";
import type { Parser } from "../node.ts";
import { type SchemaIssue, thrownPrefix, type Validation } from "../schema.ts";
import { differencesOf, fillDefaults, hasKind, isMisfit, optionFor } from "./differences.ts";
import type { Skip } from "./skipped_transform.ts";
import { StoredParts } from "./stored_parts.ts";
import { withKept } from "./with_kept.ts";
import {
  anyType,
  type ArrayShape,
  type FieldType,
  type ObjectShape,
  type ValueType,
} from "./value_type.ts";
import { isEqual } from "../../data/equal.ts";

type Verdict = Validation<unknown>;

const accepted = (value: unknown): Verdict => ({ ok: true, value });

/** What `parseChange` asks of its caller, and only if the schema changes or refuses the value. */
export interface ChangeHooks {
  /** Gives the names of the unknown fields that must stay. */
  readonly findKept: () => ReadonlySet<string>;
  /** Called if the schema would have changed one of the stored parts. */
  readonly onSkip: (skip: Skip) => void;
}

export function parseChange(
  type: ValueType,
  value: unknown,
  stored: unknown,
  hooks?: ChangeHooks,
): Verdict {
  const plain = typeof value === "object" ? parseWhole(type, value) : type.parse(value);
  if (plain.ok && isEqual(value, plain.value)) return plain;
  if (typeof value !== "object" && typeof stored !== "object") return completed(type, plain);
  const parts = new StoredParts([stored], hooks?.findKept() ?? new Set());
  const whole = parts.kept.size === 0 ? plain : orElse(parseNew(type, value, parts.none), plain);
  if (typeof stored !== "object") return completed(type, whole);
  const verdict = parsePart(type, value, parts);
  if (verdict.ok && whole.ok && !isEqual(verdict.value, whole.value)) {
    hooks?.onSkip({ given: value, kept: verdict.value, parsed: whole.value });
  }
  return completed(type, orElse(verdict, whole));
}

/**
 * Parses a whole value, and retries on a copy if the schema throws. Arktype writes into its own
 * copy, in which the frozen parts of a large field are still read-only.
 */
function parseWhole(type: ValueType, value: unknown): Verdict {
  const verdict = type.parse(value);
  const hasThrown = !verdict.ok && verdict.issues[0]?.message.startsWith(thrownPrefix);
  return hasThrown ? unlessThrown(() => type.parse(copyData(value))) ?? verdict : verdict;
}

/**
 * Prefers the verdict on the whole value if only that accepts it. A schema may accept what one of
 * its parts refuses, as with `catch`.
 */
const orElse = (byParts: Verdict, whole: Verdict): Verdict =>
  !byParts.ok && whole.ok ? whole : byParts;

/** Makes sure that a parsed value has its type: a default may lack defaults, and a stored part may be a misfit. */
export function completed(type: ValueType, verdict: Verdict): Verdict {
  if (!verdict.ok || verdict.value === undefined) return verdict;
  const found = differencesOf(type, verdict.value);
  if (found.length === 0) return verdict;
  const misfit = found.find(isMisfit);
  if (misfit !== undefined) {
    return { ok: false, issues: [{ message: `${misfit.path || "it"} ${misfit.detail}` }] };
  }
  const value = copyData(verdict.value);
  fillDefaults(differencesOf(type, value));
  return { ok: true, value };
}

/** Runs the rules of a schema on a value whose parts are parsed. */
export function applyRules(rules: readonly Parser[], parsed: Verdict): Verdict {
  return rules.reduce((verdict, rule) => verdict.ok ? rule(verdict.value) : verdict, parsed);
}

/** Joins the verdicts on the parts of a value. Each issue gets the key of its part. */
export function joined<K, T>(
  parts: Iterable<readonly [K, Verdict]>,
  build: (entries: [K, unknown][]) => T,
): Validation<T> {
  const entries: [K, unknown][] = [];
  const issues: SchemaIssue[] = [];
  for (const [key, verdict] of parts) {
    if (verdict.ok) entries.push([key, verdict.value]);
    for (const { message, path = [] } of verdict.ok ? [] : verdict.issues) {
      issues.push({ message, path: [typeof key === "number" ? key : String(key), ...path] });
    }
  }
  return issues.length > 0 ? { ok: false, issues } : { ok: true, value: build(entries) };
}

function parsePart(type: ValueType, value: unknown, stored: StoredParts): Verdict {
  return stored.take(value) ? accepted(value) : parseNew(type, value, stored);
}

/** Parses a value that is not stored as a whole. */
function parseNew(type: ValueType, value: unknown, stored: StoredParts): Verdict {
  const byParts = parseByParts(type, value, stored);
  if (byParts !== undefined) return byParts;
  const whole = parseWhole(type, value);
  return whole.ok && stored.kept.size > 0
    ? accepted(withKept(value, whole.value, stored.kept))
    : whole;
}

/**
 * Validates a value part by part; undefined if it has no stored parts, or the schema cannot be
 * taken apart.
 */
function parseByParts(type: ValueType, value: unknown, stored: StoredParts): Verdict | undefined {
  const hasStored = !stored.isEmpty || stored.kept.size > 0;
  if (!hasStored || typeof value !== "object" || value === null || !hasKind(type, value)) {
    return undefined;
  }
  const parsed = parseParts(type, value, stored);
  return parsed && applyRules(type.rules, parsed);
}

function parseParts(type: ValueType, value: object, stored: StoredParts): Verdict | undefined {
  switch (type.kind) {
    case "object":
      return parseObject(type, value as Fields, stored);
    case "array":
      return parseArray(type, value as unknown[], stored);
    case "Set": {
      const parts = parseElements(type.element, [...value as Set<unknown>], stored);
      return joined(parts.entries(), (entries) => new Set(valuesOf(entries)));
    }
    case "Map": {
      const parts = Array.from(
        value as Map<unknown, unknown>,
        (entry) => parseEntry(type, entry, stored),
      );
      return joined(parts, (entries) => new Map(entries));
    }
    case "union": {
      const optionOf = (each: unknown) => optionFor(type.options, each);
      const option = optionOf(value);
      // An exclusive union refuses a value that fits several options.
      const hasRivals = type.options.some((each) => each !== option && hasKind(each, value));
      if (hasRivals && option?.parse(value).ok && !type.parse(value).ok) return undefined;
      return option && parseByParts(option, value, stored.group(option, optionOf));
    }
    case "intersection": {
      const merged = mergedObjects(type.options);
      return merged && isFields(value) ? parseObject(merged, value, stored) : undefined;
    }
    case "lazy":
      return parseByParts(type.resolve(), value, stored);
    case "pipe": {
      const parsed = parseByParts(type.input, value, stored);
      return parsed?.ok && typeof type.output !== "function"
        ? parseNew(type.output, parsed.value, stored.none)
        : parsed;
    }
  }
}

/** An intersection as one object; undefined unless its options are objects with different fields and no rules. */
function mergedObjects(options: readonly ValueType[]): ObjectShape | undefined {
  const objects = options.flatMap((each) =>
    each.kind === "object" && each.rest === "drop" && each.rules.length === 0 ? [each] : []
  );
  const entries = objects.flatMap(({ fields }) => [...fields]);
  const fields = new Map(entries);
  return objects.length === options.length && fields.size === entries.length
    ? { kind: "object", fields, rest: "drop" }
    : undefined;
}

const valuesOf = (entries: readonly [unknown, unknown][]): unknown[] =>
  entries.map(([, value]) => value);

function parseField(field: FieldType, value: unknown, stored: StoredParts): Verdict {
  return value === undefined ? field.parseMissing() : parsePart(field.type, value, stored);
}

function parseObject(
  { fields, rest }: ObjectShape,
  object: Fields,
  stored: StoredParts,
): Verdict | undefined {
  // A record whose reader could not tell the type of its values may still have rules for them.
  if (fields.size === 0 && typeof rest !== "string" && rest.value === anyType) return undefined;
  const parts: [unknown, Verdict][] = Array.from(
    fields,
    ([name, field]) => [name, parseField(field, ownValue(object, name), stored.member(name))],
  );
  for (const [name, value] of Object.entries(object)) {
    if (fields.has(name) || name === "__proto__") continue;
    if (typeof rest !== "string") {
      parts.push(
        parseEntry(rest, [
          rest.key.kind === "number" && stored.member(name).isEmpty ? Number(name) : name,
          value,
        ], stored),
      );
    } else if (rest === "keep" || stored.kept.has(name) || stored.member(name).take(value)) {
      parts.push([name, accepted(value)]);
    } else if (rest === "refuse") {
      parts.push([name, { ok: false, issues: [{ message: "the schema has no such field" }] }]);
    }
  }
  return joined(
    parts,
    (entries) => Object.fromEntries(entries.filter(([, value]) => value !== undefined)),
  );
}

function parseEntry(
  types: { readonly key: ValueType; readonly value: ValueType },
  [key, value]: readonly [unknown, unknown],
  stored: StoredParts,
): [unknown, Verdict] {
  const before = stored.member(key);
  const parsedKey = before.isEmpty ? types.key.parse(key) : accepted(key);
  return parsedKey.ok ? [parsedKey.value, parsePart(types.value, value, before)] : [key, parsedKey];
}

function parseArray(
  { items, element }: ArrayShape,
  array: readonly unknown[],
  stored: StoredParts,
): Verdict | undefined {
  if (element === anyType || array.length < items.length) return undefined;
  if (element === undefined && array.length > items.length) return undefined;
  const first = items.map((item, at) => parseField(item, array[at], stored.member(at)));
  const others = element === undefined
    ? []
    : parseElements(element, array.slice(items.length), stored);
  return joined([...first, ...others].entries(), valuesOf);
}

/** The unchanged elements are taken first, so that a changed one is compared only with those that have gone. */
function parseElements(
  type: ValueType,
  list: readonly unknown[],
  { elements }: StoredParts,
): Verdict[] {
  const areStored = elements.takeEach(list);
  return list.map((value, at) => areStored[at] ? accepted(value) : parseNew(type, value, elements));
}
