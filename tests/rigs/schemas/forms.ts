// Random schemas with all kinds of collections and wrappers, for tests of what becomes of a value's fields. Each field of
// an object has a name of its own. A `late` one exists only in the newer of two versions of the schema.

import { type } from "arktype";
import * as v from "valibot";
import { z } from "zod";
import { z as z3 } from "zod/v3";
import type { Dice } from "./shapes.ts";

export type Form =
  | { kind: "number" }
  | { kind: "object"; fields: FormField[]; isStrict: boolean }
  /** Its options are objects, whose field `tag` has their index. */
  | { kind: "union"; options: Form[] }
  | { kind: Around; of: Form };

type Around = "list" | "long" | "tuple" | "record" | "Map" | "Set" | Wrapper;
type Wrapper = "nullable" | "refined" | "lazy" | "transformed" | "prepared";

export interface FormField {
  name: string;
  form: Form;
  /** Only a number has a default, which is `defaultNumber`. */
  mode: "required" | "optional" | "default" | "late";
}

export const defaultNumber = -1;

const wrappers = ["nullable", "refined", "lazy", "transformed", "prepared"] as const;

/** @param isJson Whether to draw no Maps and Sets. */
export function drawForm(dice: Dice, isJson: boolean, depth = 0): Form {
  const object = (): Form => {
    const fields = Array.from({ length: 1 + dice.upTo(1) }, (): FormField => ({
      name: dice.name(),
      form: dice.upTo(2) < depth ? { kind: "number" } : drawForm(dice, isJson, depth + 1),
      mode: dice.pick(["required", "optional"]),
    }));
    for (const mode of ["default", "late"] as const) {
      if (dice.upTo(2) > 0) fields.push({ name: dice.name(), form: { kind: "number" }, mode });
    }
    return { kind: "object", fields, isStrict: dice.upTo(4) === 0 };
  };
  const choice = dice.upTo(depth > 2 ? 1 : 6);
  if (choice < 2) return object();
  if (choice === 2) return { kind: "union", options: [object(), object()] };
  const kind = choice === 3 ? dice.pick(wrappers) : dice.pick([
    ...["list", "tuple", "record", depth === 0 ? "long" : "list"] as const,
    ...isJson ? [] : ["Map", "Set"] as const,
  ]);
  return { kind, of: drawForm(dice, isJson, depth + 1) };
}

/** A value of the newer version, or of the older one. It omits some fields. */
export function drawValue(dice: Dice, form: Form, hasLate: boolean): unknown {
  if (form.kind === "number") return dice.upTo(1e6);
  if (form.kind === "union") {
    const tag = dice.upTo(1);
    return { tag, ...drawValue(dice, form.options[tag], hasLate) as object };
  }
  if (form.kind === "object") {
    const given = form.fields.filter(({ mode }) =>
      mode === "required" || (dice.upTo(3) > 0 && (hasLate || mode !== "late"))
    );
    return Object.fromEntries(
      given.map(({ name, form }) => [name, drawValue(dice, form, hasLate)]),
    );
  }
  if (wrappers.includes(form.kind)) return drawValue(dice, form.of, hasLate);
  const length = { long: 80, tuple: 1 }[form.kind] ?? 1 + dice.upTo(1);
  const parts = Array.from({ length }, () => drawValue(dice, form.of, hasLate));
  const entries = parts.map((part, at) => [`k${at}`, part] as const);
  if (form.kind === "record") return Object.fromEntries(entries);
  return form.kind === "Map" ? new Map(entries) : form.kind === "Set" ? new Set(parts) : parts;
}

/** How a library writes each kind of schema. */
interface Words extends Record<Exclude<Around, "long">, (of) => unknown> {
  number: unknown;
  literal(value: number): unknown;
  union(options): unknown;
  object(fields: [name: string, mode: FormField["mode"], schema][], isStrict: boolean): unknown;
}

const zodWords = (z): Words => ({
  number: z.number(),
  literal: z.literal,
  union: (options) => z.discriminatedUnion("tag", options),
  object: (fields, isStrict) =>
    (isStrict ? z.strictObject : z.object)(Object.fromEntries(fields.map(([name, mode, of]) => [
      name,
      mode === "required" ? of : mode === "default" ? of.default(defaultNumber) : of.optional(),
    ]))),
  list: z.array,
  tuple: (of) => z.tuple([of]),
  record: (of) => z.record(z.string(), of),
  Map: (of) => z.map(z.string(), of),
  Set: z.set,
  nullable: (of) => of.nullable(),
  refined: (of) => of.refine(() => true),
  lazy: (of) => z.lazy(() => of),
  transformed: (of) => of.transform((value) => value),
  prepared: (of) => z.preprocess((value) => value, of),
});

const valibotWords: Words = {
  number: v.number(),
  literal: v.literal,
  union: (options) => v.variant("tag", options),
  object: (fields, isStrict) =>
    (isStrict ? v.strictObject : v.object)(Object.fromEntries(fields.map(([name, mode, of]) => [
      name,
      mode === "required" ? of : v.optional(of, mode === "default" ? defaultNumber : undefined),
    ]))),
  list: v.array,
  tuple: (of) => v.tuple([of]),
  record: (of) => v.record(v.string(), of),
  Map: (of) => v.map(v.string(), of),
  Set: v.set,
  nullable: v.nullable,
  refined: (of) => v.pipe(of, v.check(() => true)),
  lazy: (of) => v.lazy(() => of),
  transformed: (of) => v.pipe(of, v.transform((value) => value)),
  prepared: (of) => v.pipe(v.unknown(), v.transform((value) => value), of),
};

/** Its objects drop unknown fields, as those of the other libraries do. Arktype has no schema for the items of a Map or a Set. */
const arktypeWords: Words = {
  number: type.number,
  literal: (value) => type.unit(value),
  union: ([one, other]) => one.or(other),
  object: (fields, isStrict) =>
    type.raw({
      "+": isStrict ? "reject" : "delete",
      ...Object.fromEntries(fields.map(([name, mode, of]) =>
        mode === "default"
          ? [name, [of, "=", defaultNumber]]
          : [mode === "required" ? name : `${name}?`, of]
      )),
    }),
  list: (of) => of.array(),
  tuple: (of) => type.raw([of]),
  record: (of) => type.raw({ "[string]": of }),
  Map: () => type.never,
  Set: () => type.never,
  nullable: (of) => of.or(type.null),
  refined: (of) => of.narrow(() => true),
  lazy: (of) => of,
  transformed: (of) => of.pipe((value) => value),
  prepared: (of) => of,
};

export const formLibraries: Readonly<Record<string, Words>> = {
  "zod 4": zodWords(z),
  "zod 3": zodWords(z3),
  valibot: valibotWords,
  arktype: arktypeWords,
};

export function schemaOfForm(words: Words, form: Form, hasLate: boolean, tag?: number) {
  const inner = (each: Form, at?: number) => schemaOfForm(words, each, hasLate, at);
  if (form.kind === "number") return words.number;
  if (form.kind === "union") return words.union(form.options.map(inner));
  if (form.kind !== "object") {
    return words[form.kind === "long" ? "list" : form.kind](inner(form.of));
  }
  const fields = form.fields.filter(({ mode }) => hasLate || mode !== "late")
    .map(({ name, mode, form }) => [name, mode, inner(form)]);
  if (tag !== undefined) fields.push(["tag", "required", words.literal(tag)]);
  return words.object(fields, form.isStrict);
}
