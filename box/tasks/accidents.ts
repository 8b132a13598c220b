// Decides whether workflow code may throw by accident. It knows a short list of safe constructs,
// and suspects all others.

import {
  type CallNode,
  childrenOf,
  isCall,
  isCast,
  isFunction,
  isMember,
  nameOf,
  type Node,
} from "../plugins/compile/syntax.ts";
import { arrayExtendedBy } from "./origins.ts";
import type { Tasks } from "./tasks.ts";

/**
 * The nodes that throw only if one of their parts does. Operands are assumed to be primitive
 * values.
 */
const compounds = new RegExp(
  "^(?:(?:Block|Expression|If|Return|While|DoWhile|For|Switch|Try)Statement|SwitchCase|CatchClause|" +
    "Variable(?:Declaration|Declarator)|TemplateLiteral|" +
    "(?:Array|Object|Conditional|Logical|Unary|Binary|Update|Assignment|Sequence)Expression)$",
);
const leaves =
  /Literal$|^(?:Break|Continue|Empty)Statement$|^TemplateElement$|^TS(?:Type|Interface)/;
const deliberateErrors: readonly string[] = [
  "NonRetryableError",
  "StepFailedError",
  "CancelledError",
];

export class Accidents {
  readonly #tasks: Tasks;
  readonly #recovers: boolean;
  readonly #known = new Map<Node, boolean>();

  /**
   * @param recovers Whether the workflow recovers, so that a plain `Error` is an accident too.
   */
  constructor(tasks: Tasks, recovers: boolean) {
    this.#tasks = tasks;
    this.#recovers = recovers;
  }

  /**
   * The built-in classes of the errors that make a run stuck, as far as code usually throws them.
   */
  get errorClasses(): readonly string[] {
    return ["TypeError", "RangeError", "ReferenceError", ...this.#recovers ? ["Error"] : []];
  }

  mayHappenIn(node: Node | null | undefined): boolean {
    if (!node) return false;
    if (!this.#known.has(node)) {
      // Assume a throw while this node is being checked: recursive code may overflow the stack.
      this.#known.set(node, true);
      this.#known.set(node, !this.#isSafe(node));
    }
    return this.#known.get(node) === true;
  }

  /**
   * Whether an expression creates an error that fails the run on purpose, instead of making it
   * stuck.
   */
  isDeliberate(error: Node): boolean {
    return error.type === "NewExpression" && this.#isDeliberateClass(error.callee, new Set());
  }

  #isDeliberateClass(name: Node, seen: Set<Node>): boolean {
    if (seen.has(name)) return false;
    seen.add(name);
    return this.#tasks.origins.of(name).every((origin) => {
      if (origin.type === "ClassDeclaration" || origin.type === "ClassExpression") {
        return !!origin.superClass && this.#isDeliberateClass(origin.superClass, seen);
      }
      const known = nameOf(origin.type === "ImportSpecifier" ? origin.imported : origin) ?? "";
      return deliberateErrors.includes(known) || (known === "Error" && !this.#recovers);
    });
  }

  #isSafe(node: Node): boolean {
    const { syntax, origins } = this.#tasks;
    if (isFunction(node)) return true;
    if (isCast(node)) return this.#areSafe([node.expression]);
    if (isCall(node)) return this.#isSafeCall(node);
    if (isMember(node)) {
      const hasObject = (node.type === "OptionalMemberExpression" && node.optional) ||
        this.#tasks.methodOf(node) !== "";
      return hasObject && !node.computed && this.#areSafe([node.object]);
    }
    switch (node.type) {
      case "Identifier":
        return syntax.variableOf(node) !== undefined || /^(?:undefined|Infinity)$/.test(node.name);
      case "ObjectProperty":
        return this.#areSafe(node.computed ? [node.key, node.value] : [node.value]);
      case "YieldExpression":
        return !!node.argument && this.#areSafe([node.argument]) &&
          origins.of(node.argument).every((task) =>
            this.#tasks.madeBy(task) !== undefined && this.#areSafe([task])
          );
      case "ThrowStatement":
        // A `catch` that rethrows its error adds no accidental throw to those of its `try` block.
        return this.isDeliberate(node.argument)
          ? this.#areSafe([node.argument])
          : origins.of(node.argument).every(({ type }) => type === "CatchClause");
      case "ForOfStatement":
        return this.#isArray(node.right) && this.#areSafe([node.left, node.right, node.body]);
    }
    if (node.type === "BinaryExpression" && node.operator === "in") return false;
    return compounds.test(node.type)
      ? this.#areSafe(Array.from(childrenOf(node), ([, child]) => child))
      : leaves.test(node.type);
  }

  #isSafeCall(call: CallNode): boolean {
    const { origins } = this.#tasks;
    if (!this.#areSafe(call.arguments)) return false;
    if (call.type === "NewExpression") return this.isDeliberate(call);
    const array = arrayExtendedBy(call);
    if (array !== undefined) return this.#isArray(array) && this.#areSafe([array]);
    // A wrong call of a flow's method does not throw: it makes the run stuck at once.
    if (this.#tasks.methodOf(call.callee) !== "") {
      return call.arguments.flatMap((each) => [each, ...origins.elementsOf(each)])
        .flatMap((each) => origins.of(each))
        .every((each) => this.#tasks.madeBy(each) === undefined || this.#areSafe([each]));
    }
    return origins.of(call.callee).every((callee) =>
      isFunction(callee) && this.#areSafe([...callee.params, callee.body])
    );
  }

  #isArray(node: Node): boolean {
    return this.#tasks.origins.of(node).every(({ type }) => type === "ArrayExpression");
  }

  #areSafe(nodes: readonly Node[]): boolean {
    return !nodes.some((node) => this.mayHappenIn(node));
  }
}
