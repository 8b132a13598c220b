// The type of a schema of zod 3, from its `_def`.

import {
  anyType,
  type Field,
  fieldOf,
  type ObjectShape,
  orLiteral,
  type Parser,
  parserOf,
  plainField,
  type ReadType,
  type Shape,
  type ValueType,
} from "./value_type.ts";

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
  readonly value: unknown;
  readonly values: object;
  readonly unknownKeys: "strip" | "strict" | "passthrough";
  readonly options: readonly Zod[];
  readonly items: readonly Zod[];
  readonly rest: Zod | null;
  readonly effect: { readonly type: string; transform(value: unknown, ctx: object): unknown };
  shape(): Readonly<Record<string, Zod>>;
  getter(): Zod;
}

const simpleKinds: ReadonlyMap<string, "string" | "number" | "boolean" | "bigint" | "Date"> =
  new Map([
    ["ZodString", "string"],
    ["ZodNumber", "number"],
    ["ZodBoolean", "boolean"],
    ["ZodBigInt", "bigint"],
    ["ZodDate", "Date"],
  ]);

/** For each kind of schema that has rules of its own, the part that parses the value before them. */
const ruledParts: ReadonlyMap<string, Part> = new Map([["ZodArray", "type"], [
  "ZodSet",
  "valueType",
], [
  "ZodEffects",
  "schema",
]]);

const accept = ({ data }: { readonly data: unknown }) => ({ status: "valid", value: data });

export function readZod3(given: unknown, read: ReadType): ValueType {
  const { _def: def, constructor } = given as Zod;
  const parse = parserOf(given);
  if (def === undefined) return { ...anyType, parse };
  const shape: Shape & { readonly rules?: readonly Parser[] } = shapeOf(def, read);
  const part = ruledParts.get(def.typeName);
  const own = part && new constructor({ ...def, [part]: { _parse: accept, _parseSync: accept } });
  return { ...shape, parse, rules: [...shape.rules ?? [], ...own ? [parserOf(own)] : []] };
}

function shapeOf(def: Definition, read: ReadType): Shape {
  switch (def.typeName) {
    case "ZodLiteral":
    case "ZodUndefined":
      return { kind: "literal", values: [def.value] };
    case "ZodNull":
      return { kind: "literal", values: [null] };
    case "ZodEnum":
    case "ZodNativeEnum":
      return { kind: "literal", values: Object.values(def.values) };
    case "ZodOptional":
      return orLiteral(read(def.innerType), undefined);
    case "ZodNullable":
      return orLiteral(read(def.innerType), null);
    case "ZodDefault":
    case "ZodCatch":
    case "ZodReadonly":
      return read(def.innerType);
    case "ZodBranded":
      return read(def.type);
    case "ZodObject":
      return objectOf(def, read);
    case "ZodRecord":
      return {
        kind: "object",
        fields: new Map(),
        rest: { key: read(def.keyType), value: read(def.valueType) },
      };
    case "ZodArray":
      return { kind: "array", items: [], element: read(def.type) };
    case "ZodTuple": {
      const items = def.items.map((item) => readField(item, read));
      return { kind: "array", items, element: def.rest ? read(def.rest) : undefined };
    }
    case "ZodMap":
      return { kind: "Map", key: read(def.keyType), value: read(def.valueType) };
    case "ZodSet":
      return { kind: "Set", element: read(def.valueType) };
    case "ZodUnion":
    case "ZodDiscriminatedUnion":
      return { kind: "union", options: def.options.map(read) };
    case "ZodIntersection":
      return { kind: "intersection", options: [read(def.left), read(def.right)] };
    case "ZodLazy": {
      let type: ValueType | undefined;
      return { kind: "lazy", resolve: () => type ??= read(def.getter()) };
    }
    case "ZodPipeline":
      return { kind: "pipe", input: read(def.in), output: read(def.out) };
    case "ZodEffects":
      return effectOf(def, read(def.schema));
    default:
      return { kind: simpleKinds.get(def.typeName) ?? "any" };
  }
}

function readField(schema: Zod, read: ReadType): Field {
  return schema._def.coerce ? plainField(read(schema), false) : fieldOf(read(schema));
}

function objectOf({ shape, catchall, unknownKeys }: Definition, read: ReadType): ObjectShape {
  const fields = new Map(
    Object.entries(shape()).map(([name, each]) => [name, readField(each, read)]),
  );
  const rest = catchall._def.typeName === "ZodNever"
    ? ({ strip: "drop", strict: "refuse", passthrough: { key: anyType, value: anyType } } as const)[
      unknownKeys
    ]
    : { key: anyType, value: read(catchall) };
  return { kind: "object", fields, rest };
}

function effectOf({ effect }: Definition, inner: ValueType): Shape {
  if (effect.type === "refinement") return inner;
  if (effect.type === "preprocess") return { kind: "pipe", input: anyType, output: inner };
  return {
    kind: "pipe",
    input: inner,
    output: (value) => effect.transform(value, { addIssue() {} }),
  };
}
