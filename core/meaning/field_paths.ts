// The fields that a schema names, at any depth, and which of them another schema seems to have renamed. Only names count,
// so another rule, default, order or version of the library changes nothing.

import { nodeOf, partsOf, resolved } from "../schema/node_of.ts";
import { parsePath } from "../schema/state/paths.ts";

/** The kind of each field, by a path such as `lines[].units`. */
export type FieldPaths = { readonly [path: string]: Kind };

/** `simple` is any other primitive, or a union of several. */
type Kind = "string" | "number" | "boolean" | "simple" | "collection" | "other";

/** Getters may make new schemas without end. A schema that needs more visits counts as one without fields. */
const walkMax = { depth: 8, visits: 20_000 } as const;

const isSimple = (kind: Kind | undefined): boolean => kind !== "collection" && kind !== "other";

/** @param side Whether the stored values are what the schema takes, or what it gives. */
export function fieldPathsOf(root: unknown, side: "input" | "output"): FieldPaths {
  const paths = new Map<string, Kind>();
  let visits = 0;
  const visit = (schema: unknown, path: string, depth: number, outer: readonly unknown[]): Kind => {
    if (schema === undefined || outer.includes(schema) || outer.length > 8 * walkMax.depth) {
      return "other";
    }
    if (depth > walkMax.depth || ++visits > walkMax.visits) return "other";
    const node = nodeOf(schema);
    const within = [...outer, schema];
    const same = (part: unknown): Kind => visit(part, path, depth, within);
    const elements = (parts: readonly unknown[]): Kind => {
      for (const part of parts) visit(part, `${path}[]`, depth + 1, within);
      return "collection";
    };
    switch (node.kind) {
      case "object":
        for (const [name, field] of node.fields) {
          const own = path === "" ? name : `${path}.${name}`;
          paths.set(own, visit(field.schema, own, depth + 1, within));
        }
        elements(node.signatures.map(({ value }) => value));
        return "other";
      case "array":
      case "Set":
        return elements(partsOf(node));
      case "Map":
        return elements([node.value]);
      case "union":
      case "intersection":
      case "wrapper": {
        const [first = "other", ...rest] = partsOf(node).map(same);
        if (rest.every((kind) => kind === first)) return first;
        return [first, ...rest].every(isSimple) ? "simple" : "other";
      }
      case "lazy":
        return same(resolved(node.resolve));
      case "pipe":
      case "codec":
        return same(node[side]);
      case "transform":
        // An update names the fields of the input, also if a function gets the whole state.
        return side === "input" || path === "" ? same(node.input) : "other";
      case "string":
      case "number":
      case "boolean":
        return node.kind;
      case "bigint":
      case "literal":
        return "simple";
      default:
        return "other";
    }
  };
  visit(root, "", 0, []);
  return visits > walkMax.visits ? {} : Object.fromEntries(paths);
}

export interface Rename {
  readonly from: string;
  readonly to: string;
}

const nameOf = (path: string): string => String(parsePath(path).at(-1));
const parentOf = (path: string): string => path.slice(0, -nameOf(path).length);

/** Whether no value has both kinds. */
function areDisjoint(one: Kind = "other", other: Kind = "other"): boolean {
  if (one === other || one === "other" || other === "other") return false;
  return ![one, other].includes("simple") || [one, other].includes("collection");
}

/**
 * Each field that has gone while another has come: in the same object, or with the same name in another one.
 *
 * @param types With `same`, the new field must be able to hold the old value as it is.
 */
export function renamesBetween(
  before: FieldPaths = {},
  after: FieldPaths = {},
  types: "same" | "any" = "any",
): Rename[] {
  const added = Object.keys(after).filter((path) => !Object.hasOwn(before, path));
  const gone = Object.keys(before).filter((path) => !Object.hasOwn(after, path));
  const mayHold = (from: string, to: string): boolean =>
    types === "same"
      ? !areDisjoint(before[from], after[to])
      : before[from] !== "collection" || !isSimple(after[to]);
  return gone.sort((a, b) => a.length - b.length).flatMap((from) => {
    const to = added.find((to) =>
      mayHold(from, to) && (parentOf(from) === parentOf(to) || nameOf(from) === nameOf(to))
    );
    return to === undefined ? [] : [{ from, to }];
  });
}
