// Splits the function `index` by field, so that an edit of one field stops only the lists by that field.

import type * as ast from "@babel/types";
import { type FunctionNode, isMember, nameOf, type Node } from "../compile/syntax.ts";
import { boundBy, outlineOf, withoutCasts } from "./outline.ts";

/** A function that ends by returning an object literal. */
interface LiteralFunction {
  readonly statements: readonly Node[];
  readonly properties: readonly Node[];
}

/** The name of a property that is written as `name: value`; undefined for a spread and the like. */
const fieldNameOf = (property: Node): string | undefined =>
  property.type === "ObjectProperty" ? nameOf(property) : undefined;

const namesIn = (node: Node): string[] => outlineOf(node).outerNames.map(({ name }) => name);

/** Whether some code assigns, or changes an array in place. */
const isWriting = (node: Node): boolean =>
  outlineOf(node).words.some((word) =>
    /^((Assignment|Update)Expression|"(delete|sort|reverse|push|pop|shift|unshift|splice|fill)")$/
      .test(word)
  );

function asLiteral(code: FunctionNode): LiteralFunction | undefined {
  const { body } = code;
  const statements: Node[] = body.type === "BlockStatement" ? body.body : [];
  const last = statements.at(-1);
  const result = withoutCasts((last?.type === "ReturnStatement" && last.argument) || body);
  // A function that calls itself may use one of its fields for another.
  const unsplit = [
    "arguments",
    "eval",
    ...boundBy(Reflect.get(code, "id")).map(({ name }) => name),
  ];
  if (result.type !== "ObjectExpression") return undefined;
  if (namesIn(body).some((name) => unsplit.includes(name))) return undefined;
  return { statements: statements.slice(0, -1), properties: result.properties };
}

/** The fields that a function names; undefined unless it ends by returning an object literal. */
export function fieldNamesOf(code: FunctionNode): string[] | undefined {
  return asLiteral(code)?.properties.flatMap((each) => fieldNameOf(each) ?? []);
}

/**
 * The function without the parts that cannot affect one field. For a name that it lacks, it keeps
 * only the parts that may affect all of them, such as a spread or an early `return`.
 */
export function narrowedToField(code: FunctionNode, field: string): FunctionNode {
  const literal = asLiteral(code);
  if (literal === undefined) return code;
  const { statements, properties } = literal;
  const [state, ...others] = code.params;
  // A rest element depends on all of its neighbours.
  const bindings = state?.type === "ObjectPattern" && state.properties.every(fieldNameOf)
    ? state.properties
    : [];
  const optional = new Set<Node>([
    ...bindings,
    ...statements.filter(({ type }) => type.endsWith("Declaration")),
    ...properties.filter((each) => ![undefined, field].includes(fieldNameOf(each))),
  ]);
  const locals = new Set(statements.flatMap(boundBy).map(({ name }) => name));
  const kept = new Set(
    [...others, ...statements, ...properties].filter((each) => !optional.has(each)),
  );
  for (const part of kept) {
    const names = new Set(namesIn(part));
    for (const other of optional) {
      const binds = properties.includes(other) ? [] : boundBy(other).map(({ name }) => name);
      // Whatever names a local variable may change its value.
      const shares = namesIn(other).filter((name) => locals.has(name) || isWriting(other));
      if ([...binds, ...shares].some((name) => names.has(name))) kept.add(other);
    }
  }
  const only = (nodes: readonly Node[]) => nodes.filter((node) => kept.has(node));
  const argument = { type: "ObjectExpression", properties: only(properties) };
  return {
    type: "ArrowFunctionExpression",
    params: bindings.length > 0
      ? [{ type: "ObjectPattern", properties: only(bindings) }, ...others]
      : code.params,
    body: {
      type: "BlockStatement",
      body: [...only(statements), { type: "ReturnStatement", argument }],
    },
  } as ast.ArrowFunctionExpression;
}

/** The fields of its first argument that a function can read; undefined if it may read any. */
export function readsOf({ params, body }: FunctionNode): string[] | undefined {
  const [state] = params;
  const { outerNames } = outlineOf(body);
  if (params.length > 1 || outerNames.some(({ name }) => name === "arguments")) return undefined;
  if (state === undefined) return [];
  const reads = state.type === "ObjectPattern"
    ? state.properties.map(fieldNameOf)
    : state.type !== "Identifier"
    ? [undefined]
    : outerNames.filter(({ name }) => name === state.name)
      .map(({ path: [id, parent] }) =>
        isMember(parent) && withoutCasts(parent.object) === id ? nameOf(parent) : undefined
      );
  return reads.every((name) => name !== undefined) ? reads : undefined;
}
