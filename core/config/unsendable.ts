// Finds the schemas whose values cannot be sent, such as z.date(). Messages, inputs and results travel as JSON, so such a
// schema refuses whatever arrives.

import { fieldsOf } from "../data/record.ts";
import { isSchema } from "../definitions/define.ts";
import { declaredSchemaOf } from "../schema/schema.ts";
import { inputOutlineOf } from "./input_outline.ts";
import type { AgentShape, Unsendable } from "./shape.ts";

/** How many parts are named for one type of agent, and how many characters of each text. */
const unsendableMax = { count: 20, length: 300 } as const;

/** A lazy schema may make new parts without end. */
const searchMax = { depth: 200, parts: 20_000 } as const;

export function unsendableIn(shape: AgentShape): readonly Unsendable[] {
  return shape["~unsendable"] ?? schemasOf(shape).flatMap(([root, schema]) => {
    if (!isSchema(schema)) return [];
    return search(declaredSchemaOf(schema), new Map(), 0).map(({ path, kind, isOptional }) => ({
      path: (root + path).slice(0, unsendableMax.length),
      kind: kind.slice(0, unsendableMax.length),
      isOptional,
    }));
  }).slice(0, unsendableMax.count);
}

function schemasOf(shape: AgentShape): (readonly [path: string, schema: unknown])[] {
  const { protocol = {}, activities = {}, requests = {} } = shape;
  // Only a workflow has `input` and `output`. Its requests with declared schemas are its signals.
  const { input, output, record } = fieldsOf(shape);
  const partOf = (type: string): string =>
    input !== undefined && Object.hasOwn(requests, type) ? "signals" : "protocol";
  return [
    ...Object.entries({ input, output, record }),
    ...Object.entries(protocol).map(([type, schema]) =>
      [`${partOf(type)}.${type}`, schema] as const
    ),
    ...Object.entries(activities).flatMap(([name, declared]) =>
      ["input", "output"].map((part) =>
        [`activities.${name}.${part}`, fieldsOf(declared)[part]] as const
      )
    ),
  ];
}

/** @param known The findings for each part so far; none for a part that is still being searched. */
function search(
  part: unknown,
  known: Map<unknown, readonly Unsendable[]>,
  depth: number,
): readonly Unsendable[] {
  if (known.has(part) || depth > searchMax.depth || known.size > searchMax.parts) {
    return known.get(part) ?? [];
  }
  known.set(part, []);
  const { kind, parts = [], branches = [], isOptional = false } = inputOutlineOf(part);
  const within = (inner: unknown) => search(inner, known, depth + 1);
  const byBranch = branches.filter((each) => !inputOutlineOf(each).isNothing).map(within);
  const hasWay = byBranch.length < branches.length ||
    byBranch.some((all) => all.every((each) => each.isOptional));
  // A union of a Date and a string works. A Date within one kind of object leaves that kind unusable.
  const hasOtherForm = byBranch.some((all) => all.every(({ path }) => path !== ""));
  const found = [
    ...kind === undefined ? [] : [{ path: "", kind, isOptional }],
    ...parts.flatMap(([step, inner, mayBeMissing = false]) =>
      within(inner).map((each) => ({
        ...each,
        path: step + each.path,
        isOptional: isOptional || mayBeMissing || each.isOptional,
      }))
    ),
    ...byBranch.flat().filter(({ path }) => path !== "" || !hasOtherForm)
      .map((each) => ({ ...each, isOptional: hasWay || each.isOptional })),
  ].slice(0, unsendableMax.count);
  known.set(part, found);
  return found;
}
