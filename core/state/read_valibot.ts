// The type of a schema of valibot.

import { plainSchema, type SchemaIssue } from "../schema.ts";
import {
  anyType,
  type Field,
  fieldOf,
  type ObjectShape,
  orLiteral,
  outputOf,
  type Parser,
  parserOf,
  plainField,
  type ReadType,
  type Shape,
  type ValueType,
} from "./value_type.ts";

/** A schema, or an action of a pipe. Each kind has only some of these. */
interface Valibot extends Readonly<Record<"wrapped" | "item" | "key" | "value", Valibot>> {
  readonly kind: "schema" | "validation" | "transformation" | "metadata";
  readonly type: string;
  readonly pipe?: readonly Valibot[];
  readonly entries: Readonly<Record<string, Valibot>>;
  readonly items: readonly Valibot[];
  readonly options: readonly unknown[];
  readonly rest?: Valibot;
  readonly literal: unknown;
  readonly default?: unknown;
  getter(): Valibot;
  "~run"(dataset: object, config: object): { value: unknown; issues?: readonly SchemaIssue[] };
}

export function readValibot(given: unknown, read: ReadType): ValueType {
  const schema = given as Valibot;
  const [first, ...actions] = schema.pipe ?? [];
  const type = first === undefined
    ? { rules: [], ...shapeOf(schema, read) }
    : actions.reduce((before, action) => withAction(before, action, read), read(first));
  return { ...type, parse: parserOf(schema) };
}

function withAction(input: ValueType, action: Valibot, read: ReadType): ValueType {
  if (action.kind === "metadata") return input;
  const run = (value: unknown) => action["~run"]({ typed: true, value }, {});
  const rule = parserOf(plainSchema((given) => {
    const { value, issues } = run(given);
    return issues === undefined ? { value } : { issues };
  }, {}));
  const parse: Parser = (value) => {
    const verdict = input.parse(value);
    return verdict.ok ? rule(verdict.value) : verdict;
  };
  if (action.kind === "validation") return { ...input, parse, rules: [...input.rules, rule] };
  if (action.kind === "schema") {
    return { kind: "pipe", input, output: read(action), parse, rules: [] };
  }
  return { kind: "pipe", input, output: outputOf(rule), parse, rules: [rule] };
}

function shapeOf(schema: Valibot, read: ReadType): Shape {
  switch (schema.type) {
    case "string":
    case "number":
    case "boolean":
    case "bigint":
      return { kind: schema.type };
    case "date":
      return { kind: "Date" };
    case "literal":
    case "undefined":
      return { kind: "literal", values: [schema.literal] };
    case "null":
      return { kind: "literal", values: [null] };
    case "picklist":
    case "enum":
      return { kind: "literal", values: schema.options };
    case "optional":
    case "exact_optional":
    case "undefinedable":
      return schema.default === undefined
        ? orLiteral(read(schema.wrapped), undefined)
        : read(schema.wrapped);
    case "nullable":
      return orLiteral(read(schema.wrapped), null);
    case "nullish":
      return orLiteral(read(schema.wrapped), null, undefined);
    case "non_optional":
    case "non_nullable":
    case "non_nullish":
      return read(schema.wrapped);
    case "object":
    case "strict_object":
    case "loose_object":
    case "object_with_rest":
      return objectOf(schema, read);
    case "record":
      return {
        kind: "object",
        fields: new Map(),
        rest: { key: read(schema.key), value: read(schema.value) },
      };
    case "array":
      return { kind: "array", items: [], element: read(schema.item) };
    case "tuple":
    case "strict_tuple":
    case "tuple_with_rest": {
      const items = schema.items.map((item) => readField(item, read));
      return { kind: "array", items, element: schema.rest && read(schema.rest) };
    }
    case "map":
      return { kind: "Map", key: read(schema.key), value: read(schema.value) };
    case "set":
      return { kind: "Set", element: read(schema.value) };
    case "union":
    case "variant":
      return { kind: "union", options: schema.options.map(read) };
    case "intersect":
      return { kind: "intersection", options: schema.options.map(read) };
    case "lazy":
      return lazyOf(schema, read);
    default:
      return { kind: "any" };
  }
}

function lazyOf({ getter }: Valibot, read: ReadType): Shape {
  // A getter with a parameter chooses the schema by the value.
  if (getter.length > 0) return { kind: "any" };
  let type: ValueType | undefined;
  return { kind: "lazy", resolve: () => type ??= read(getter()) };
}

/** An object of valibot runs no schema for a missing optional field, and runs it on the default if there is one. */
function readField(schema: Valibot, read: ReadType): Field {
  const [type, given] = [read(schema), schema.default];
  if (!["optional", "exact_optional", "nullish"].includes(schema.type)) return fieldOf(type);
  if (given === undefined) return plainField(type, true);
  return fieldOf(type, () => type.parse(typeof given === "function" ? given() : given));
}

function objectOf({ type, entries, rest }: Valibot, read: ReadType): ObjectShape {
  const fields = new Map(
    Object.entries(entries).map(([name, each]) => [name, readField(each, read)]),
  );
  if (type === "object") return { kind: "object", fields, rest: "drop" };
  if (type === "strict_object") return { kind: "object", fields, rest: "refuse" };
  return { kind: "object", fields, rest: { key: anyType, value: rest ? read(rest) : anyType } };
}
