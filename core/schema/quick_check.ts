// A quick first check whether data fits a zod schema, compiled once from the schema's structure. It accepts only what
// zod certainly accepts. Otherwise zod decides, and describes what is wrong. The quick check takes a tenth of the time,
// and hardly any message is wrong.
//
// `z.compile` cannot replace it. A schema has no method for that, so core/ would have to load zod, and run it on schemas
// of a project's own version. Replay could not tell whether a schema fills in defaults. And with zod 4.6.7,
// `ovid sim gobby 1 --runs 8 --jobs 1` took 15 % more processor time (two pairs of runs). The price of this check is
// `new Function`, and that `refine` may run twice on a wrong value.

import { fieldsOf } from "../data/record.ts";
import { describeMismatch, type Schema } from "./schema.ts";

/** True if a value, which is plain data, certainly fits, and zod would change none of its fields; false if zod must decide. */
export type QuickCheck = (value: unknown) => boolean;

/** The part of zod's schemas that is read here, which zod offers to library authors. */
interface Zod {
  readonly def: Definition;
  readonly traits: ReadonlySet<string>;
  readonly version: { readonly major: number; readonly minor: number };
}

interface Definition {
  readonly type: string;
  /** The kind of check; most schemas have none. */
  readonly check?: string;
  readonly checks?: readonly { readonly _zod: { readonly def: Definition } }[];
  readonly [part: string]: unknown;
}

/** Thrown for parts of a schema that are not supported here. */
class Unknown extends Error {}

const never: QuickCheck = () => false;

// deno-lint-ignore ovid/pure -- Schemas never change, so this cache cannot influence a result.
const compiled = new WeakMap<Schema<unknown>, QuickCheck>();

/** Like `describeMismatch`, for a value that is known to be JSON, and so can pass the quick check. */
export function describeJsonMismatch(
  schema: Schema<unknown>,
  value: unknown,
  root: string,
): string | undefined {
  return quickCheck(schema)(value) ? undefined : describeMismatch(schema, value, root);
}

/** Gives a schema of Ovid's own a quick check, which is made on first use. */
export function withQuickCheck<T>(schema: Schema<T>, make: () => QuickCheck): Schema<T> {
  return Object.assign(schema, { "~quickCheck": make });
}

/** Whether the schema of a check is known to have no pattern and no code of its author, and so always returns. */
export const isBounded = (check: QuickCheck): boolean => Reflect.get(check, "isBounded") === true;

/** The quick check of a schema. It accepts nothing if the schema is neither Ovid's nor zod's, or has unsupported parts. */
export function quickCheck(schema: Schema<unknown>): QuickCheck {
  // Clients run this on Node 20, which lacks `getOrInsert`.
  let check = compiled.get(schema);
  if (check === undefined) compiled.set(schema, check = compile(schema));
  return check;
}

function compile(schema: Schema<unknown>): QuickCheck {
  const make = fieldsOf(schema)["~quickCheck"];
  if (typeof make === "function") return make();
  try {
    const zod = readZod(schema);
    // Other versions of zod are untested, and may mean something else by the same structure.
    if (zod.version.major !== 4 || zod.version.minor !== 6) return never;
    return new Code().compile(zod.def);
  } catch {
    // Not a zod schema, or a runtime that forbids code from strings (EvalError).
    return never;
  }
}

/**
 * Parses values like `schema.parse`, with its errors. Most values pass the quick check, and are returned as they are.
 */
export function quickParse<T>(schema: { parse(value: unknown): T } & Schema<T>) {
  const isCertain = quickCheck(schema);
  return (value: unknown): T => isCertain(value) ? value as T : schema.parse(value);
}

function readZod(schema: unknown): Zod {
  const zod = fieldsOf(schema)._zod as Zod;
  // It has the same type as schemas that accept undefined for a missing field.
  if (zod.traits.has("$ZodExactOptional")) throw new Unknown();
  return zod;
}

/** The schema in field `part` of a definition. */
function inner(def: Definition, part: string): Definition {
  return readZod(def[part]).def;
}

function number(value: unknown): number {
  if (typeof value !== "number") throw new Unknown();
  return value;
}

/** Generates the source of a check: a function for each object, array and union, and expressions for their parts. */
class Code {
  /** Values that source code cannot express: predicates and patterns. */
  readonly #constants: unknown[] = [];
  #functions = "";
  #count = 0;

  compile(def: Definition): QuickCheck {
    // Objects, as all messages are, are checked inline, which saves a call for each.
    const body = def.type === "object" && (def.checks ?? []).length === 0
      ? this.#objectBody(def)
      : `return ${this.#testRoot(def)};`;
    // The predicate of a refinement may throw; zod decides what that means.
    const check = `(v) => { try { ${body} } catch { return false; } }`;
    const make = new Function("c", `"use strict";${this.#functions} return ${check};`);
    const isBounded = !this.#constants.some((each) =>
      each instanceof RegExp || typeof each === "function"
    );
    return Object.assign(make(this.#constants) as QuickCheck, { isBounded });
  }

  /** A default is supported only here. Within a union, it may complete what a later option would take as it is. */
  #testRoot(def: Definition): string {
    if (def.type !== "default" || def.checks?.length) return this.#test(def, "v");
    return `v !== undefined && ${this.#test(inner(def, "innerType"), "v")}`;
  }

  /** An expression that tests whether the variable `v` fits. */
  #test(def: Definition, v: string): string {
    const type = this.#testType(def, v);
    const checks = (def.checks ?? []).map((check) => this.#testCheck(def, check._zod.def, v));
    return `(${[type, ...checks].join(" && ")})`;
  }

  #testType(def: Definition, v: string): string {
    // In a union it may convert what a later option would take as it is.
    if (def.coerce) throw new Unknown();
    switch (def.type) {
      case "string":
        if (def.check !== undefined) throw new Unknown();
        return `typeof ${v} === "string"`;
      case "number":
        if (def.check === undefined) return `Number.isFinite(${v})`;
        if (def.format !== "safeint") throw new Unknown();
        return `Number.isSafeInteger(${v})`;
      case "boolean":
        return `typeof ${v} === "boolean"`;
      case "null":
        return `${v} === null`;
      case "unknown":
      case "any":
        // Undefined may stand for a missing field, which zod refuses.
        return `${v} !== undefined`;
      case "literal":
        return oneOf(def.values as unknown[], v);
      case "enum": {
        const values: unknown[] = Object.values(def.entries as object);
        // Numeric enums of TypeScript also have their names among the values.
        if (values.some((value) => typeof value !== "string")) throw new Unknown();
        return oneOf(values, v);
      }
      case "optional":
        return `(${v} === undefined || ${this.#test(inner(def, "innerType"), v)})`;
      case "nullable":
        return `(${v} === null || ${this.#test(inner(def, "innerType"), v)})`;
      case "readonly":
        // Zod freezes its result. For a value that it returns uncopied, that would freeze the message itself.
        if (passesOn(inner(def, "innerType"))) throw new Unknown();
        return this.#test(inner(def, "innerType"), v);
      default:
        return `${this.#define(this.#body(def))}(${v})`;
    }
  }

  #testCheck(of: Definition, { check, ...def }: Definition, v: string): string {
    switch (check) {
      case "greater_than":
        return `${v} ${def.inclusive ? ">=" : ">"} ${this.#constant(number(def.value))}`;
      case "less_than":
        return `${v} ${def.inclusive ? "<=" : "<"} ${this.#constant(number(def.value))}`;
      case "max_length":
        if (of.type !== "string" && of.type !== "array") throw new Unknown();
        return `${v}.length <= ${number(def.maximum)}`;
      case "min_length": {
        if (of.type !== "string" && of.type !== "array") throw new Unknown();
        // Zod counts code points; a string has up to twice as many UTF-16 units. Both counts are 0 for an empty string.
        const least = number(def.minimum);
        return `${v}.length >= ${of.type === "array" || least <= 1 ? least : 2 * least}`;
      }
      case "string_format": {
        const { format, pattern } = def;
        if (format !== "regex" || !(pattern instanceof RegExp)) throw new Unknown();
        if (pattern.global || pattern.sticky) throw new Unknown();
        return `${this.#constant(pattern)}.test(${v})`;
      }
      case "custom":
        // A predicate of a whole object would get zod's copy of it.
        if (typeof def.fn !== "function" || !primitives.includes(of.type)) throw new Unknown();
        return `${this.#constant(def.fn)}(${v}) === true`;
      default:
        throw new Unknown();
    }
  }

  #body(def: Definition): string {
    switch (def.type) {
      case "object":
        return this.#objectBody(def);
      case "array":
        return `if (!Array.isArray(v)) return false;
          for (let i = 0; i < v.length; i++) {
            const p = v[i];
            if (!${this.#test(inner(def, "element"), "p")}) return false;
          }
          return true;`;
      case "record":
        return this.#recordBody(def);
      case "union":
        return this.#unionBody(def);
      default:
        throw new Unknown();
    }
  }

  #objectBody(def: Definition): string {
    const shape = def.shape as object;
    const lines = [isObject];
    for (const key of Reflect.ownKeys(shape)) {
      if (typeof key === "symbol") throw new Unknown();
      const name = `p${lines.length}`;
      lines.push(`const ${name} = v[${JSON.stringify(key)}];
        if (!${this.#test(inner(shape as Definition, key), name)}) return false;`);
    }
    const rest = def.catchall === undefined ? "unknown" : inner(def, "catchall").type;
    if (rest === "never") {
      const others = Object.keys(shape).map((key) => ` && key !== ${JSON.stringify(key)}`);
      lines.push(`for (const key in v) if (true${others.join("")}) return false;`);
    } else if (rest !== "unknown" && rest !== "any") throw new Unknown();
    return `${lines.join("\n")} return true;`;
  }

  #recordBody(def: Definition): string {
    const keys = inner(def, "keyType");
    if (keys.type !== "string" || def.mode !== undefined) throw new Unknown();
    return `${isObject}
      const prototype = Object.getPrototypeOf(v);
      if (prototype !== Object.prototype && prototype !== null) return false;
      for (const key of Reflect.ownKeys(v)) {
        const p = v[key];
        if (key === "constructor" || !${this.#test(keys, "key")}) return false;
        if (!${this.#test(inner(def, "valueType"), "p")}) return false;
      }
      return true;`;
  }

  #unionBody(def: Definition): string {
    const options = (def.options as unknown[]).map((option) => readZod(option).def);
    if (def.discriminator !== undefined) return this.#taggedBody(def, options);
    if (def.inclusive === false) throw new Unknown();
    return `return ${options.map((option) => this.#test(option, "v")).join(" || ")};`;
  }

  /** Checks a union of objects that one field tells apart. */
  #taggedBody(def: Definition, options: readonly Definition[]): string {
    if (def.unionFallback) throw new Unknown();
    const cases = options.map((option) => {
      const tags = tagsOf(option, String(def.discriminator));
      return `${tags.map((tag) => `case ${JSON.stringify(tag)}:`).join(" ")}
        return ${this.#test(option, "v")};`;
    });
    return `${isObject}
      switch (v[${JSON.stringify(def.discriminator)}]) { ${cases.join("\n")} }
      return false;`;
  }

  #define(body: string): string {
    const name = `f${this.#count++}`;
    this.#functions += `function ${name}(v) { ${body} }\n`;
    return name;
  }

  #constant(value: unknown): string {
    return `c[${this.#constants.push(value) - 1}]`;
  }
}

const isObject = `if (typeof v !== "object" || v === null || Array.isArray(v)) return false;`;

const primitives: readonly string[] = ["string", "number", "boolean"];

/** Whether zod may return an object as it got it, rather than a copy. */
function passesOn(def: Definition): boolean {
  if (def.type === "union") {
    return (def.options as unknown[]).some((option) => passesOn(readZod(option).def));
  }
  if (def.innerType !== undefined) return passesOn(inner(def, "innerType"));
  return def.type === "unknown" || def.type === "any";
}

/** The values that the field `key` can have in an object, or in any object of a union. */
function tagsOf(def: Definition, key: string): readonly unknown[] {
  if (def.type === "union") {
    return (def.options as unknown[]).flatMap((option) => tagsOf(readZod(option).def, key));
  }
  if (def.type !== "object") throw new Unknown();
  const tag = inner(def.shape as Definition, key);
  if (tag.type !== "literal" && tag.type !== "enum") throw new Unknown();
  const tags: unknown[] = tag.type === "enum"
    ? Object.values(tag.entries as object)
    : tag.values as unknown[];
  if (tags.some((value) => typeof value !== "string")) throw new Unknown();
  return tags;
}

function isNamed(value: unknown): boolean {
  return value === null || typeof value === "string" || typeof value === "boolean";
}

function oneOf(values: readonly unknown[], v: string): string {
  const tests = values.map((value) => {
    if (typeof value === "number" ? !Number.isFinite(value) : !isNamed(value)) throw new Unknown();
    return `${v} === ${JSON.stringify(value)}`;
  });
  return tests.length === 0 ? "false" : `(${tests.join(" || ")})`;
}
