// Reads a schema of valibot.

import { fieldsOf } from "../data/record.ts";
import { anything, plainSchema, type Schema, type SchemaIssue } from "./schema.ts";
import {
  instanceOf,
  lazyOf,
  leafOf,
  objectOf,
  type Parser,
  parserOf,
  recordOf,
  type SchemaMember,
  type SchemaNode,
  wrapperOf,
} from "./node.ts";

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
  readonly class: { readonly name: string };
  readonly operation?: unknown;
  getter(): Valibot;
  "~run"(dataset: object, config: object): { value: unknown; issues?: readonly SchemaIssue[] };
}

export function readValibot(given: unknown): SchemaNode {
  const schema = given as Valibot;
  if (schema.kind !== "schema") {
    return {
      kind: "opaque",
      findInput: () => unwrap(given as Schema<unknown>),
    };
  }
  const node = schema.pipe === undefined ? formOf(schema) : readPipe(schema.pipe);
  return { ...node, hasFallback: "fallback" in schema || schema.default !== undefined };
}

/** `toStandardJsonSchema` hides its schema, but shows each part to a hook, and the root last. */
function unwrap(wrapper: Schema<unknown>): unknown {
  let root: unknown;
  const overrideSchema = (context: unknown): void => void (root = fieldsOf(context).valibotSchema);
  const libraryOptions = { errorMode: "ignore", overrideSchema };
  const options = { target: "draft-2020-12", libraryOptions } as const;
  wrapper["~standard"].jsonSchema?.input(options);
  return root;
}

/** Reads a pipe as its last step, applied to the pipe of the others. */
function readPipe(pipe: readonly Valibot[]): SchemaNode {
  const steps = pipe.filter(({ kind }) => kind !== "metadata");
  const last = steps.pop();
  if (last === undefined || !pipe.every((step) => step.kind === "metadata" || "~run" in step)) {
    return { kind: "opaque" };
  }
  if (steps.length === 0) return wrapperOf(last);
  const input = steps.length === 1 ? steps[0] : schemaOf(steps);
  if (last.kind === "schema") return { kind: "pipe", input, output: last };
  const makeRules = (): Parser[] => [parserOf(schemaOf([last]))];
  if (last.kind === "validation") return { ...wrapperOf(input), makeRules };
  return {
    kind: "transform",
    input,
    functions: [last.operation],
    makeRules,
  };
}

/** A schema that runs some steps of a pipe. */
function schemaOf(pipe: readonly Valibot[]): unknown {
  const { "~standard": standard } = plainSchema((value) => {
    for (const step of pipe) {
      const result = step["~run"]({ typed: true, value }, {});
      if (result.issues !== undefined) return { issues: result.issues };
      value = result.value;
    }
    return { value };
  }, {});
  return { kind: "schema", pipe, "~standard": { ...standard, vendor: "valibot" } };
}

function formOf(schema: Valibot): SchemaNode {
  switch (schema.type) {
    case "literal":
      return { kind: "literal", values: [schema.literal] };
    case "picklist":
    case "enum":
      return { kind: "literal", values: [...schema.options] };
    case "instance":
      return instanceOf(schema.class.name);
    case "optional":
    case "exact_optional":
    case "undefinedable":
      return schema.default === undefined
        ? wrapperOf(schema.wrapped, undefined)
        : wrapperOf(schema.wrapped);
    case "nullable":
      return wrapperOf(schema.wrapped, null);
    case "nullish":
      return wrapperOf(schema.wrapped, null, undefined);
    case "non_optional":
    case "non_nullable":
    case "non_nullish":
      return wrapperOf(schema.wrapped);
    case "object":
      return objectOf(schema.entries, memberOf, "drop");
    case "strict_object":
      return objectOf(schema.entries, memberOf, "refuse");
    case "loose_object":
    case "object_with_rest":
      return objectOf(schema.entries, memberOf, "keep", schema.rest ?? anything);
    case "record":
      return recordOf({ key: schema.key, value: schema.value });
    case "array":
      return { kind: "array", items: [], element: schema.item };
    case "tuple":
    case "strict_tuple":
    case "tuple_with_rest":
      return { kind: "array", items: schema.items.map(memberOf), element: schema.rest };
    case "loose_tuple":
      return { kind: "array", items: schema.items.map(memberOf), element: anything };
    case "map":
      return { kind: "Map", key: schema.key, value: schema.value };
    case "set":
      return { kind: "Set", element: schema.value };
    case "union":
    case "variant":
      return { kind: "union", options: schema.options, tag: schema.key };
    case "intersect":
      return { kind: "intersection", options: schema.options };
    case "lazy":
      // A getter with a parameter chooses the schema by the value.
      return schema.getter.length > 0
        ? { kind: "dynamic", schemaFor: schema.getter }
        : lazyOf(schema.getter);
    default:
      return leafOf(schema.type);
  }
}

/** An object of valibot runs no schema for a missing optional field, and runs it on the default if there is one. */
function memberOf(schema: Valibot): SchemaMember {
  if (!["optional", "exact_optional", "nullish"].includes(schema.type)) {
    return { schema, ifMissing: "parse" };
  }
  return {
    schema,
    ifMissing: schema.default === undefined ? "accept" : { default: schema.default },
  };
}
