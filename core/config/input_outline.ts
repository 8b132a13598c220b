// What a schema takes as its input, one level at a time. JSON Schema cannot say that a part wants a Date.

import type { Member, SchemaNode } from "../schema/node.ts";
import { nodeOf, resolved } from "../schema/node_of.ts";

type Part = readonly [step: string, part: unknown, mayBeMissing?: boolean];

/** One level of a schema. It is empty for a JSON value without parts, and where nothing is known. */
export interface Outline {
  /** The kind of value that it wants, if that is not JSON. */
  readonly kind?: string | undefined;
  /** Its fields and elements, or the schema that it wraps, each with what it adds to a path. */
  readonly parts?: readonly Part[];
  /** The alternatives of a union. */
  readonly branches?: readonly unknown[];
  /** Whether it also takes null or no value. */
  readonly isOptional?: boolean;
  /** Whether it takes only null or no value. */
  readonly isNothing?: boolean;
}

export function inputOutlineOf(schema: unknown): Outline {
  const node = nodeOf(schema);
  if (node.coerces) return {};
  return { ...outlineOfNode(node), ...node.hasFallback && { isOptional: true } };
}

const partsAt = (step: string, ...parts: readonly unknown[]): Part[] =>
  parts.flatMap((part) => part ? [[step, part]] : []);

function partOf(step: string, { schema, ifMissing }: Member): Part {
  return [step, schema, ifMissing !== "refuse" && ifMissing !== "parse"];
}

function outlineOfNode(node: SchemaNode): Outline {
  switch (node.kind) {
    case "bigint":
    case "Date":
    case "Map":
    case "Set":
      return { kind: node.kind };
    case "special":
      return { kind: node.name };
    case "literal":
      if (node.values.every((each) => each === null || each === undefined)) {
        return { isNothing: true };
      }
      return node.values.every((each) => typeof each === "bigint") ? { kind: "bigint" } : {};
    case "object": {
      const fields = Array.from(node.fields, ([name, field]) => partOf(`.${String(name)}`, field));
      return { parts: [...fields, ...partsAt("[]", ...node.signatures.map(({ value }) => value))] };
    }
    case "array": {
      const items = node.items.map((item, at) => partOf(`[${at}]`, item));
      return { parts: [...items, ...partsAt("[]", node.element, ...node.lastItems ?? [])] };
    }
    case "union":
      return { branches: node.options };
    case "intersection":
      return { parts: partsAt("", ...node.options) };
    case "wrapper":
      return { parts: partsAt("", node.inner), isOptional: node.extras.length > 0 };
    case "lazy":
      return { parts: partsAt("", resolved(node.resolve)) };
    case "pipe":
    case "codec":
    case "transform":
      return { parts: partsAt("", node.input) };
    case "opaque":
      return { parts: partsAt("", node.findInput && resolved(node.findInput)) };
    default:
      return {};
  }
}
