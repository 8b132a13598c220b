// The type of a schema of zod 4, from the definition in its `_zod`.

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
  readonly _zod: {
    readonly def: Definition;
    readonly constr: new (def: Definition) => Zod;
    readonly values?: ReadonlySet<unknown>;
    readonly optin?: string;
    readonly innerType: Zod;
    parse: (payload: unknown) => unknown;
  };
}

type Part = "innerType" | "element" | "keyType" | "valueType" | "in" | "out" | "left" | "right";

/** Each kind of schema has only some of these. */
interface Definition extends Readonly<Record<Part, Zod>> {
  readonly type: string;
  readonly checks?: readonly unknown[];
  readonly shape: Readonly<Record<string, Zod>>;
  readonly catchall?: Zod;
  readonly options: readonly Zod[];
  readonly items: readonly Zod[];
  readonly rest?: Zod | null;
  readonly partial?: boolean;
  readonly mode?: string;
  readonly transform?: (value: unknown, ctx: object) => unknown;
}

export function readZod(given: unknown, read: ReadType): ValueType {
  const schema = given as Zod;
  const { def } = schema._zod;
  const shape: Shape & { readonly rules?: readonly Parser[] } = shapeOf(schema, read);
  const rules = [...shape.rules ?? [], ...def.checks?.length ? [checksOf(schema)] : []];
  return { ...shape, parse: parserOf(schema), rules };
}

/** Runs the checks of a schema, without parsing the parts of the value. */
function checksOf({ _zod: { constr, def } }: Zod): Parser {
  let copy: Zod | undefined;
  return (value) => {
    copy ??= new constr(def);
    copy._zod.parse = (payload) => payload;
    return parserOf(copy)(value);
  };
}

function shapeOf({ _zod: internals }: Zod, read: ReadType): Shape {
  const { def } = internals;
  switch (def.type) {
    case "string":
    case "number":
    case "boolean":
    case "bigint":
      return { kind: def.type };
    case "template_literal":
      return { kind: "string" };
    case "date":
      return { kind: "Date" };
    case "literal":
    case "enum":
    case "null":
    case "undefined":
    case "never":
      return { kind: "literal", values: [...internals.values ?? []] };
    case "optional":
      return orLiteral(read(def.innerType), undefined);
    case "nullable":
      return orLiteral(read(def.innerType), null);
    case "default":
    case "prefault":
    case "catch":
    case "readonly":
    case "nonoptional":
      return read(def.innerType);
    case "object":
      return objectOf(def, read);
    case "record":
      return recordOf(def, read);
    case "array":
      return { kind: "array", items: [], element: read(def.element) };
    case "tuple": {
      const items = def.items.map((item) => readField(item, read));
      return { kind: "array", items, element: def.rest ? read(def.rest) : undefined };
    }
    case "map":
      return { kind: "Map", key: read(def.keyType), value: read(def.valueType) };
    case "set":
      return { kind: "Set", element: read(def.valueType) };
    case "union":
      return { kind: "union", options: def.options.map(read) };
    case "intersection":
      return { kind: "intersection", options: [read(def.left), read(def.right)] };
    case "lazy":
      return { kind: "lazy", resolve: () => read(internals.innerType) };
    case "pipe":
      return pipeOf(def, read);
    default:
      return { kind: "any" };
  }
}

/** Only a schema that zod lets be missing has a default: `z.coerce.string()` would make "undefined" of it. */
function readField(schema: Zod, read: ReadType): Field {
  const type = read(schema);
  const mayBeMissing = schema._zod.optin !== undefined || schema._zod.def.type === "catch";
  return mayBeMissing ? fieldOf(type) : plainField(type, type.kind === "any");
}

function objectOf({ shape, catchall }: Definition, read: ReadType): ObjectShape {
  const fields = new Map(
    Object.entries(shape).map(([name, each]) => [name, readField(each, read)]),
  );
  if (catchall === undefined) return { kind: "object", fields, rest: "drop" };
  if (catchall._zod.def.type === "never") return { kind: "object", fields, rest: "refuse" };
  return { kind: "object", fields, rest: { key: anyType, value: read(catchall) } };
}

function recordOf({ keyType, valueType, partial, mode }: Definition, read: ReadType): ObjectShape {
  if (mode === "loose") {
    return { kind: "object", fields: new Map(), rest: { key: anyType, value: anyType } };
  }
  const names = partial ? undefined : keyType._zod.values;
  if (names !== undefined) {
    const field = readField(valueType, read);
    return {
      kind: "object",
      fields: new Map(Array.from(names, (name) => [String(name), field])),
      rest: "refuse",
    };
  }
  return {
    kind: "object",
    fields: new Map(),
    rest: { key: read(keyType), value: read(valueType) },
  };
}

function pipeOf(def: Definition, read: ReadType): Shape & Pick<ValueType, "rules"> {
  // The function of a codec stands between its two schemas, so neither can run alone.
  const input = def.transform === undefined ? read(def.in) : anyType;
  const { type, transform } = def.out._zod.def;
  if (type !== "transform") return { kind: "pipe", input, output: read(def.out), rules: [] };
  const output = (value: unknown) => transform?.(value, { issues: [], addIssue() {} });
  return { kind: "pipe", input, output, rules: [parserOf(def.out)] };
}
