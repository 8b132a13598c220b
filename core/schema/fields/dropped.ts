// Finds the parts of a value that its schema would lose. It reads the structure of the schema, since the output cannot tell
// a library's dropping from a transform that the user wrote, which may reshape a value.

import { copyData, dataDepthMax, type Fields, isFields } from "../../data/data.ts";
import { isObject } from "../../data/record.ts";
import { unlessThrown } from "../../error.ts";
import { showPath } from "../../text/wording.ts";
import {
  accepts,
  type ArrayNode,
  type ObjectNode,
  type Parser,
  parserOf,
  type SchemaMember,
  type UnionNode,
} from "../node.ts";
import { nodeOf, resolved } from "../node_of.ts";
import { anything, type Schema, validate } from "../schema.ts";
import { fieldNamesIn } from "./field_names.ts";
import { dropUnknown, inputNodeOf, optionsFor, restSchemaOf } from "./unknown.ts";

/** A part of a value that its schema does not name, or that is undefined in place of a default. */
export interface DroppedField {
  readonly path: readonly (string | number)[];
  readonly value: unknown;
  /** What the schema's library does with the part. `default` replaces an undefined one. */
  readonly fate: ObjectNode["rest"] | "default";
}

type Found = readonly DroppedField[];

const none: Found = [];

/** From this depth on, the search remembers its objects, since a state may have cycles. */
const rememberedDepth = 8;

/** Valibot's records and loose objects skip these names. */
const skippedByValibot: readonly string[] = ["constructor", "prototype"];

/** The parts of a value that a schema does not name, at any depth. The value need not be valid. */
export function findDropped(schema: unknown, value: unknown): Found {
  return isObject(value) ? new Search().within(schema, value) : none;
}

export const nameOfDropped = ({ path }: DroppedField): string => String(path.at(-1));

/** The error's text for a part that a handler has given, with what to do. */
export function describeDropped({ path, fate }: DroppedField, root: string): string {
  const place = showPath([root, ...path]);
  return fate === "default"
    ? `${place} is undefined, so it would return to its default. Give its value, or omit it to get the default`
    : `the schema would drop ${place}. Check its spelling, and add it to the schema or omit it`;
}

class Search {
  #depth = 0;
  #known: Map<object, Map<unknown, Found>> | undefined;

  within(schema: unknown, value: object): Found {
    if ((schema as Schema<unknown>)["~standard"].vendor === "ovid") return byOutput(schema, value);
    const node = nodeOf(schema);
    switch (node.kind) {
      case "object":
        return isFields(value) ? this.#object(node, value, schema as Schema<unknown>) : none;
      case "array":
        return Array.isArray(value) ? this.#array(node, value) : none;
      case "Map":
        return value instanceof Map ? this.#map(node.key, node.value, value) : none;
      case "Set":
        if (!(value instanceof Set)) return none;
        return [...value].flatMap((each, at) => this.#part(at, node.element, each));
      case "union":
        return this.#byAll(optionsOf(node, value), value);
      case "intersection":
        return this.#byAll(node.options, value);
      case "wrapper":
        return this.within(node.inner, value);
      case "lazy":
        return this.within(resolved(node.resolve), value);
      case "dynamic":
        return this.within(node.schemaFor(value), value);
      case "transform":
        return this.#reshaped(schema, node.input, value);
      case "pipe":
        if (namesFields(node.input)) return this.#reshaped(schema, node.input, value);
        return this.#prepared(parserOf(node.input), node.output, value);
      case "codec": {
        if (node.input !== anything) return this.#reshaped(schema, node.input, value);
        const [prepare] = node.makeRules?.() ?? [];
        return prepare ? this.#prepared(prepare, node.output, value) : byOutput(schema, value);
      }
      case "opaque":
        return byOutput(schema, value);
      default:
        return none;
    }
  }

  #object(node: ObjectNode, object: Fields, own: Schema<unknown>): Found {
    let found: DroppedField[] | undefined;
    for (const name in object) {
      const value = object[name];
      const member = node.fields.get(name);
      if (member !== undefined && typeof value !== "object" && value !== undefined) continue;
      const isSkipped = member === undefined && isSkippedBy(own, name);
      const schema = member?.schema ?? (isSkipped ? undefined : restSchemaOf(node, name));
      if (schema !== undefined) {
        for (const each of this.#part(name, schema, value, member)) (found ??= []).push(each);
      } else if (value !== undefined) {
        (found ??= []).push({ path: [name], value, fate: isSkipped ? "drop" : node.rest });
      }
    }
    return found ?? none;
  }

  #array({ items, element, lastItems = [] }: ArrayNode, array: readonly unknown[]): Found {
    let found: DroppedField[] | undefined;
    for (let at = 0; at < array.length; at++) {
      const value = array[at];
      const schema = items[at]?.schema ?? lastItems.at(at - array.length) ?? element;
      // A tuple of valibot drops further items.
      if (schema === undefined) (found ??= []).push({ path: [at], value, fate: "drop" });
      else if (typeof value === "object" || value === undefined) {
        for (const each of this.#part(at, schema, value, items[at])) (found ??= []).push(each);
      }
    }
    return found ?? none;
  }

  #map(keySchema: unknown, valueSchema: unknown, map: Map<unknown, unknown>): Found {
    return [...map].flatMap(([key, value], at) => {
      const step = typeof key === "string" || typeof key === "number" ? key : at;
      return [...this.#part(step, keySchema, key), ...this.#part(step, valueSchema, value)];
    });
  }

  #part(step: string | number, schema: unknown, value: unknown, member?: SchemaMember): Found {
    if (value === undefined) {
      const isReplaced = typeof member?.ifMissing === "object" || hasDefault(schema);
      return isReplaced ? [{ path: [step], value, fate: "default" }] : none;
    }
    if (!isObject(value) || this.#depth > dataDepthMax) return none;
    const known = this.#depth < rememberedDepth
      ? undefined
      : (this.#known ??= new Map()).getOrInsertComputed(value, () => new Map());
    let found: Found | undefined = known?.get(schema);
    if (found === undefined) {
      known?.set(schema, none);
      this.#depth++;
      found = this.within(schema, value);
      this.#depth--;
      known?.set(schema, found);
    }
    return found.length === 0
      ? none
      : found.map((each) => ({ ...each, path: [step, ...each.path] }));
  }

  /** A part is dropped if each of the schemas drops it, or something around it. */
  #byAll(schemas: readonly unknown[], value: object): Found {
    const results = schemas.map((schema) => this.within(schema, value));
    if (results.length <= 1) return results[0] ?? none;
    const places = results.map((found) => new Set(found.map(({ path }) => JSON.stringify(path))));
    const isDroppedByAll = ({ path }: DroppedField) =>
      places.every((each) => path.some((_, at) => each.has(JSON.stringify(path.slice(0, at + 1)))));
    return results.flat().filter((each) => isReset(each) || isDroppedByAll(each));
  }

  /** Searches a value after the function that runs before its schema, as in `z.preprocess`. */
  #prepared(prepare: Parser, schema: unknown, value: object): Found {
    const next = prepare(copyOf(value));
    return next.ok && isObject(next.value) ? this.within(schema, next.value) : none;
  }

  /**
   * Searches a value that a user's function reshapes. A field that the function makes is not lost:
   * a handler gives it since the output's type has it.
   */
  #reshaped(schema: unknown, input: unknown, value: object): Found {
    const found = this.within(input, value);
    const output = found.length === 0
      ? undefined
      : validate(schema as Schema<unknown>, copyOf(value));
    if (!output?.ok) return found;
    const made = new Set(fieldNamesIn(output.value));
    return found.filter((each) => each.fate !== "drop" || !made.has(nameOfDropped(each)));
  }
}

/** The user's function may change its argument, which may be a part of the state. */
const copyOf = (value: object): unknown => unlessThrown(() => copyData(value)) ?? value;

const isReset = ({ fate }: DroppedField): boolean => fate === "default";

const namesFields = (schema: unknown): boolean =>
  !["any", "opaque"].includes(inputNodeOf(schema).kind);

const isSkippedBy = (schema: Schema<unknown>, name: string): boolean =>
  name === "__proto__" ||
  (skippedByValibot.includes(name) && schema["~standard"].vendor === "valibot");

function hasDefault(schema: unknown): boolean {
  const verdict = validate(schema as Schema<unknown>, undefined);
  return verdict.ok && verdict.value !== undefined;
}

/** The options that read a value. */
function optionsOf(union: UnionNode, value: object): readonly unknown[] {
  // `optionsFor` knows only the kinds of JSON.
  if (!Array.isArray(value) && !isFields(value)) {
    return union.options.filter((option) => accepts(option, value)).slice(0, 1);
  }
  const options = optionsFor(union, value as Fields);
  if (options.length <= 1 || options.some((option) => accepts(option, value))) return options;
  // A strict object may refuse the value only for its unknown fields.
  const fitting = options.filter((option) => accepts(option, dropUnknown(option, value)));
  return fitting.length > 0 ? fitting : options;
}

/** Finds the dropped parts by comparing the output, for a schema that shows no structure. */
const byOutput = (schema: unknown, value: object): Found =>
  schema === anything ? none : missingIn(dropUnknown(schema, value), value);

function missingIn(known: unknown, value: unknown): Found {
  if (known === value || !isObject(known) || !isObject(value)) return none;
  return Object.entries(value).flatMap(([name, part]): Found => {
    const step = Array.isArray(value) ? Number(name) : name;
    if (!Object.hasOwn(known, name)) {
      return part === undefined ? none : [{ path: [step], value: part, fate: "drop" }];
    }
    return missingIn((known as Fields)[name], part)
      .map((each) => ({ ...each, path: [step, ...each.path] }));
  });
}
