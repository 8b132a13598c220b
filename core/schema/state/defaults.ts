// The defaults of a state at any depth, which an entity shows where it has stored no value.

import { encodeData } from "../../data/data.ts";
import type { FieldType, ValueType } from "./value_type.ts";

/** The most types that are searched, since getters may make new schemas without end. */
const typesMax = 2000;

/** For each field of a state: its own default and those within it, each as a text with its place. */
export function defaultsByField(state: ValueType): Map<string, string[]> {
  const defaults = new Map<string, string[]>();
  // The fields may lie within a transform or a union.
  for (const type of typesIn(state, (each) => each.kind !== "object")) {
    for (const [name, field] of type.kind === "object" ? type.fields : []) {
      const inner = typesIn(field.type).flatMap(fieldsIn);
      defaults.getOrInsert(name, []).push(...[[name, field] as const, ...inner].flatMap(describe));
    }
  }
  return defaults;
}

function describe([name, { makeDefault }]: readonly [string | number, FieldType]): string[] {
  const value = makeDefault?.();
  return value === undefined ? [] : [`${name} ${encodeData(value)}`];
}

/** A type and the types within it, as far as `enters` allows. */
function typesIn(root: ValueType, enters = (_: ValueType) => true): ValueType[] {
  const types = new Set([root]);
  for (const type of types) {
    if (types.size < typesMax && enters(type)) {
      for (const part of partsOf(type)) types.add(part);
    }
  }
  return [...types];
}

function fieldsIn(type: ValueType): (readonly [string | number, FieldType])[] {
  if (type.kind === "object") return [...type.fields];
  return type.kind === "array" ? [...type.items.entries()] : [];
}

function partsOf(type: ValueType): readonly ValueType[] {
  const ofFields = fieldsIn(type).map(([, field]) => field.type);
  switch (type.kind) {
    case "object":
      return typeof type.rest === "object" ? [...ofFields, type.rest.value] : ofFields;
    case "array":
    case "Set":
      return type.element ? [...ofFields, type.element] : ofFields;
    case "Map":
      return [type.key, type.value];
    case "union":
    case "intersection":
      return type.options;
    case "lazy":
      return [type.resolve()];
    case "pipe":
      return typeof type.output === "function" ? [type.input] : [type.input, type.output];
    default:
      return [];
  }
}
