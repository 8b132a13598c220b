// Random nested schemas as plain data, their values, and the same schemas in zod, valibot and arktype.

import { type } from "arktype";
import * as v from "valibot";
import { z } from "zod";
import { mapValues } from "../../../core/data/record.ts";
import { type Random, randomInteger } from "../../../core/random.ts";
import type { Fields } from "../../../core/data/data.ts";

export type Shape =
  | { kind: "number" | "string" }
  | { kind: "list" | "record"; of: Shape }
  | ObjectShape;

export interface ObjectShape {
  kind: "object";
  fields: Field[];
}

export interface Field {
  /** Unique in a run, so that a name alone identifies a field at any depth. */
  name: string;
  shape: Shape;
  mode: "default" | "optional" | "required";
  /** What the default of a number or a string is made from. */
  initial: number;
}

export class Dice {
  readonly #random: Random;
  #names = 0;

  constructor(random: Random) {
    this.#random = random;
  }

  upTo(max: number): number {
    return randomInteger(this.#random, 0, max);
  }

  pick<const T>(choices: readonly T[]): T {
    return choices[this.upTo(choices.length - 1)] as T;
  }

  name(): string {
    return `f${this.#names++}`;
  }

  /** At depth 0, a field of the state itself, which cannot be required. */
  field(depth: number): Field {
    const mode = this.pick(["default", "optional", depth === 0 ? "default" : "required"]);
    return { name: this.name(), shape: this.#shape(depth + 1), mode, initial: this.upTo(9) };
  }

  object(depth: number): ObjectShape {
    const fields = Array.from({ length: 2 + this.upTo(1) }, () => this.field(depth));
    return { kind: "object", fields };
  }

  #shape(depth: number): Shape {
    if (this.upTo(2) < depth) return { kind: this.pick(["number", "string"]) };
    const kind = this.pick(["object", "list", "record"]);
    if (kind === "object") return this.object(depth);
    return { kind, of: this.upTo(3) > 0 ? this.object(depth) : this.#shape(depth + 1) };
  }

  /** An input of the schema, which leaves out some fields. */
  value(shape: Shape): unknown {
    if (shape.kind === "object") {
      const given = shape.fields.filter(({ mode }) => mode === "required" || this.upTo(3) > 0);
      return Object.fromEntries(given.map(({ name, shape }) => [name, this.value(shape)]));
    }
    if (!("of" in shape)) return shape.kind === "number" ? this.upTo(99) : `s${this.upTo(99)}`;
    const parts = Array.from({ length: this.upTo(2) }, () => this.value(shape.of));
    if (shape.kind === "list") return parts;
    return Object.fromEntries(parts.map((part) => [`k${this.upTo(4)}`, part]));
  }
}

function defaultOf({ shape, initial }: Field): unknown {
  if (shape.kind !== "object") {
    return { number: initial, string: `d${initial}`, list: [], record: {} }[shape.kind];
  }
  const needed = shape.fields.filter(({ mode }) => mode !== "optional");
  return Object.fromEntries(needed.map((field) => [field.name, defaultOf(field)]));
}

/** Stands for a missing or wrongly typed value in the result of `read`. */
export const misfit = "MISFIT";

/** The plain model: the part of a value that a shape names, with or without the defaults that it lacks. */
export function read(shape: Shape, value: unknown, fills = true): unknown {
  if (value === undefined) return misfit;
  if (shape.kind === "list") return (value as unknown[]).map((part) => read(shape.of, part, fills));
  if (shape.kind === "record") {
    return mapValues(value as Fields, (part) => read(shape.of, part, fills));
  }
  if (shape.kind !== "object") {
    return (typeof value === "number") === (shape.kind === "number") ? value : misfit;
  }
  return Object.fromEntries(shape.fields.flatMap((field) => {
    const { name, mode } = field;
    const part = (value as Fields)[name];
    if (part === undefined && mode === "optional") return [];
    const isFilled = part === undefined && mode === "default" && fills;
    return [[name, isFilled ? defaultOf(field) : read(field.shape, part, fills)]];
  }));
}

function inZod(shape: Shape): z.ZodType {
  if (shape.kind === "list") return z.array(inZod(shape.of));
  if (shape.kind === "record") return z.record(z.string(), inZod(shape.of));
  if (shape.kind !== "object") return shape.kind === "number" ? z.number() : z.string();
  return z.object(Object.fromEntries(shape.fields.map((field) => {
    const inner = inZod(field.shape);
    if (field.mode === "default") return [field.name, inner.default(() => defaultOf(field))];
    return [field.name, field.mode === "optional" ? inner.optional() : inner];
  })));
}

function inValibot(shape: Shape): v.GenericSchema {
  if (shape.kind === "list") return v.array(inValibot(shape.of));
  if (shape.kind === "record") return v.record(v.string(), inValibot(shape.of));
  if (shape.kind !== "object") return shape.kind === "number" ? v.number() : v.string();
  return v.object(Object.fromEntries(shape.fields.map((field) => {
    const inner = inValibot(field.shape);
    if (field.mode === "default") return [field.name, v.optional(inner, () => defaultOf(field))];
    return [field.name, field.mode === "optional" ? v.optional(inner) : inner];
  })));
}

function inArktype(shape: Shape): unknown {
  if (shape.kind === "list") return [inArktype(shape.of), "[]"];
  if (shape.kind === "record") return { "[string]": inArktype(shape.of) };
  if (shape.kind !== "object") return shape.kind;
  return Object.fromEntries(shape.fields.map((field) => {
    const [inner, value] = [inArktype(field.shape), defaultOf(field)];
    const given = typeof value === "object" ? () => defaultOf(field) : value;
    if (field.mode === "default") return [field.name, [inner, "=", given]];
    return [field.mode === "optional" ? `${field.name}?` : field.name, inner];
  }));
}

export const libraries: Readonly<Record<string, (shape: Shape) => unknown>> = {
  zod: inZod,
  valibot: inValibot,
  arktype: (shape) => type.raw(inArktype(shape)),
};
