// Finds where a module needs coverage probes: at each statement and each branch of an expression
// within its functions.

import type { Node, Program } from "@babel/types";
import { childrenOf, isFunction } from "../../../box/plugins/compile/syntax.ts";

/** A node that gets a coverage probe. */
export interface CoverageProbe {
  readonly node: Node;
  /**
   * A `statement` is one in a list of statements; a `body` is the single statement after `if` or a
   * loop.
   */
  readonly kind: "statement" | "body" | "expression";
  /** The innermost function around the node. */
  readonly owner: Node;
  /**
   * For the right operand of `&&`, `||` or `??`: the left one. The probe counts only if they begin
   * on different lines.
   */
  readonly left?: Node;
}

/** The methods of schemas that take a function. */
const schemaMethods =
  /^(?:refine|superRefine|check|custom|transform|overwrite|preprocess|pipe|narrow|lazy|default|prefault|catch)$/;

const withoutRun = /^(?:BlockStatement|EmptyStatement|FunctionDeclaration)$/;

/** The probes of a module, each before those within it. */
export function findProbes(program: Program): CoverageProbe[] {
  const probes: CoverageProbe[] = [];
  const statements = new Set<Node>();
  const visit = (parent: Node, outer: Node | undefined, isQuoted: boolean): void => {
    const owner = isFunction(parent) ? parent : outer;
    for (const [role, node] of childrenOf(parent)) {
      if (isFunction(node) && !mayBeOfHandler(node, parent, owner)) continue;
      const kind = kindOf(node, role, parent, isQuoted);
      if (owner !== undefined && kind !== undefined) {
        // A statement such as `isDue && pay();` is an `if`.
        const isOperand = parent.type === "LogicalExpression" && !statements.has(parent);
        probes.push({ node, kind, owner, ...isOperand && { left: parent.left } });
      }
      if (parent.type === "ExpressionStatement") statements.add(node);
      visit(node, owner, mayBeQuoted(role, parent, isQuoted));
    }
  };
  visit(program, undefined, false);
  return probes;
}

function kindOf(
  node: Node,
  role: string,
  parent: Node,
  isQuoted: boolean,
): CoverageProbe["kind"] | undefined {
  if (withoutRun.test(node.type)) return undefined;
  const isBranch = role === "consequent" || role === "alternate";
  switch (parent.type) {
    case "BlockStatement":
      return role === "body" ? "statement" : undefined;
    case "SwitchCase":
      return isBranch ? "statement" : undefined;
    case "IfStatement":
      return isBranch ? "body" : undefined;
    case "ConditionalExpression":
      return isBranch ? "expression" : undefined;
    case "ArrowFunctionExpression":
      return role === "body" ? "expression" : undefined;
    case "LogicalExpression":
      return role === "right" && !isQuoted ? "expression" : undefined;
    default:
      return role === "body" && /^(?:For|While|DoWhile)/.test(parent.type) ? "body" : undefined;
  }
}

/**
 * Whether an error such as "a ?? b is not iterable" may quote a node. A probe in it would change
 * the error.
 */
function mayBeQuoted(role: string, parent: Node, isParentQuoted: boolean): boolean {
  if (role === "callee" || role === "tag") return true;
  switch (parent.type) {
    case "ForOfStatement":
      return role === "right";
    case "SpreadElement":
      return true;
    case "YieldExpression":
      return parent.delegate === true;
    case "VariableDeclarator":
      return parent.id.type !== "Identifier";
    case "AssignmentExpression":
    case "AssignmentPattern":
      return parent.left.type.endsWith("Pattern");
    default:
      return isParentQuoted && role !== "arguments" && !isFunction(parent);
  }
}

/**
 * Whether a function may be handler code. An async function is not, since no handler can await it.
 * Nor is a schema's callback, which also validates generated values.
 */
function mayBeOfHandler(node: Node, parent: Node, owner: Node | undefined): boolean {
  if ("async" in node && node.async) return false;
  if (owner !== undefined || parent.type !== "CallExpression") return true;
  const method = parent.callee.type === "MemberExpression" ? parent.callee.property : undefined;
  return method?.type !== "Identifier" || !schemaMethods.test(method.name);
}
