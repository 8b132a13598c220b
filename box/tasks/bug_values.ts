// Evaluates the conditions in a `catch` or `finally` block, supposing that the error is a bug of
// one class.

import type * as ast from "@babel/types";
import {
  type CallNode,
  dottedName,
  type FunctionNode,
  isCall,
  isCast,
  isFunction,
  isMember,
  nameOf,
  type Node,
  nodesBelow,
} from "../plugins/compile/syntax.ts";
import type { Variable } from "./syntax.ts";
import type { Tasks } from "./tasks.ts";

/**
 * The abstract value of an expression. `bug` is the error itself. `derived` depends on the error in
 * a way that cannot be followed, so a test of it is trusted as a guard. `unrelated` does not depend
 * on the error, and may be anything.
 */
export type AbstractValue = "bug" | "derived" | "unrelated" | { readonly constant: unknown };

/** The values of variables, and of members by their dotted names. A missing one is `unrelated`. */
export type Bindings = ReadonlyMap<Variable | string, AbstractValue>;

/** The fields that Ovid's errors have, and a bug lacks. */
const stepFields: readonly string[] = ["code", "step", "errorName", "field", "cause"];

export function truthOf(value: AbstractValue): boolean | "derived" | "unrelated" {
  if (typeof value === "object") return Boolean(value.constant);
  return value === "bug" ? true : value;
}

/** The value of `left === right`. */
export function equalityOf(left: AbstractValue, right: AbstractValue): AbstractValue {
  if (typeof left === "object" && typeof right === "object") {
    return { constant: (left.constant ?? null) === (right.constant ?? null) };
  }
  if (left === "bug" || right === "bug") return { constant: left === right };
  const isUnrelated = [left, right].includes("unrelated") && ![left, right].includes("derived");
  return isUnrelated ? "unrelated" : "derived";
}

function negationOf(value: AbstractValue): AbstractValue {
  const truth = truthOf(value);
  return typeof truth === "boolean" ? { constant: !truth } : truth;
}

export class BugValues {
  readonly #tasks: Tasks;
  readonly #errorClass: string;
  /** The predicates that are being evaluated, to stop recursion. */
  readonly #entered = new Set<Node>();

  constructor(tasks: Tasks, errorClass: string) {
    this.#tasks = tasks;
    this.#errorClass = errorClass;
  }

  of(node: Node | null | undefined, bindings: Bindings): AbstractValue {
    if (!node) return { constant: undefined };
    const bound = bindings.get(this.keyOf(node));
    if (bound !== undefined) return bound;
    if (isCast(node)) return this.of(node.expression, bindings);
    if (isMember(node)) return this.#memberOf(this.of(node.object, bindings), nameOf(node));
    if (isCall(node)) return this.#resultOf(node, bindings);
    switch (node.type) {
      case "BooleanLiteral":
      case "StringLiteral":
        return { constant: node.value };
      case "NullLiteral":
        return { constant: null };
      case "Identifier":
        return node.name === "undefined" ? { constant: undefined } : "unrelated";
      case "BinaryExpression":
        return this.#comparisonOf(node, bindings);
      case "LogicalExpression":
        return this.#logicalOf(node, bindings);
      case "UnaryExpression": {
        const operand = this.of(node.argument, bindings);
        if (node.operator === "!") return negationOf(operand);
        if (node.operator === "typeof" && operand === "bug") return { constant: "object" };
      }
    }
    return this.#opaque(node, bindings);
  }

  /** Whether an expression reads the error, or anything that was computed from it. */
  dependsOnError(node: Node, bindings: Bindings): boolean {
    return nodesBelow(node).some((each) =>
      (bindings.get(this.keyOf(each)) ?? "unrelated") !== "unrelated"
    );
  }

  /** The bindings after a value is assigned to a name, a member or a pattern. */
  assign(target: Node, value: AbstractValue, bindings: Bindings): Bindings {
    if (target.type === "AssignmentPattern") return this.assign(target.left, value, bindings);
    if (target.type !== "ObjectPattern") {
      const key = this.keyOf(target);
      return key === "" ? bindings : new Map(bindings).set(key, value);
    }
    return target.properties.reduce(
      (known: Bindings, each) =>
        each.type === "ObjectProperty"
          ? this.assign(each.value, this.#memberOf(value, nameOf(each)), known)
          : known,
      bindings,
    );
  }

  /**
   * The bindings after a declaration. Of constants only booleans are kept, since others say nothing
   * about the error.
   */
  declare(target: Node, source: Node | null | undefined, bindings: Bindings): Bindings {
    const matters = source &&
      (source.type === "BooleanLiteral" || this.dependsOnError(source, bindings));
    return this.assign(target, matters ? this.of(source, bindings) : "unrelated", bindings);
  }

  /** The bindings at the start of a called function. */
  enter(callee: FunctionNode, given: readonly Node[], bindings: Bindings): Bindings {
    return callee.params.reduce(
      (known: Bindings, parameter, index) => this.declare(parameter, given[index], known),
      bindings,
    );
  }

  /** An expression's key in the bindings; empty unless it is a variable or a member of one. */
  keyOf(node: Node): Variable | string {
    if (!isMember(node)) return this.#tasks.syntax.variableOf(node) ?? "";
    const name = dottedName(node);
    return /^\.|\.\.|\.$/.test(name) ? "" : name;
  }

  #opaque(node: Node, bindings: Bindings): AbstractValue {
    return this.dependsOnError(node, bindings) ? "derived" : "unrelated";
  }

  #memberOf(object: AbstractValue, name: string | undefined): AbstractValue {
    if (object === "bug" && name === "name") return { constant: this.#errorClass };
    if (object === "bug" && stepFields.includes(name ?? "")) return { constant: undefined };
    return object === "unrelated" ? object : "derived";
  }

  #comparisonOf(node: ast.BinaryExpression, bindings: Bindings): AbstractValue {
    const left = this.of(node.left, bindings);
    const right = this.of(node.right, bindings);
    if (node.operator === "instanceof" && left === "bug") {
      return { constant: [this.#errorClass, "Error", "Object"].includes(dottedName(node.right)) };
    }
    if (!this.dependsOnError(node, bindings)) return "unrelated";
    if (!/^[=!]==?$/.test(node.operator)) return "derived";
    // The unknown side may be a named constant, as in `error.code === declined`.
    const isOpen = left === "unrelated" || right === "unrelated";
    const equality = isOpen ? "derived" : equalityOf(left, right);
    return node.operator.startsWith("!") ? negationOf(equality) : equality;
  }

  #logicalOf({ left, operator, right }: ast.LogicalExpression, bindings: Bindings): AbstractValue {
    const first = this.of(left, bindings);
    const second = this.of(right, bindings);
    if (operator === "??") {
      return typeof first === "object" && (first.constant ?? null) === null ? second : first;
    }
    const decisive = operator === "||";
    if (typeof truthOf(first) === "boolean") return truthOf(first) === decisive ? first : second;
    if (truthOf(second) === decisive) return { constant: decisive };
    return second === "derived" ? second : first;
  }

  /** Evaluates a call of a user's predicate, if its body is a single expression. */
  #resultOf(call: CallNode, bindings: Bindings): AbstractValue {
    const { origins, syntax } = this.#tasks;
    if (!this.dependsOnError(call, bindings)) return "unrelated";
    const [callee, ...others] = origins.of(call.callee);
    if (!isFunction(callee) || callee.generator || others.length > 0) return "derived";
    const isShort = callee.body.type !== "BlockStatement" ||
      callee.body.body[0]?.type === "ReturnStatement";
    if (!isShort || this.#entered.has(callee)) return "derived";
    this.#entered.add(callee);
    const value = this.of(
      syntax.resultsOf(callee)[0],
      this.enter(callee, call.arguments, bindings),
    );
    this.#entered.delete(callee);
    return value === "unrelated" ? "derived" : value;
  }
}
