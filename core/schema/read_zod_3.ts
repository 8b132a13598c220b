// Reads a schema of zod 3, from its `_def`.

import { anything } from "./schema.ts";
import {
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

interface Zod {
  readonly _def: Definition;
  readonly constructor: new (def: object) => Zod;
}

type Part =
  | "innerType"
  | "type"
  | "schema"
  | "catchall"
  | "keyType"
  | "valueType"
  | "in"
  | "out"
  | "left"
  | "right";

/** Each kind of schema has only some of these. */
interface Definition extends Readonly<Record<Part, Zod>> {
  readonly typeName: string;
  readonly coerce?: boolean;
  readonly discriminator?: string;
  readonly value: unknown;
  readonly values: object;
  readonly unknownKeys: "strip" | "strict" | "passthrough";
  readonly options: readonly Zod[];
  readonly items: readonly Zod[];
  readonly rest: Zod | null;
  readonly effect: { readonly type: string; readonly transform?: unknown };
  shape(): Readonly<Record<string, Zod>>;
  getter(): Zod;
}

/** For each kind of schema that has rules of its own, the part that parses the value before them. */
const ruledParts: ReadonlyMap<string, Part> = new Map([
  ["ZodArray", "type"],
  ["ZodSet", "valueType"],
  ["ZodEffects", "schema"],
]);

const accept = ({ data }: { readonly data: unknown }) => ({ status: "valid", value: data });

export function readZod3(given: unknown): SchemaNode {
  const { _def: def, constructor } = given as Zod;
  const part = ruledParts.get(def.typeName);
  const makeRules = (): Parser[] =>
    part === undefined
      ? []
      : [parserOf(new constructor({ ...def, [part]: { _parse: accept, _parseSync: accept } }))];
  return { ...formOf(def), makeRules, coerces: def.coerce };
}

function formOf(def: Definition): SchemaNode {
  switch (def.typeName) {
    case "ZodLiteral":
      return { kind: "literal", values: [def.value] };
    case "ZodEnum":
    case "ZodNativeEnum":
      return { kind: "literal", values: Object.values(def.values) };
    case "ZodOptional":
      return wrapperOf(def.innerType, undefined);
    case "ZodNullable":
      return wrapperOf(def.innerType, null);
    case "ZodDefault":
    case "ZodCatch":
      return { ...wrapperOf(def.innerType), hasFallback: true };
    case "ZodReadonly":
      return wrapperOf(def.innerType);
    case "ZodBranded":
      return wrapperOf(def.type);
    case "ZodObject":
      return readObject(def);
    case "ZodRecord":
      return recordOf({ key: def.keyType, value: def.valueType });
    case "ZodArray":
      return { kind: "array", items: [], element: def.type };
    case "ZodTuple":
      return { kind: "array", items: def.items.map(memberOf), element: def.rest ?? undefined };
    case "ZodMap":
      return { kind: "Map", key: def.keyType, value: def.valueType };
    case "ZodSet":
      return { kind: "Set", element: def.valueType };
    case "ZodUnion":
    case "ZodDiscriminatedUnion":
      return { kind: "union", options: def.options, tag: def.discriminator };
    case "ZodIntersection":
      return { kind: "intersection", options: [def.left, def.right] };
    case "ZodLazy":
      return lazyOf(def.getter);
    case "ZodPipeline":
      return { kind: "pipe", input: def.in, output: def.out };
    case "ZodEffects":
      return readEffect(def);
    default:
      return leafOf(def.typeName.slice("Zod".length).toLowerCase());
  }
}

function memberOf(schema: Zod): SchemaMember {
  return { schema, ifMissing: schema._def.coerce ? "refuse" : "parse" };
}

function readObject({ shape, catchall, unknownKeys }: Definition): SchemaNode {
  if (catchall._def.typeName !== "ZodNever") return objectOf(shape(), memberOf, "keep", catchall);
  if (unknownKeys === "passthrough") return objectOf(shape(), memberOf, "keep", anything);
  return objectOf(shape(), memberOf, unknownKeys === "strict" ? "refuse" : "drop");
}

function readEffect({ effect, schema }: Definition): SchemaNode {
  if (effect.type === "refinement") return wrapperOf(schema);
  if (effect.type === "preprocess") return { kind: "codec", input: anything, output: schema };
  return { kind: "transform", input: schema, functions: [effect.transform] };
}
