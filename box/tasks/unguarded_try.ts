// Checks that a `try` that takes a step has a `catch` that begins with `flow.expect(error)`. That call makes the run
// stuck after a bug, so it does not matter what the code would do next.

import type { CatchClause, TryStatement } from "@babel/types";
import {
  dottedName,
  isCall,
  isFunction,
  isMember,
  nameOf,
  type Node,
  nodesBelow,
} from "../plugins/compile/syntax.ts";
import { RethrowGuard } from "./rethrow_guard.ts";
import { uncast } from "./syntax.ts";
import { taskMethods, type Tasks } from "./tasks.ts";

/** Returns the code to write, if a `try` statement of a task breaks the rule. */
export function adviceIfUnguarded(tasks: Tasks, statement: TryStatement): string | undefined {
  if (isGuarded(tasks, statement)) return undefined;
  const { syntax } = tasks;
  const { handler } = statement;
  const flow = flowNameAt(tasks, statement);
  const param = handler?.param;
  const error = param?.type === "Identifier" ? param.name : unusedName(handler, "error");
  const call = `${flow ?? "flow"}.expect(${error})`;
  const needsFlow = flow === undefined ? ", and give this generator the parameter flow" : "";
  if (!handler) {
    return `Add "catch (${error}) { ${call}; throw ${error}; }" before finally${needsFlow}`;
  }
  if (param?.type === "Identifier") return `Begin it with "${call};"${needsFlow}`;
  const fields = param ? `const ${syntax.textOf(param).replace(/\} ?: ?\w+$/, "}")} = ` : "";
  return `Write "catch (${error}) { ${fields}${call}; ... }"${needsFlow}`;
}

function isGuarded(tasks: Tasks, statement: TryStatement): boolean {
  const { syntax } = tasks;
  const { block, handler, finalizer } = statement;
  const ownNodes = (root: Node | null | undefined): Node[] =>
    root
      ? nodesBelow(root).filter((node) => syntax.functionOf(node) === syntax.functionOf(statement))
      : [];
  if (!ownNodes(statement).some(isStep)) return true;
  // A `finally` block that cannot act on a bug, or drop it, lets it pass to the next `catch`.
  const actions = ownNodes(finalizer).filter((node) => isStep(node) || isJump(node));
  if (!handler) return actions.length === 0;
  if (beginsWithExpect(tasks, handler)) return true;
  const guard = new RethrowGuard(tasks, handler);
  // A `catch` around a computation, such as `JSON.parse`, was written for the errors of just that.
  if (!ownNodes(block).some(isStep) && !ownNodes(handler).some((node) => guard.rethrows(node))) {
    return true;
  }
  return guard.passesBugs() && actions.every((node) => guard.skipsAfterBug(node));
}

const isStep = ({ type }: Node): boolean => type === "YieldExpression";

const isJump = ({ type }: Node): boolean => /^(?:Return|Throw|Break|Continue)Statement$/.test(type);

function beginsWithExpect(tasks: Tasks, handler: CatchClause): boolean {
  const { syntax } = tasks;
  const call = firstEvaluated(handler.body.body[0]);
  if (call?.type !== "CallExpression") return false;
  const { callee, arguments: [given, ...classes] } = call;
  const error = syntax.variableOf(handler.param ?? undefined);
  const isExpect = tasks.methodOf(callee) === "expect" ||
    (isMember(callee) && nameOf(callee) === "expect" && isUntraced(tasks, callee.object) &&
      !namesAround(tasks, handler).some((each) => tasks.isFlow(each)));
  return isExpect && error !== undefined && syntax.variableOf(uncast(given)) === error &&
    !classes.some((each) => /^(?:Error|Object)$/.test(nameOf(each) ?? ""));
}

/** The call or other expression that a statement evaluates before all else. */
function firstEvaluated(given: Node | null | undefined): Node | undefined {
  const node = uncast(given);
  if (isMember(node)) return firstEvaluated(node.object);
  switch (node?.type) {
    case "ExpressionStatement":
      return firstEvaluated(node.expression);
    case "VariableDeclaration":
      return firstEvaluated(node.declarations[0]?.init);
    case "AssignmentExpression":
      return node.operator === "=" && !isMember(node.left) ? firstEvaluated(node.right) : node;
    case "IfStatement":
      return firstEvaluated(node.test);
    case "ThrowStatement":
    case "ReturnStatement":
    case "UnaryExpression":
      return firstEvaluated(node.argument);
    case "BinaryExpression":
    case "LogicalExpression":
      return firstEvaluated(node.left);
    default:
      return node;
  }
}

/** The name of the flow in the code around a node, such as `flow` or `this.flow`. */
function flowNameAt(tasks: Tasks, node: Node): string | undefined {
  const { syntax } = tasks;
  const isWaitedOn = (each: Node): boolean => {
    const [, member, call, above] = syntax.pathOf(each);
    return isMember(member) && taskMethods.includes(nameOf(member) ?? "") && isCall(call) &&
      above?.type === "YieldExpression";
  };
  const names = namesAround(tasks, node);
  const flow = names.find((each) => tasks.isFlow(each)) ??
    names.find((each) => (nameOf(each) === "flow" || isWaitedOn(each)) && isUntraced(tasks, each));
  return flow && dottedName(flow);
}

/** The variables that the functions around a node use, and the members of those. */
function namesAround({ syntax }: Tasks, node: Node): Node[] {
  const path = syntax.pathOf(node);
  const isInScope = (name: Node): boolean => {
    if (isMember(name)) return nameOf(name) !== undefined && isInScope(name.object);
    const variable = syntax.variableOf(name);
    return name.type === "ThisExpression" || (!!variable && path.includes(variable.scope));
  };
  return path.filter(isFunction).flatMap((owner) => syntax.nodesIn(owner))
    .filter((each) => syntax.roleOf(each) !== "property" && isInScope(each));
}

/** Whether a value comes from callers that cannot be traced, so that it may be a flow. */
function isUntraced(tasks: Tasks, node: Node, seen = new Set<Node>()): boolean {
  const { syntax, origins } = tasks;
  // A recursive function may pass itself a member of its parameter.
  if (seen.has(node)) return true;
  seen.add(node);
  return origins.of(node).every((origin) => {
    const object = origins.accessOf(origin)?.object;
    if (object === undefined) return syntax.roleOf(origin) === "params";
    return object.type === "ThisExpression" || isUntraced(tasks, object, seen);
  });
}

function unusedName(root: Node | null | undefined, name: string): string {
  const isUsed = root &&
    nodesBelow(root).some((node) => node.type === "Identifier" && node.name === name);
  return isUsed ? unusedName(root, `${name}_`) : name;
}
