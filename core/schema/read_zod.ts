// Reads a schema of zod 4, from the definition in its `_zod`.

import { anything } from "./schema.ts";
import {
  instanceOf,
  lazyOf,
  leafOf,
  type ObjectNode,
  objectOf,
  type Parser,
  parserOf,
  recordOf,
  type SchemaMember,
  type SchemaNode,
  wrapperOf,
} from "./node.ts";

interface Zod {
  readonly _zod: {
    readonly def: Definition;
    readonly constr: new (def: Definition) => Zod;
    readonly values?: ReadonlySet<unknown>;
    readonly bag?: { readonly Class?: { readonly name: string } };
    readonly optin?: string;
    parse: (payload: unknown) => unknown;
  };
}

type Part = "innerType" | "element" | "keyType" | "valueType" | "in" | "out" | "left" | "right";

/** Each kind of schema has only some of these. */
interface Definition extends Readonly<Record<Part, Zod>> {
  readonly type: string;
  readonly checks?: readonly { readonly _zod: { readonly def: { readonly check: string } } }[];
  readonly shape: Readonly<Record<string, Zod>>;
  readonly catchall?: Zod;
  readonly options: readonly Zod[];
  readonly items: readonly Zod[];
  readonly rest?: Zod | null;
  readonly partial?: boolean;
  readonly mode?: string;
  readonly coerce?: boolean;
  readonly discriminator?: string;
  readonly transform?: unknown;
  readonly getter: () => Zod;
}

export function readZod(given: unknown): SchemaNode {
  const schema = given as Zod;
  const { def } = schema._zod;
  const form = formOf(schema);
  const makeRules = (): Parser[] => [
    ...form.kind === "transform" ? [parserOf(def.out)] : [],
    ...def.checks?.length ? [checksOf(schema)] : [],
  ];
  const rewrites = def.type === "pipe" || def.type === "transform" ||
    (def.checks ?? []).some(({ _zod }) => _zod.def.check === "overwrite");
  return { ...form, makeRules, coerces: def.coerce, rewrites };
}

/** Runs the checks of a schema, without parsing the parts of the value. */
function checksOf({ _zod: { constr, def } }: Zod): Parser {
  const copy = new constr(def);
  copy._zod.parse = (payload) => payload;
  return parserOf(copy);
}

function formOf({ _zod: internals }: Zod): SchemaNode {
  const { def } = internals;
  switch (def.type) {
    case "template_literal":
      return { kind: "string" };
    case "literal":
    case "enum":
      return internals.values
        ? { kind: "literal", values: [...internals.values] }
        : { kind: "opaque" };
    case "optional":
      return wrapperOf(def.innerType, undefined);
    case "nullable":
      return wrapperOf(def.innerType, null);
    case "default":
    case "prefault":
    case "catch":
      return { ...wrapperOf(def.innerType), hasFallback: true, catches: def.type === "catch" };
    case "readonly":
    case "nonoptional":
      return wrapperOf(def.innerType);
    case "object":
      return def.catchall?._zod.def.type === "never"
        ? objectOf(def.shape, memberOf, "refuse")
        : objectOf(def.shape, memberOf, "drop", def.catchall);
    case "record":
      return { ...readRecord(def), isRecord: true };
    case "array":
      return { kind: "array", items: [], element: def.element };
    case "tuple":
      return { kind: "array", items: def.items.map(memberOf), element: def.rest ?? undefined };
    case "map":
      return { kind: "Map", key: def.keyType, value: def.valueType };
    case "set":
      return { kind: "Set", element: def.valueType };
    case "union":
      return { kind: "union", options: def.options, tag: def.discriminator };
    case "intersection":
      return { kind: "intersection", options: [def.left, def.right] };
    case "lazy":
      return lazyOf(def.getter);
    case "pipe":
      return readPipe(def);
    case "transform":
    case "custom":
      return internals.bag?.Class ? instanceOf(internals.bag.Class.name) : { kind: "any" };
    default:
      return leafOf(def.type);
  }
}

/**
 * Reads a member of an object or a tuple. Only a schema that zod lets be missing has a default:
 * `z.coerce.string()` would turn a missing value into "undefined".
 */
function memberOf(schema: Zod): SchemaMember {
  const { optin, def } = schema._zod;
  const mayBeMissing = optin !== undefined || ["catch", "any", "unknown"].includes(def.type);
  return { schema, ifMissing: mayBeMissing ? "parse" : "refuse" };
}

function readRecord({ keyType: key, valueType: value, partial, mode }: Definition): ObjectNode {
  if (mode === "loose") {
    return recordOf({ key, value, isPattern: true }, { key: anything, value: anything });
  }
  const names = partial ? undefined : key._zod.values;
  if (names === undefined) return recordOf({ key, value });
  return objectOf(
    Object.fromEntries(Array.from(names, (name) => [String(name), value])),
    memberOf,
    "refuse",
  );
}

function readPipe({ in: input, out: output, transform }: Definition): SchemaNode {
  if (transform !== undefined) return { kind: "codec", input, output };
  const { def } = output._zod;
  return def.type === "transform"
    ? { kind: "transform", input, functions: [def.transform] }
    : { kind: "pipe", input, output };
}
