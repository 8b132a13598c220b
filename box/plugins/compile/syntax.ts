// Parses a user's script, and reads the nodes of its syntax tree.

import { parse, type ParserPlugin } from "@babel/parser";
import type * as ast from "@babel/types";
import { unlessThrown } from "../../../core/error.ts";
import { isTypeScript } from "../compiler_options.ts";

export type Node = ast.Node;
export type FunctionNode = ast.Function;
export type CallNode = ast.CallExpression | ast.OptionalCallExpression | ast.NewExpression;

/**
 * Parses a script in the language that its file name implies, with either kind of decorators.
 *
 * @throws {SyntaxError} if the parser cannot recover from a mistake.
 */
export function parseScript(file: string, text: string): ast.File {
  const plugins: ParserPlugin[] = ["decoratorAutoAccessors", "deferredImportEvaluation"];
  if (isTypeScript(file)) plugins.push("typescript");
  if (file.endsWith("x")) plugins.push("jsx");
  const parseWith = (decorators: ParserPlugin) =>
    parse(text, {
      sourceType: "module",
      sourceFilename: file,
      errorRecovery: true,
      attachComment: false,
      plugins: [decorators, ...plugins],
    }) as ast.File;
  return unlessThrown(() => parseWith("decorators")) ?? parseWith("decorators-legacy");
}

export function isFunction(node: Node | undefined): node is FunctionNode {
  return node !== undefined && "params" in node && "body" in node;
}

export function isCall(node: Node | undefined): node is CallNode {
  return node !== undefined && "callee" in node && "arguments" in node;
}

export function isMember(
  node: Node | undefined,
): node is ast.MemberExpression | ast.OptionalMemberExpression {
  return node?.type === "MemberExpression" || node?.type === "OptionalMemberExpression";
}

/** Whether a node only gives a type to its expression. */
export function isCast(node: Node | undefined): node is Node & { expression: ast.Expression } {
  return /^TS(?:(?:As|Satisfies|NonNull|Instantiation)Expression|TypeAssertion)$/
    .test(node?.type ?? "");
}

/** The name of an identifier, a property or a member; undefined if it is computed. */
export function nameOf(node: Node): string | undefined {
  if (node.type === "Identifier") return node.name;
  if (node.type === "StringLiteral") return node.value;
  if (node.type === "PrivateName") return `#${node.id.name}`;
  const key = isMember(node) ? node.property : "key" in node ? node.key : undefined;
  if (!key || ("computed" in node && node.computed && key.type !== "StringLiteral")) return;
  return nameOf(key);
}

/** An expression such as `a` or `this.a.b`, without its casts. It is empty for any other. */
export function dottedName(node: Node): string {
  if (node.type === "ThisExpression") return "this";
  if (isCast(node)) return dottedName(node.expression);
  if (isMember(node)) return `${dottedName(node.object)}.${nameOf(node) ?? ""}`;
  return node.type === "Identifier" ? node.name : "";
}

/** The nodes directly below a node, each with the field that holds it. */
export function* childrenOf(parent: Node): Generator<[role: string, node: Node]> {
  for (const [role, value] of Object.entries(parent)) {
    for (const child of Array.isArray(value) ? value : [value]) {
      if (typeof child?.type === "string") yield [role, child];
    }
  }
}

/** A node and all below it, as far as `enters` allows. */
export function nodesBelow(root: Node, enters: (node: Node) => boolean = () => true): Node[] {
  const nodes = [root];
  for (const node of nodes) {
    if (enters(node)) { for (const [, child] of childrenOf(node)) nodes.push(child); }
  }
  return nodes;
}

/** All nodes of a script, parents first. Empty for a script that cannot be parsed, which its compiler reports. */
export function nodesOf(file: string, text = ""): Node[] {
  return unlessThrown(() => nodesBelow(parseScript(file, text).program)) ?? [];
}
