// Compiles a zod schema into a function that walks a value once. Whatever it returns is certain. At any doubt it gives
// up, and its caller asks zod, which also describes what is wrong.
//
// `z.compile` cannot replace it. A schema has no method for that, so core/ would have to load zod, and run it on schemas
// of a project's own version. Nor does it copy a value without transforming it. The price of this compiler is
// `new Function`, and that the author's code in a schema may run more than once for a value, or, in an option of a union
// that does not fit anyway, not at all.

import {
  copyJsonAt,
  dataDepthMax,
  type LengthTally,
  partLength,
  unmeasuredLengthMax,
  withoutUndefined,
} from "../../data/data.ts";
import { sourceKey } from "../../data/view_source.ts";
import { checkConditions, literalOf, typeCondition } from "./conditions.ts";
import { passesOn, tagsOf, Unsupported, zodOf, type ZodSchema } from "./zod_schema.ts";

/**
 * What a pass makes of a value that fits:
 *
 * - `check`: true, and false in place of `misfit`. It takes only plain schemas, which have no default, no format and nothing that changes a
 *   value. A record that it accepts is applied as it was stored, and any other as zod parses it. So if it accepted more
 *   or less, stored records would change their meaning.
 * - `exact`: like `check`, and it gives up at an unknown field.
 * - `parse`: zod's output.
 * - `copy`: what `copyJson` makes of the value without its unknown fields. Nothing is transformed or filled in.
 */
export type PassKind = "check" | "exact" | "parse" | "copy";

/** What a pass has found on its way. Only `copy` measures and trims, and `check` needs no report. */
export interface PassReport extends LengthTally {
  hasTrimmed: boolean;
  /** Set if the pass has given up. Otherwise `misfit` means that zod refuses the value, and a union tries its next option. */
  isUnsure: boolean;
}

/** The result of a pass that has not accepted its value. */
export const misfit: unique symbol = Symbol("misfit");

export interface Pass {
  /**
   * @param depth The levels in which a copy will be nested.
   * @param spared Given for a message: its own fields, which do not count as unknown.
   */
  (value: unknown, report?: PassReport, depth?: number, spared?: readonly string[]): unknown;
  /** Whether it runs no pattern and no code of the schema's author, and so always returns. */
  readonly isBounded: boolean;
}

/** @throws {Error} if a pass would not help with this schema, or the runtime forbids code from strings. */
export function compilePass(schema: ZodSchema, kind: PassKind): Pass {
  return new Compiler(kind).compile(schema);
}

/** Getters may make new schemas without end. Those beyond these limits are left to zod. */
const compiledMax = { depth: 40, schemas: 5000 } as const;

/** The names that generated code can use, beside its constants `c`. */
const runtime = {
  misfit,
  sourceKey,
  copyJsonAt,
  withoutUndefined,
  /** Zod's output, which is undefined for an absent value. */
  askZod(schema: ZodSchema, value: unknown): unknown {
    const result = schema.run({ value, issues: [] }, { async: false, abortEarly: true });
    if (result instanceof Promise) {
      result.catch(() => {}); // What it says comes too late.
      throw new Unsupported();
    }
    return result.issues.length === 0 ? result.value : misfit;
  },
};

const isNoObject = `typeof v !== "object" || v === null || Array.isArray(v)`;

/**
 * Writes a function `(v, report, depth, spared)` for each object, array and union, and statements for their parts.
 * Such statements take the value in `v`, and either leave their result there or return `misfit`.
 */
class Compiler {
  readonly #kind: PassKind;
  /** Whether the pass only says if its value fits. */
  readonly #isCheck: boolean;
  /** The statement that gives up. Any option of a union will do for `check`, so it need not tell a doubt from a misfit. */
  readonly #giveUp: string;
  readonly #constants: unknown[] = [];
  readonly #names = new Map<ZodSchema, string>();
  readonly #sources: string[] = [];
  /** The schemas whose functions are being written. */
  readonly #open = new Set<ZodSchema>();

  constructor(kind: PassKind) {
    this.#kind = kind;
    this.#isCheck = kind === "check" || kind === "exact";
    this.#giveUp = kind === "check" ? "return misfit;" : "return (report.isUnsure = true, misfit);";
  }

  compile(schema: ZodSchema): Pass {
    const { def } = schema;
    const hasOwnDefault = this.#isCheck && def.type === "default" && !def.checks?.length;
    const body = hasOwnDefault
      ? `if (v === undefined) return misfit; ${this.#body(zodOf(def.innerType))}`
      : this.#body(schema);
    // The author's code may throw; zod decides what that means.
    const pass = `(v, report, depth, spared) => { try { ${body} } catch { return misfit; } }`;
    const source = `"use strict"; ${this.#sources.join("\n")} return ${pass};`;
    const names = { ...runtime, c: this.#constants, ...this.#isCheck && { misfit: false } };
    const made = new Function(...Object.keys(names), source)(...Object.values(names));
    return Object.assign(made, { isBounded: this.#constants.length === 0 });
  }

  /** The body of a function for a schema. */
  #body(schema: ZodSchema): string {
    const { def } = schema;
    const conditions = () => checkConditions(schema, this.#constant);
    if (def.type === "array") return this.#array(zodOf(def.element), conditions());
    if (!hasFunction(schema)) {
      return `${this.#inline(schema, "depth, spared")} return ${this.#isCheck ? "true" : "v"};`;
    }
    if (def.checks?.length) throw new Unsupported();
    if (def.type === "object") return this.#object(schema);
    if (def.type === "record") return this.#record(schema);
    if (def.type === "union") return this.#union(schema);
    if (this.#isCheck) throw new Unsupported();
    return def.type === "tuple"
      ? this.#tuple(schema)
      : `return ${this.#nameOf(zodOf((def.getter as () => unknown)()))}(v, report, depth, spared);`;
  }

  /** The name of a schema's function, which is written at the first call. */
  #nameOf(schema: ZodSchema): string {
    if (this.#isCheck && this.#open.has(schema)) throw new Unsupported();
    const known = this.#names.get(schema);
    if (known !== undefined) return known;
    const name = `f${this.#names.size}`;
    this.#names.set(schema, name);
    this.#open.add(schema);
    const isFar = this.#open.size > compiledMax.depth || this.#names.size > compiledMax.schemas;
    const body = this.#unlessUnsupported(() => isFar ? undefined : this.#body(schema)) ??
      `${this.#byZod(schema)} return v;`;
    this.#open.delete(schema);
    this.#sources.push(`function ${name}(v, report, depth, spared) { ${body} }`);
    return name;
  }

  #unlessUnsupported(write: () => string | undefined): string | undefined {
    try {
      return write();
    } catch (error) {
      if (!(error instanceof Unsupported)) throw error;
    }
  }

  /** Statements for a part of a value. @param place The arguments `depth` and `spared` of that part. */
  #part(schema: ZodSchema, place = "depth + 1"): string {
    if (hasFunction(schema)) {
      return `if ((v = ${this.#nameOf(schema)}(v, report, ${place})) === misfit) return misfit;`;
    }
    return this.#unlessUnsupported(() => this.#inline(schema, place)) ?? this.#byZod(schema);
  }

  /** Statements for a scalar, or for a schema that wraps another. */
  #inline(schema: ZodSchema, place: string): string {
    const { def, traits } = schema;
    const type = typeCondition(schema);
    if (type !== undefined) return this.#scalar(schema, type);
    if (def.checks?.length || traits.has("$ZodExactOptional")) throw new Unsupported();
    const inner = () => this.#part(zodOf(def.innerType), place);
    const ifPresent = (statements: string) => `if (v === undefined) ${this.#giveUp} ${statements}`;
    switch (def.type) {
      case "unknown":
      case "any":
        // Undefined may stand for a missing field, which zod refuses.
        return ifPresent(this.#copyAnything(place));
      case "optional":
        return this.#isCheck ? `if (v !== undefined) { ${inner()} }` : ifPresent(inner());
      case "nullable":
        return `if (v !== null) { ${inner()} }`;
      case "default":
      case "prefault":
        if (this.#isCheck) break;
        return ifPresent(inner());
      case "readonly":
        // Zod freezes its output. For a value that it returns uncopied, that is the value itself.
        if (this.#isCheck && passesOn(schema)) break;
        return this.#kind === "parse" ? `${inner()} Object.freeze(v);` : inner();
    }
    throw new Unsupported();
  }

  #scalar(schema: ZodSchema, type: string): string {
    const { def, values = [] } = schema;
    const isNumeric = def.type === "enum" && [...values].some((each) => typeof each !== "string");
    if (this.#isCheck && isNumeric) throw new Unsupported();
    const ofType = `if (!(${type})) return misfit;`;
    const checks = this.#unlessUnsupported(() =>
      checkConditions(schema, this.#constant).join(" && ")
    );
    if (checks === undefined) return `${ofType} ${this.#byZod(schema)}`;
    const copy = this.#copyScalar(def.type);
    if (checks === "") return `${ofType} ${copy}`;
    const otherwise = this.#isCheck ? this.#giveUp : this.#byZod(schema);
    return `${ofType} if (${checks}) { ${copy} } else { ${otherwise} }`;
  }

  /** Statements that leave a part to zod. For a copy it must be a scalar, since zod does not say what to trim. */
  #byZod(schema: ZodSchema): string {
    if (this.#isCheck) throw new Unsupported();
    const ask = `const output = askZod(${this.#constant(schema)}, v);
      if (output === misfit) return misfit;
      if (output === undefined) ${this.#giveUp}`;
    if (this.#kind === "parse") return `{ ${ask} v = output; }`;
    return `{ if (typeof v === "object" && v !== null) ${this.#giveUp}
      ${ask} v = copyJsonAt(v, 0, report); }`;
  }

  #copyScalar(type: string): string {
    if (this.#kind !== "copy") return "";
    // JSON writes -0 as 0, and so does a sum.
    if (type === "number") return "v += 0;";
    if (type === "string") return "report.length += v.length;";
    return `if (typeof v === "string") report.length += v.length; else if (v === 0) v = 0;`;
  }

  #copyAnything(place: string): string {
    return this.#kind === "copy" ? `v = copyJsonAt(v, ${place.split(",")[0]}, report);` : "";
  }

  /** Statements that keep the array or object `v` in `input`, and make the result in `output`. */
  #begin(kind: "array" | "object"): string {
    const isArray = kind === "array";
    const ofType = `if (${isArray ? "!Array.isArray(v)" : isNoObject}) return misfit;`;
    if (this.#isCheck) return `${ofType} const input = v, output = true;`;
    if (this.#kind === "parse") {
      return `${ofType} const input = v, output = ${isArray ? "[]" : "{}"};`;
    }
    // Shared or sparse arrays may be far larger as JSON. `copyJson` measures those before it copies them.
    return `${ofType} v = v[sourceKey] ?? v;
      ${isArray ? `report.length += ${partLength} * v.length;` : ""}
      if (depth >= ${dataDepthMax} || report.length > ${unmeasuredLengthMax}) ${this.#giveUp}
      ${isArray ? "" : `if (Object.getPrototypeOf(v) !== Object.prototype) ${this.#giveUp}`}
      ${isArray ? "const input = v, output = [];" : "const input = { ...v }, output = input;"}
      let hasGap = false;`;
  }

  #element(schema: ZodSchema, index: string): string {
    return `v = input[${index}]; ${this.#part(schema)} ${this.#isCheck ? "" : "output.push(v);"}`;
  }

  #array(element: ZodSchema, conditions: readonly string[]): string {
    return `${this.#begin("array")}
      ${conditions.map((condition) => `if (!(${condition})) return misfit;`).join("")}
      for (let at = 0; at < input.length; at++) { ${this.#element(element, "at")} }
      return output;`;
  }

  #tuple({ def }: ZodSchema): string {
    const items = (def.items as unknown[]).map(zodOf);
    if (def.rest) throw new Unsupported();
    return `${this.#begin("array")} if (input.length !== ${items.length}) ${this.#giveUp}
      ${items.map((item, at) => this.#element(item, String(at))).join("\n")}
      return output;`;
  }

  /** The statements that put `v` into the result, as the field with the name that the expression `key` gives. */
  #put(key: string): string {
    if (this.#isCheck) return "";
    const put = `output[${key}] = v;`;
    if (this.#kind === "parse") return put;
    return `if (typeof v !== "string") ${put} report.length += ${partLength} + ${key}.length;`;
  }

  get #returnObject(): string {
    return `return ${this.#kind === "copy" ? "hasGap ? withoutUndefined(output) : " : ""}output;`;
  }

  #object({ def }: ZodSchema): string {
    const shape = def.shape as Record<string, unknown>;
    const names = Object.keys(shape);
    const isOdd = Object.getOwnPropertySymbols(shape).length > 0 || names.includes("__proto__");
    if (isOdd) throw new Unsupported();
    const fields = names.map((name) => this.#field(name, zodOf(shape[name])));
    const other = this.#otherField(def.catchall === undefined ? undefined : zodOf(def.catchall));
    const isOther = ["true", ...names.map((name) => `key !== ${literalOf(name)}`)].join(" && ");
    return `${this.#begin("object")} ${fields.join("\n")}
      ${other && `for (const key in input) if (${isOther}) { ${other} }`}
      ${this.#returnObject}`;
  }

  #field(name: string, schema: ZodSchema): string {
    const key = literalOf(name);
    const present = `${this.#part(schema)} ${this.#put(key)}`;
    if (this.#isCheck) return `v = input[${key}]; ${present}`;
    // A copy omits a field that is undefined. That matters only if it is required, or would then be inherited.
    const isOmitted = this.#kind === "copy" && schema.optin !== undefined && !(name in {});
    const ifGiven = `if (${key} in input) ${isOmitted ? "hasGap = true;" : this.#giveUp}`;
    return `v = input[${key}];
      if (v !== undefined) { ${present} } else { ${ifGiven} ${this.#missing(key, schema)} }`;
  }

  /** Statements for a field that a value lacks. */
  #missing(key: string, schema: ZodSchema): string {
    const { def, optin, optout, traits } = schema;
    if (optin === undefined) return "return misfit;";
    const isPlain = def.type === "optional" && !def.checks?.length;
    if (isPlain && optin === "optional" && !traits.has("$ZodExactOptional")) return "";
    const isWrong = optin === "optional" && optout === "optional" ? "!==" : "===";
    return `v = askZod(${this.#constant(schema)}, undefined);
      if (v === misfit || v ${isWrong} undefined) ${this.#giveUp}
      ${this.#kind === "parse" ? `if (v !== undefined) ${this.#put(key)}` : ""}`;
  }

  /** Statements for the field `key`, which its object does not name; none if it does not matter. */
  #otherField(rest: ZodSchema | undefined): string {
    const type = rest?.def.checks?.length ? "checked" : rest?.def.type;
    if (rest === undefined) {
      if (this.#kind === "exact") return `if (!spared?.includes(key)) ${this.#giveUp}`;
      if (this.#kind !== "copy") return "";
      return `v = input[key];
        if (v === undefined) hasGap = true;
        else if (!spared?.includes(key)) { output[key] = undefined; hasGap = report.hasTrimmed = true; }
        else { ${this.#copyAnything("depth + 1")} ${this.#put("key")} }`;
    }
    const isLoose = type === "unknown" || type === "any";
    // A strict schema is not shown the own fields of a message: see ../fields/message.ts.
    const ifMessage = isLoose ? "" : `if (spared !== undefined) ${this.#giveUp}`;
    if (type === "never") return `${ifMessage} return misfit;`;
    if (!this.#isCheck) return `${ifMessage} ${this.#anyField(rest)}`;
    if (!isLoose) throw new Unsupported();
    return "";
  }

  /** Statements for the field `key`, whose name the value chooses. */
  #anyField(schema: ZodSchema): string {
    const ifOdd = `if (v === undefined || key === "__proto__") ${this.#giveUp}`;
    return `v = input[key]; ${this.#isCheck ? "" : ifOdd} ${this.#part(schema)} ${
      this.#put("key")
    }`;
  }

  #record({ def }: ZodSchema): string {
    const keys = zodOf(def.keyType);
    // Listed keys are all required, and zod's output has them in their order.
    const required = def.partial ? undefined : keys.values?.size;
    const isSupported = this.#kind === "copy" || keys.def.type === "string";
    if (def.mode !== undefined || !isSupported) throw new Unsupported();
    // Zod takes an object with a field `constructor` for an instance, and tries a refused key again as a number.
    return `if (${isNoObject}) return misfit;
      const prototype = Object.getPrototypeOf(v);
      if (spared !== undefined || (prototype !== Object.prototype && prototype !== null)) ${this.#giveUp}
      ${this.#begin("object")}
      let count = 0;
      for (const key in input) {
        const keyReport = ${this.#kind === "copy" ? "{ length: 0 }" : "report"};
        if (key === "constructor" || ${this.#nameOf(keys)}(key, keyReport, 0) !== ${
      this.#isCheck ? "true" : "key"
    }) ${this.#giveUp}
        ${this.#anyField(zodOf(def.valueType))}
        count++;
      }
      ${required === undefined ? "" : `if (count !== ${required}) ${this.#giveUp}`}
      ${this.#returnObject}`;
  }

  #union(schema: ZodSchema): string {
    const { def } = schema;
    const options = (def.options as unknown[]).map(zodOf);
    if (def.discriminator !== undefined) return this.#taggedUnion(schema, options);
    if (def.inclusive === false) throw new Unsupported();
    const isCopy = this.#kind === "copy";
    const isDone = this.#kind === "check" ? "" : " || report.isUnsure";
    const tries = options.map((option) =>
      `output = ${this.#nameOf(option)}(v, report, depth, spared);
      if (output !== misfit${isDone}) return output;
      ${isCopy ? "report.length = length;" : ""}`
    );
    return `let output; ${isCopy ? "const { length } = report;" : ""}
      ${tries.join("\n")} return misfit;`;
  }

  /** A union of objects that one field tells apart. */
  #taggedUnion({ def }: ZodSchema, options: readonly ZodSchema[]): string {
    if (def.unionFallback) throw new Unsupported();
    const cases = options.map((option) => {
      const tags = tagsOf(option, String(def.discriminator));
      if (this.#isCheck && tags.some((tag) => typeof tag !== "string")) throw new Unsupported();
      return `${tags.map((tag) => `case ${literalOf(tag)}:`).join(" ")}
        return ${this.#nameOf(option)}(v, report, depth, spared);`;
    });
    return `if (${isNoObject}) return misfit;
      switch (v[${literalOf(def.discriminator)}]) { ${cases.join("\n")} }
      return misfit;`;
  }

  readonly #constant = (value: unknown): string => `c[${this.#constants.push(value) - 1}]`;
}

const typesWithFunction: readonly string[] = [
  "object",
  "array",
  "record",
  "union",
  "tuple",
  "lazy",
];

const hasFunction = ({ def }: ZodSchema): boolean => typesWithFunction.includes(def.type);
