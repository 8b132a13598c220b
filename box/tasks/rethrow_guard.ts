// Recognises a `catch` that needs no `flow.expect`, since it begins by rethrowing what it
// does not expect. It must name the classes that it expects, in one of two forms:
//
//   if (!(error instanceof StepFailedError)) throw error;
//   isBug = !isExpected(error); throw error;   with `if (!isBug)` around the steps of `finally`

import type { CatchClause } from "@babel/types";
import { isFunction, isMember, nameOf, type Node } from "../plugins/compile/syntax.ts";
import { uncast, type Variable } from "./syntax.ts";
import type { Tasks } from "./tasks.ts";

const expectedNames: readonly string[] = ["StepFailedError", "CancelledError", "NonRetryableError"];

export class RethrowGuard {
  readonly #tasks: Tasks;
  readonly #error: Variable | undefined;
  readonly #handler: CatchClause;
  /** In the second form, the variable that is true after a bug. */
  readonly #flag: Variable | undefined;

  constructor(tasks: Tasks, handler: CatchClause) {
    this.#tasks = tasks;
    this.#error = tasks.syntax.variableOf(handler.param ?? undefined);
    this.#handler = handler;
    const [first, second] = handler.body.body;
    const set = first?.type === "ExpressionStatement" ? first.expression : undefined;
    const setsFlag = set?.type === "AssignmentExpression" && set.operator === "=" &&
      this.#afterBug(set.right) === true && this.rethrows(second);
    this.#flag = setsFlag ? tasks.syntax.variableOf(set.left) : undefined;
  }

  /** Whether a statement does nothing but throw the caught error. */
  rethrows(statement: Node | undefined): boolean {
    if (statement?.type === "BlockStatement") return this.rethrows(statement.body[0]);
    return statement?.type === "ThrowStatement" && this.#is(statement.argument, this.#error);
  }

  /** Whether the `catch` block begins by rethrowing every bug. */
  passesBugs(): boolean {
    const [first] = this.#handler.body.body;
    return this.#flag !== undefined || this.rethrows(first) ||
      (first?.type === "IfStatement" && this.#afterBug(first.test) === true &&
        this.rethrows(first.consequent));
  }

  /** Whether the flag keeps a node of `finally` from running after a bug. */
  skipsAfterBug(node: Node): boolean {
    const { syntax } = this.#tasks;
    return syntax.pathOf(node).some((each) => {
      const parent = syntax.parentOf(each);
      return parent?.type === "IfStatement" && parent.consequent === each &&
        !syntax.pathOf(this.#handler).includes(parent) && this.#afterBug(parent.test) === false;
    });
  }

  /** The value of a test if `error` holds a bug; undefined unless every bug gives the same. */
  #afterBug(test: Node, error = this.#error, callers: readonly Node[] = []): boolean | undefined {
    const { syntax, origins } = this.#tasks;
    const node = uncast(test);
    switch (node?.type) {
      case "Identifier":
        return this.#is(node, this.#flag) || undefined;
      case "UnaryExpression": {
        const value = this.#afterBug(node.argument, error, callers);
        return node.operator === "!" && value !== undefined ? !value : undefined;
      }
      case "LogicalExpression": {
        if (node.operator === "??") return undefined;
        const values = [node.left, node.right].map((each) => this.#afterBug(each, error, callers));
        const decisive = node.operator === "||";
        if (values.includes(decisive)) return decisive;
        return values.includes(undefined) ? undefined : !decisive;
      }
      case "BinaryExpression": {
        const { operator, right } = node;
        const left = uncast(node.left);
        if (operator === "instanceof") {
          return this.#is(left, error) && this.#isDeclared(right) ? false : undefined;
        }
        const comparesName = /^[!=]==?$/.test(operator) && isMember(left) &&
          this.#is(left.object, error) && nameOf(left) === "name" &&
          right.type === "StringLiteral" && expectedNames.includes(right.value);
        return comparesName ? operator.startsWith("!") : undefined;
      }
      case "CallExpression": {
        const [callee, ...others] = origins.of(node.callee);
        if (!isFunction(callee) || callee.async || callee.generator) return undefined;
        const [first = callee.body] = callee.body.type === "BlockStatement" ? callee.body.body : [];
        const result = first.type === "ReturnStatement" ? first.argument : first;
        const param = syntax.variableOf(callee.params[0]);
        const isKnown = others.length === 0 && !callers.includes(callee);
        return isKnown && result && param && this.#is(node.arguments[0], error)
          ? this.#afterBug(result, param, [...callers, callee])
          : undefined;
      }
    }
  }

  /** Whether a class is declared or imported. The built-in ones, such as `Error`, include bugs. */
  #isDeclared(name: Node): boolean {
    const { syntax, origins } = this.#tasks;
    const rootOf = (node: Node): Node => isMember(node) ? rootOf(node.object) : node;
    return origins.of(name).map(rootOf)
      .every((root) => root.type !== "Identifier" || syntax.variableOf(root) !== undefined);
  }

  #is(node: Node | undefined, variable: Variable | undefined): boolean {
    return variable !== undefined && this.#tasks.syntax.variableOf(uncast(node)) === variable;
  }
}
