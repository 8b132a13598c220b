// The fields that a type names, at any depth, as plain data. Only names and defaults count, so another rule, order or
// library changes nothing.

import { encodeData } from "../../data/data.ts";
import { digestOf } from "../../data/digest.ts";
import { differencesOf, fillDefaults } from "./differences.ts";
import { anyElement, parsePath } from "./paths.ts";
import type { FieldType, ValueType } from "./value_type.ts";

/** Each field by a path such as `lines[].units`. A path that ends with `*` stands for all that lies below it. */
export type FieldPaths = { readonly [path: string]: NamedField };

export interface NamedField {
  /** The options of unions and the places in tuples that have the field, if it lies within any. */
  readonly variants?: readonly string[] | undefined;
  /** The {@linkcode textOfDefault} of its default. Each variant may have another. */
  readonly defaults?: readonly string[] | undefined;
}

/** Getters may make new schemas without end. What lies beyond these limits gets a `*`. */
const walkMax = { depth: 64, visits: 20_000 } as const;

const defaultLengthMax = 200;

/** The JSON of a short value, or else `#` and its digest. */
export function textOfDefault(value: unknown): string {
  const text = encodeData(value);
  return text.length > defaultLengthMax || text.includes("{") ? `#${digestOf(value)}` : text;
}

export function fieldPathsOf(root: ValueType): FieldPaths {
  const paths = new Map<string, { variants?: string[]; defaults?: string[] }>();
  const outer = new Set<ValueType>();
  let visits = 0;
  const add = (path: string, variant: string, field?: FieldType): void => {
    const named = paths.getOrInsert(path, {});
    if (variant !== "") named.variants = [...named.variants ?? [], variant];
    const value = field?.makeDefault?.();
    if (field === undefined || value === undefined) return;
    fillDefaults(differencesOf(field.type, value));
    named.defaults = [...named.defaults ?? [], textOfDefault(value)];
  };
  const visit = (type: ValueType, path: string, variant: string): void => {
    const below = (name: string): string => path === "" ? name : `${path}.${name}`;
    const isCut = outer.has(type) || outer.size > walkMax.depth || ++visits > walkMax.visits;
    if (isCut || type.kind === "any") return add(below("*"), variant);
    outer.add(type);
    const visitElements = (element: ValueType, within = variant): void => {
      add(`${path}[]`, within);
      visit(element, `${path}[]`, within);
    };
    if (type.kind === "object") {
      for (const [name, field] of type.fields) {
        add(below(name), variant, field);
        visit(field.type, below(name), variant);
      }
      if (typeof type.rest === "object") visitElements(type.rest.value);
    } else if (type.kind === "array") {
      type.items.forEach((item, at) => visitElements(item.type, `${variant}/${at}`));
      if (type.element) visitElements(type.element);
    } else if (type.kind === "Set") visitElements(type.element);
    else if (type.kind === "Map") visitElements(type.value);
    else if (type.kind === "lazy") visit(type.resolve(), path, variant);
    else if (type.kind === "pipe") {
      visit(typeof type.output === "function" ? type.input : type.output, path, variant);
    } else if (type.kind === "union" || type.kind === "intersection") {
      for (const option of type.options) visit(option, path, variant + tagsOf(option));
    }
    outer.delete(type);
  };
  visit(root, "", "");
  return Object.fromEntries(paths);
}

/** What tells an object from the other options of a union: its fields that have only one value. */
function tagsOf(type: ValueType): string {
  const tags = Array.from(
    type.kind === "object" ? type.fields : [],
    ([name, { type }]) =>
      type.kind === "literal" && type.values.length === 1 ? `/${name}=${type.values[0]}` : "",
  );
  return tags.sort().join("");
}

/** Each place that the fields name, once for each of its variants, in a fixed order. */
export const placesIn = (fields: FieldPaths): string[] =>
  Object.entries(fields)
    .flatMap(([path, { variants = [""] }]) => variants.map((variant) => `${path} ${variant}`))
    .sort();

/** The field that names a place in a value, such as `prices.tea` by `prices[]`; undefined if none does. */
export function fieldAt(fields: FieldPaths, path: string): NamedField | undefined {
  if (Object.hasOwn(fields, path)) return fields[path];
  const steps = parsePath(path);
  return Object.entries(fields).find(([named]) => {
    const pattern = parsePath(named);
    const isOpen = pattern.at(-1) === "*";
    if (isOpen ? pattern.length > steps.length : pattern.length !== steps.length) return false;
    return pattern.every((step, at) => step === "*" || step === anyElement || step === steps[at]);
  })?.[1];
}
