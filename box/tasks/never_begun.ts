// Finds tasks that can never begin. It follows each new task to its uses, and assumes that any
// unknown use starts the task.

import { arrayExtendedBy } from "./origins.ts";
import {
  type CallNode,
  isCall,
  isCast,
  isMember,
  nameOf,
  type Node,
} from "../plugins/compile/syntax.ts";
import { combinators, type TaskKind, type Tasks } from "./tasks.ts";

/** A task, or an array or object that holds tasks. */
type Held = TaskKind | "array" | "object";

const advice = {
  dropped: "Write yield* before it",
  awaited: "Write yield* in place of await, in a generator function",
  yielded: "Write yield* in place of yield",
  result: "The task is used in place of its result, so write (yield* ...) around the call",
  unused: "Its variable is never used, so write yield* before the call",
  returned: "Write return yield*",
  array: "Pass the tasks to yield* flow.all(...)",
  callback: "Use a for loop with yield*, or yield* flow.all(items.map(...))",
} as const;

/** The methods of arrays that drop or only test what their callback returns. */
const droppingMethods = /^(?:forEach|filter|some|every|find(?:Last)?(?:Index)?)$/;

/** Returns advice if `node` makes a task that can never begin. */
export function adviceIfNeverBegun(tasks: Tasks, node: Node): string | undefined {
  const kind = tasks.madeBy(node);
  if (kind !== undefined) return new Uses(tasks).misuseOf(node, kind);
  if (!isCall(node) || !isMember(node.callee)) return undefined;
  const method = nameOf(node.callee) ?? "";
  const callback = node.arguments[method === "from" ? 1 : 0];
  const made = callback && tasks.madeByCalling(callback);
  // The user's own `forEach` or `map` may begin the tasks.
  if (made === undefined || tasks.origins.sourcesOf(node.callee).length > 0) return undefined;
  const parent = tasks.syntax.parentOf(node);
  if (droppingMethods.test(method) && parent?.type !== "YieldExpression") {
    return method === "forEach" || made === "task" ? advice.callback : undefined;
  }
  if (!["map", "flatMap", "from"].includes(method)) return undefined;
  return new Uses(tasks).misuseOf(node, "array") && advice.array;
}

/** The uses of one task. Each method returns advice, or undefined if the task may begin. */
class Uses {
  readonly #tasks: Tasks;
  readonly #followed = new Set<Node>();

  constructor(tasks: Tasks) {
    this.#tasks = tasks;
  }

  misuseOf(node: Node, held: Held): string | undefined {
    const { syntax, generators, runs } = this.#tasks;
    const parent = syntax.parentOf(node);
    const role = syntax.roleOf(node);
    const isTask = held === "task" || held === "restart";
    const asResult = isTask ? advice.result : undefined;
    if (parent === undefined) return undefined;
    if (role === "test" || role === "discriminant") return asResult;
    if (isCall(parent)) return role === "callee" ? undefined : this.#asArgument(parent, held);
    if (isMember(parent)) {
      const name = nameOf(parent) ?? "";
      if (held === "array") {
        return /^(?:push|unshift|length)$/.test(name) ? advice.array : undefined;
      }
      const isIterated = /^(?:next|return|throw)$/.test(name) || isMember(parent.property);
      return isIterated ? undefined : asResult;
    }
    switch (parent.type) {
      case "ExpressionStatement":
      case "ForStatement":
        return advice.dropped;
      case "UnaryExpression":
        return parent.operator === "void" ? advice.dropped : asResult;
      case "AwaitExpression":
        return isTask ? advice.awaited : this.misuseOf(parent, held);
      case "YieldExpression":
        // A generator of plain data may yield tasks for its caller to collect.
        if (!generators.has(syntax.functionOf(parent))) return undefined;
        return held === "array" ? advice.array : parent.delegate ? undefined : advice.yielded;
      case "BinaryExpression":
      case "TemplateLiteral":
      case "ForOfStatement":
        return asResult;
      case "SpreadElement":
        return held === "array" ? this.misuseOf(parent, "optional") : asResult;
      case "SequenceExpression":
        return parent.expressions.at(-1) === node ? this.misuseOf(parent, held) : advice.dropped;
      case "LogicalExpression":
        return role === "left" && parent.operator === "&&" ? asResult : this.misuseOf(parent, held);
      case "ConditionalExpression":
        return this.misuseOf(parent, held);
      case "ArrayExpression":
        return this.misuseOf(parent, "array") && advice.array;
      case "ObjectProperty":
        return this.misuseOf(parent, held);
      case "ObjectExpression":
        return this.misuseOf(parent, "object") && advice.result;
      case "ReturnStatement": {
        const owner = syntax.functionOf(parent);
        const isOutput = runs.has(owner) && owner?.generator && held !== "restart";
        return isOutput ? advice.returned : undefined;
      }
      case "VariableDeclarator":
        return parent.id.type === "Identifier" ? this.#inVariable(parent.id, held) : asResult;
      case "AssignmentExpression":
        if (/^[-+*/]=$/.test(parent.operator)) return asResult;
        return this.misuseOf(parent, held) && this.#inVariable(parent.left, held);
      default:
        return isCast(parent) ? this.misuseOf(parent, held) : undefined;
    }
  }

  #inVariable(name: Node, held: Held): string | undefined {
    const variable = this.#tasks.syntax.variableOf(name);
    if (variable === undefined || this.#followed.has(variable.declaration)) return undefined;
    // Another module may read a top-level variable.
    if (this.#tasks.syntax.functionOf(variable.declaration) === undefined) return undefined;
    this.#followed.add(variable.declaration);
    const misuses = variable.reads.map((read) => this.misuseOf(read, held));
    return misuses.includes(undefined) ? undefined : misuses[0] ?? advice.unused;
  }

  #asArgument(call: CallNode, held: Held): string | undefined {
    const { syntax } = this.#tasks;
    const method = this.#tasks.methodOf(call.callee);
    if (method !== "") return combinators.includes(method) ? undefined : advice.result;
    const array = arrayExtendedBy(call);
    if (array !== undefined) {
      const variable = syntax.variableOf(array);
      const declarator = syntax.parentOf(variable?.declaration);
      const isOwn = declarator?.type === "VariableDeclarator" &&
        declarator.init?.type === "ArrayExpression" && variable?.writes.length === 0;
      return isOwn ? this.#inVariable(array, "array") && advice.array : undefined;
    }
    const global = isMember(call.callee) ? call.callee.object : call.callee;
    if (global.type !== "Identifier" || syntax.variableOf(global) !== undefined) return undefined;
    if (global.name === "Promise" && held === "array") return advice.array;
    const takesData = /^(?:String|Number|Boolean|JSON|Math|console)$/.test(global.name);
    return takesData ? advice.result : undefined;
  }
}
