// A shortcut for parse_change.ts, if a new value keeps most parts of the stored one by identity. It parses only the other
// parts, and runs the rules of the collections around them. It refuses nothing: in any doubt `parseChange` gets the whole
// value, so errors have one source.

import type { Fields } from "../../data/data.ts";
import {
  addedBy,
  applyEdit,
  type ArrayEdit,
  isArrayEdit,
  type ObjectEdit,
  runsOf,
  type ValueEdit,
} from "../../data/edit.ts";
import { isEqual } from "../../data/equal.ts";
import { findLoss } from "../../data/loss.ts";
import { isObject, ownValue } from "../../data/record.ts";
import { hasKind } from "./differences.ts";
import { applyRules, type ChangeHooks, completed, joined, parseChange } from "./parse_change.ts";
import { isFromState } from "./skipped_transform.ts";
import { anyType, type ArrayShape, type ObjectShape, type ValueType } from "./value_type.ts";

type FindKept = ChangeHooks["findKept"];

/** Whether a value of this type may be, or have, an array or a record of any length. */
export function isEditable(type: ValueType, met: Set<ValueType> = new Set()): boolean {
  if (met.has(type)) return false;
  met.add(type);
  switch (type.kind) {
    case "object":
      return typeof type.rest !== "string" ||
        type.fields.values().some((field) => isEditable(field.type, met));
    case "union":
      return type.options.some((option) => isEditable(option, met));
    case "pipe":
      return isEditable(type.input, met);
    default:
      return ["array", "lazy", "any"].includes(type.kind);
  }
}

/**
 * What the schema makes of `value`, with the kept parts of `stored` itself. The result has nothing that `findLoss` would
 * find. Undefined if the whole value must be parsed.
 *
 * @param edit Makes `value` of `stored`.
 */
export function parseEdit(
  type: ValueType,
  value: object,
  stored: object,
  edit: ValueEdit,
  findKept: FindKept,
): unknown {
  const parsed = parseParts(type, value, stored, edit, findKept);
  if (parsed === undefined || type.rules.length === 0) return parsed;
  // A rule may change its argument, or return another value.
  const copy = Array.isArray(parsed) ? parsed.slice() : { ...parsed as Fields };
  const verdict = applyRules(type.rules, { ok: true, value: copy });
  return verdict.ok && isEqual(parsed, verdict.value) ? parsed : undefined;
}

function parseParts(
  type: ValueType,
  value: object,
  stored: object,
  edit: ValueEdit,
  findKept: FindKept,
): unknown {
  if (type.kind === "lazy") return parseEdit(type.resolve(), value, stored, edit, findKept);
  if (type.kind === "union") {
    const [option, rival] = type.options.filter((each) => hasKind(each, value));
    return option && !rival ? parseEdit(option, value, stored, edit, findKept) : undefined;
  }
  if (!isArrayEdit(edit)) {
    if (type.kind !== "object") return undefined;
    return parseObject(type, value as Fields, stored as Fields, edit, findKept);
  }
  const isPlain = type.kind === "array" && value.constructor === Array;
  return isPlain ? parseArray(type, stored as unknown[], edit, findKept) : undefined;
}

function parseArray(
  { items, element }: ArrayShape,
  stored: readonly unknown[],
  edit: ArrayEdit,
  findKept: FindKept,
): unknown {
  if (items.length > 0 || element === undefined || element === anyType) return undefined;
  const removed: unknown[] = [];
  let at = 0;
  for (const [start, end] of runsOf(edit)) {
    while (at < start) removed.push(stored[at++]);
    for (; at < end; at++) if (!mayKeep(element, stored[at])) return undefined;
  }
  while (at < stored.length) removed.push(stored[at++]);
  const parse = (list: unknown) =>
    joined(
      (list as unknown[]).map((item) => element.parse(item)).entries(),
      (entries) => entries.map(([, item]) => item),
    );
  const added = parsePart(
    { kind: "array", items, element, rules: [], parse },
    addedBy(edit),
    removed,
    findKept,
  );
  if (!Array.isArray(added)) return undefined;
  let next = 0;
  const pieces = edit.pieces.map((piece) =>
    "add" in piece ? { add: added.slice(next, next += piece.add.length) } : piece
  );
  return applyEdit(stored, { ...edit, pieces });
}

function parseObject(
  { fields, rest }: ObjectShape,
  value: Fields,
  stored: Fields,
  { edit }: ObjectEdit,
  findKept: FindKept,
): unknown {
  const parsed: Fields = {};
  const parseMember = (name: string, type: ValueType): boolean => {
    const given = value[name];
    const old = ownValue(stored, name);
    if (given === old) parsed[name] = mayKeep(type, old) ? old : undefined;
    else if (Object.getOwnPropertyDescriptor(value, name)?.get === undefined) {
      const inner = ownValue(edit, name) as ValueEdit | undefined;
      parsed[name] = inner === undefined
        ? parsePart(type, given, old, findKept)
        : parseEdit(type, given as object, old as object, inner, findKept);
    }
    return ownValue(parsed, name) !== undefined;
  };
  for (const [name, field] of fields) {
    const isValid = ownValue(value, name) === undefined
      ? field.isOptional && !Object.hasOwn(value, name)
      : parseMember(name, field.type);
    if (!isValid) return undefined;
  }
  for (const name of Object.keys(value)) {
    if (fields.has(name)) continue;
    if (typeof rest === "string" || rest.value === anyType) return undefined;
    if (!Object.hasOwn(stored, name)) {
      const key = rest.key.parse(rest.key.kind === "number" ? Number(name) : name);
      if (!key.ok || String(key.value) !== name) return undefined;
    }
    if (!parseMember(name, rest.value)) return undefined;
  }
  return parsed;
}

/** Parses a part that is not kept; undefined in any doubt. */
function parsePart(type: ValueType, value: unknown, stored: unknown, findKept: FindKept): unknown {
  if (value === undefined) return undefined;
  let isDoubtful = false;
  const onSkip: ChangeHooks["onSkip"] = (skip) => isDoubtful ||= !isFromState(skip, stored);
  const verdict = isObject(value)
    ? parseChange(type, value, stored, { findKept, onSkip })
    : completed(type, type.parse(value));
  if (!verdict.ok || isDoubtful || findLoss(value, verdict.value ?? null)) return undefined;
  return verdict.value;
}

/** A primitive has no identity, so one that a transform would change may be new input: see skipped_transform.ts. */
function mayKeep(type: ValueType, part: unknown): boolean {
  if (typeof part === "object" && part !== null) return true;
  if (type.kind === typeof part && type.rules.length === 0) return true;
  const verdict = type.parse(part);
  return !verdict.ok || verdict.value === part;
}
