// Guesses whether a module has mutable state, which a copy would not share with importers of the
// original. It compares only names, not scopes, so it errs towards yes.

import { parse } from "@babel/parser";
import type { Node } from "@babel/types";
import { childrenOf, isFunction } from "../../../box/plugins/compile/syntax.ts";

const changingMethods = /^(?:push|pop|shift|unshift|splice|add|set|delete|clear)$/;

/** @throws {SyntaxError} if the code is no ES module. */
export function keepsState(code: string): boolean {
  const { program } = parse(code, { sourceType: "module", attachComment: false });
  const names = new Set<string>();
  const changed: (string | undefined)[] = [];
  let hasEmpty = false;
  const visit = (node: Node, isInFunction: boolean): void => {
    if (isInFunction) changed.push(rootOf(targetOf(node)));
    else if ("local" in node && node.type !== "ExportSpecifier") names.add(node.local.name);
    else if (node.type === "VariableDeclarator" && node.id.type === "Identifier") {
      hasEmpty ||= !node.init || isEmpty(node.init);
      // The compiler makes an enum of a function that fills a variable of the same name.
      const isEnum = node.init?.type === "CallExpression" && isFunction(node.init.callee);
      if (!isEnum) names.add(node.id.name);
    }
    for (const [, child] of childrenOf(node)) visit(child, isInFunction || isFunction(node));
  };
  visit(program, false);
  return hasEmpty || changed.some((name) => name !== undefined && names.has(name));
}

/** What a node changes, if it changes anything. */
function targetOf(node: Node): Node | undefined {
  if (node.type === "AssignmentExpression") return node.left;
  if (node.type === "UpdateExpression") return node.argument;
  if (node.type === "UnaryExpression" && node.operator === "delete") return node.argument;
  if (node.type !== "CallExpression" || node.callee.type !== "MemberExpression") return undefined;
  const { object, property } = node.callee;
  return property.type === "Identifier" && changingMethods.test(property.name) ? object : undefined;
}

function rootOf(node: Node | undefined): string | undefined {
  if (node?.type === "MemberExpression") return rootOf(node.object);
  return node?.type === "Identifier" ? node.name : undefined;
}

/** Whether a node creates an empty collection, which suggests that it is filled later. */
function isEmpty(node: Node): boolean {
  if (node.type === "ArrayExpression") return node.elements.length === 0;
  if (node.type === "ObjectExpression") return node.properties.length === 0;
  return node.type === "NewExpression" && node.arguments.length === 0;
}
