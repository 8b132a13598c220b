// Finds a task that is begun twice. Conditions are not evaluated, so two uses that may exclude each
// other pass.

import { isCall, isCast, isFunction, type Node } from "../plugins/compile/syntax.ts";
import type { Syntax, Variable } from "./syntax.ts";
import { combinators, type Tasks } from "./tasks.ts";

/** Two uses that start the same task. In a loop, `first` and `second` are the same node. */
export interface Repeat {
  readonly first: Node;
  readonly second: Node;
}

/** The first place where the task in a variable is begun again. */
export function findRepeat(tasks: Tasks, variable: Variable): Repeat | undefined {
  const { syntax } = tasks;
  const { declaration, reads, writes } = variable;
  if (writes.length > 0) return undefined;
  const uses = reads.filter((read) => isBegun(tasks, read, new Set()))
    .sort((a, b) => startOf(a) - startOf(b));
  if (uses.length === 0 || !tasks.mayBeTask(declaration)) return undefined;
  for (const [index, second] of uses.entries()) {
    const first = uses.slice(0, index).find((each) => leadsTo(syntax, each, second));
    if (first !== undefined) return { first, second };
    if (isRepeatedByLoop(syntax, second, declaration)) return { first: second, second };
  }
  return undefined;
}

/**
 * Whether a task goes to `yield*`: directly, or through a flow's method, a parameter or another
 * variable.
 */
function isBegun(tasks: Tasks, node: Node, seen: Set<Node>): boolean {
  const { syntax } = tasks;
  const parent = syntax.parentOf(node);
  if (parent === undefined || seen.has(node)) return false;
  seen.add(node);
  const isAlwaysBegun = (name: Node | undefined): boolean => {
    const variable = syntax.variableOf(name);
    return variable?.writes.length === 0 && variable.reads.some((read) => {
      const common = commonAncestor(syntax, variable.declaration, read);
      return !isConditional(syntax, read, common) &&
        !nodesBetween(syntax, variable.declaration, read).some(isJump) &&
        isBegun(tasks, read, seen);
    });
  };
  if (parent.type === "YieldExpression") return parent.delegate === true;
  if (parent.type === "VariableDeclarator") return isAlwaysBegun(parent.id);
  if (parent.type === "ArrayExpression" || isCast(parent)) return isBegun(tasks, parent, seen);
  if (!isCall(parent) || !isBegun(tasks, parent, seen)) return false;
  if (combinators.includes(tasks.methodOf(parent.callee))) return true;
  const index = parent.arguments.findIndex((each) => each === node);
  const callees = tasks.origins.of(parent.callee);
  return callees.length > 0 &&
    callees.every((callee) => isFunction(callee) && isAlwaysBegun(callee.params[index]));
}

/** Whether `second` is reached only after `first`, or always after it. */
function leadsTo(syntax: Syntax, first: Node, second: Node): boolean {
  if (syntax.functionOf(first) !== syntax.functionOf(second)) return false;
  const common = commonAncestor(syntax, first, second);
  const mayBeSkipped = isConditional(syntax, first, common) ||
    syntax.pathOf(first, common).some((node) =>
      (syntax.roleOf(node) === "block" || node.type === "LabeledStatement") &&
      nodesBetween(syntax, node, first).some((each) => isCall(each) || isJump(each))
    );
  if (!mayBeSkipped) return true;
  // If the first use fails, control jumps straight to the `catch` of its `try`.
  const handler = common?.type === "TryStatement"
    ? syntax.pathOf(second, common).at(-1)
    : undefined;
  return !isConditional(syntax, second, handler ?? common) &&
    !nodesBetween(syntax, handler ?? first, second).some(isJump);
}

function isRepeatedByLoop(syntax: Syntax, use: Node, declaration: Node): boolean {
  const path = syntax.pathOf(use, commonAncestor(syntax, use, declaration));
  const part = path.find((node) =>
    isLoop(syntax.parentOf(node)) && !["init", "right"].includes(syntax.roleOf(node))
  );
  const loop = syntax.parentOf(part);
  if (part === undefined || loop === undefined || !path.includes(loop)) return false;
  if (isConditional(syntax, use, part)) return false;
  if (nodesBetween(syntax, part, use).some(({ type }) => type === "ContinueStatement")) {
    return false;
  }
  let leaves = false;
  for (const node of syntax.pathOf(use, loop)) {
    if (node.type === "TryStatement" && node.handler) {
      const { handler } = node;
      const continues = syntax.nodesIn(syntax.functionOf(use)).some((each) =>
        each.type === "ContinueStatement" && syntax.pathOf(each).includes(handler)
      );
      if (continues) return true;
      leaves &&= leavesLoop(handler.body);
    } else leaves ||= leavesLoop(node);
  }
  return !leaves;
}

function leavesLoop(node: Node | null | undefined): boolean {
  if (node?.type === "BlockStatement") return node.body.some(leavesLoop);
  if (node?.type === "IfStatement") {
    return leavesLoop(node.consequent) && leavesLoop(node.alternate);
  }
  return /^(?:Return|Throw|Break)Statement$/.test(node?.type ?? "");
}

/** Whether a branch, a loop or a function lies between a node and its ancestor. */
function isConditional(syntax: Syntax, node: Node, ancestor: Node | undefined): boolean {
  return syntax.pathOf(node, ancestor).some((each) => {
    const parent = syntax.parentOf(each);
    const role = syntax.roleOf(each);
    if (parent?.type === "SwitchCase") return false;
    return isFunction(each) || ["consequent", "alternate", "cases", "handler"].includes(role) ||
      (role === "right" && parent?.type !== "BinaryExpression" && !isPlainAssignment(parent)) ||
      (role === "body" && isLoop(parent));
  });
}

/** The nodes of the function of `to` that end between the starts of two nodes. */
function nodesBetween(syntax: Syntax, from: Node, to: Node): Node[] {
  return syntax.nodesIn(syntax.functionOf(to))
    .filter(({ end }) => (end ?? 0) > startOf(from) && (end ?? 0) <= startOf(to));
}

function commonAncestor(syntax: Syntax, a: Node, b: Node): Node | undefined {
  const above = new Set(syntax.pathOf(a));
  return syntax.pathOf(b).find((node) => above.has(node));
}

function isPlainAssignment(node: Node | undefined): boolean {
  return node?.type === "AssignmentExpression" && !["??=", "||=", "&&="].includes(node.operator);
}

function isLoop(node: Node | undefined): boolean {
  return /^(?:For\w*|While|DoWhile)Statement$/.test(node?.type ?? "");
}

function isJump({ type }: Node): boolean {
  return /^(?:Return|Throw|Break|Continue)Statement$/.test(type);
}

function startOf(node: Node): number {
  return node.start ?? 0;
}
