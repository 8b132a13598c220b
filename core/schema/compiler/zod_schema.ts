// The part of a zod schema that the compiler reads, which zod offers to library authors.

import { fieldsOf } from "../../data/record.ts";

export interface ZodSchema {
  readonly def: ZodDefinition;
  readonly traits: ReadonlySet<string>;
  readonly version: { readonly major: number; readonly minor: number };
  /** Undefined if an object must have a field with this schema. */
  readonly optin?: "optional" | "defaulted";
  readonly optout?: "optional";
  /** All values that the schema accepts, if it lists them. */
  readonly values?: ReadonlySet<unknown>;
  run(
    parsing: ZodParsing,
    options: { readonly async: false; readonly abortEarly: true },
  ): ZodParsing | Promise<ZodParsing>;
}

interface ZodParsing {
  readonly value: unknown;
  readonly issues: readonly unknown[];
}

export interface ZodDefinition {
  readonly type: string;
  /** The kind of check; most schemas have none. */
  readonly check?: string;
  readonly checks?: readonly { readonly _zod: { readonly def: ZodDefinition } }[];
  readonly [part: string]: unknown;
}

/** Thrown for a part of a schema that has no code of its own, and is left to zod. */
export class Unsupported extends Error {}

/**
 * The internals of a zod schema. Undefined for another library, and for an untested version of zod,
 * whose structure may mean something else.
 */
export function testedZodOf(schema: unknown): ZodSchema | undefined {
  const zod = fieldsOf(schema)._zod as ZodSchema | undefined;
  return zod?.version?.major === 4 && zod.version.minor === 6 ? zod : undefined;
}

/** A schema within another. */
export function zodOf(schema: unknown): ZodSchema {
  const zod = testedZodOf(schema);
  if (zod === undefined) throw new Unsupported();
  return zod;
}

/** The values that the field `key` can have in an object, or in any object of a union. */
export function tagsOf({ def }: ZodSchema, key: string): readonly unknown[] {
  if (def.type === "union") {
    return (def.options as unknown[]).flatMap((option) => tagsOf(zodOf(option), key));
  }
  if (def.type !== "object") throw new Unsupported();
  const tag = zodOf(fieldsOf(def.shape)[key]);
  if (tag.def.type !== "literal" && tag.def.type !== "enum") throw new Unsupported();
  return [...tag.values ?? []];
}

/** Whether zod may return an object as it got it, rather than a copy. */
export function passesOn({ def }: ZodSchema): boolean {
  if (def.type === "union") return (def.options as unknown[]).map(zodOf).some(passesOn);
  if (def.innerType !== undefined) return passesOn(zodOf(def.innerType));
  return def.type === "unknown" || def.type === "any";
}
