// Reduces a piece of code to what can change its result, and finds the names that it takes from
// outside. Comments, formatting, types and the names of its own variables are left out, so a
// function has the same outline in its file and after either way of loading it.

import type { Identifier } from "@babel/types";
import { childrenOf, isCast, isFunction, isMember, nameOf, type Node } from "../compile/syntax.ts";

/** An identifier that no scope within the piece declares. */
export interface OuterName {
  readonly name: string;
  /** The identifier and its ancestors within the piece, innermost first, without casts. */
  readonly path: readonly Node[];
}

export interface Outline {
  readonly words: readonly string[];
  readonly outerNames: readonly OuterName[];
  /** The types of its nodes. */
  readonly types: ReadonlySet<string>;
  /** The names that any scope within the piece declares. */
  readonly declared: ReadonlySet<string>;
}

/** The declaration of each variable in scope. */
type Scope = ReadonlyMap<string, Node>;

const ignoredFields =
  /^(type|start|end|extra|shorthand|expression|implements|accessibility|readonly|definite|override)$/;
const typeFields = /^(typeAnnotation|returnType|\w*[tT]ype(Parameters|Arguments)|implements)$/;

/** Whether a node leaves nothing behind when it is compiled. */
export function isErased(node: Node): boolean {
  return /^(EmptyStatement|TS(Interface|TypeAlias|Declare|IndexSignature)\w*)$/.test(node.type) ||
    Reflect.get(node, "declare") === true ||
    [Reflect.get(node, "importKind"), Reflect.get(node, "exportKind")].includes("type");
}

export const withoutCasts = (node: Node): Node =>
  isCast(node) ? withoutCasts(node.expression) : node;

/** The identifiers that a declaration, a pattern or a parameter binds. */
export function boundBy(node: Node | null | undefined): Identifier[] {
  if (!node || isErased(node)) return [];
  if (node.type === "Identifier") return [node];
  if (node.type === "ObjectProperty") return boundBy(node.value);
  if (node.type === "AssignmentPattern" || node.type === "TSQualifiedName") {
    return boundBy(node.left);
  }
  if (/Pattern$|^(RestElement|TSParameterProperty|VariableDeclaration)$/.test(node.type)) {
    return [...childrenOf(node)].flatMap(([role, child]) =>
      role === "decorators" ? [] : boundBy(child)
    );
  }
  return /Declarat/.test(node.type) && "id" in node ? boundBy(node.id) : [];
}

export function outlineOf(root: Node): Outline {
  const words: string[] = [];
  const outerNames: OuterName[] = [];
  const declared = new Set<string>();
  const types = new Set<string>();
  const numbers = new Map<Node, number>();
  const path: Node[] = [];

  function addName(name: string, scope: Scope): void {
    const own = scope.get(name);
    words.push(own === undefined ? name : `#${numbers.getOrInsert(own, numbers.size)}`);
    if (own === undefined) outerNames.push({ name, path: path.toReversed() });
  }

  function addParts(node: Node, outer: Scope): void {
    const bound = scopeOf(node, () => path.some(isFunction)).map((id) => [id.name, id] as const);
    const inner = bound.length === 0 ? outer : new Map([...outer, ...bound]);
    for (const [name] of bound) declared.add(name);
    words.push(node.type);
    types.add(node.type);
    for (const role of Object.keys(node).sort()) {
      const value: unknown = Reflect.get(node, role);
      const isOwnName = role === "id" && node === root && node.type.endsWith("Declaration");
      if (value === null || value === undefined || value === false) continue;
      if (role === "loc" || isOwnName || typeFields.test(role)) continue;
      if (ignoredFields.test(role) && !isNode(value)) continue;
      words.push(role);
      // A computed key, and the name of a function's declaration, are outside of the function.
      const isOutside = role === "key" || (role === "id" && node.type.endsWith("Declaration"));
      for (const part of Array.isArray(value) ? value : [value]) {
        if (!isNode(part)) words.push(typeof part === "bigint" ? `${part}` : JSON.stringify(part));
        else if (isLabel(node, role)) {
          words.push(JSON.stringify(nameOf(part) ?? Reflect.get(part, "value")));
        } else add(part, isOutside ? outer : inner);
      }
    }
    words.push(")");
  }

  function add(written: Node, scope: Scope): void {
    const node = withoutCasts(written);
    if (isErased(node)) return;
    path.push(node);
    if (node.type === "Identifier") addName(node.name, scope);
    else if (isVoidZero(node)) words.push("undefined");
    else addParts(node, scope);
    path.pop();
  }

  add(root, new Map());
  return { words, outerNames, types, declared };
}

/**
 * The variables whose scope is this node. Where that is simpler, a scope is smaller than the true
 * one, as for `var`. A name then counts as an outer one needlessly, which is safe.
 */
function scopeOf(node: Node, isInFunction: () => boolean): Identifier[] {
  const own = /^(Function|Class)Expression$/.test(node.type)
    ? boundBy(Reflect.get(node, "id"))
    : [];
  if (isFunction(node)) return [...own, ...node.params.flatMap(boundBy)];
  if (node.type === "CatchClause") return boundBy(node.param);
  if (!/^(Block|For\w*)Statement$/.test(node.type)) return own;
  return [...childrenOf(node)].flatMap(([, part]) =>
    part.type.endsWith("Declaration") && (!isVar(part) || isInFunction()) ? boundBy(part) : []
  );
}

export const isVar = (node: Node): boolean =>
  node.type === "VariableDeclaration" && node.kind === "var";

const isNode = (value: unknown): value is Node => typeof (value as Node | null)?.type === "string";

/** Whether a field of a node names a property or a label, and no variable. */
function isLabel(node: Node, role: string): boolean {
  if (role === "key" || (role === "property" && isMember(node))) {
    return !Reflect.get(node, "computed");
  }
  return role === "label" || node.type === "MetaProperty" || node.type === "PrivateName" ||
    (role === "id" && node.type === "TSEnumMember");
}

/** esbuild writes `void 0` for `undefined`. */
const isVoidZero = (node: Node): boolean =>
  node.type === "UnaryExpression" && node.operator === "void" &&
  node.argument.type === "NumericLiteral";
