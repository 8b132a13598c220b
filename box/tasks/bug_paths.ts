// Follows a bug through a `catch` or `finally` block and the functions that it calls, to the first
// step with an effect. Each method gets the rest of the path as a continuation, so that both arms
// of a condition can be followed to their ends.

import type * as ast from "@babel/types";
import {
  type CallNode,
  childrenOf,
  dottedName,
  type FunctionNode,
  isCall,
  isCast,
  isFunction,
  isMember,
  nameOf,
  type Node,
} from "../plugins/compile/syntax.ts";
import {
  type AbstractValue,
  type Bindings,
  type BugValues,
  equalityOf,
  truthOf,
} from "./bug_values.ts";
import { combinators, type Tasks } from "./tasks.ts";

/**
 * A continuation: the rest of a control path. It returns the first step with an effect on that
 * path.
 */
export type Rest = (bindings: Bindings) => Node | undefined;

/** The continuation for each way in which a statement can end. */
export interface Exits {
  readonly next: Rest;
  readonly break: Rest;
  readonly continue: Rest;
  readonly return: (result: Node | null | undefined) => Rest;
  readonly throw: (error: Node) => Rest;
}

export const deadEnd: Rest = () => undefined;

/**
 * The search gives up after visiting this many nodes. The number of paths doubles with each
 * condition, and the stack grows with each node.
 */
const visitsMax = 1_000;
const effectMethods: readonly string[] = ["run", "ask", "child"];
/**
 * Functions from packages with these names are assumed to throw any error that they do not expect.
 */
const assertions = /(?:^|\.)(?:assert|invariant|ensure|rethrow|throw)/;

export class BugPaths {
  readonly #tasks: Tasks;
  readonly #values: BugValues;
  #visits = 0;

  constructor(tasks: Tasks, values: BugValues) {
    this.#tasks = tasks;
    this.#values = values;
  }

  /** The path that runs a statement or an expression. */
  through(node: Node | null | undefined, exits: Exits): Rest {
    if (!node || isFunction(node)) return exits.next;
    return this.#counted((known) => this.#pathOf(node, exits)(known));
  }

  #counted(path: Rest): Rest {
    return (known) => ++this.#visits > visitsMax ? undefined : path(known);
  }

  #pathOf(node: Node, exits: Exits): Rest {
    const values = this.#values;
    const before = (first: Node | null | undefined, next: Rest): Rest =>
      this.through(first, { ...exits, next });
    if (isCall(node)) {
      const next = this.#call(node, exits);
      return this.#sequence([node.callee, ...node.arguments], { ...exits, next });
    }
    switch (node.type) {
      case "IfStatement":
      case "ConditionalExpression": {
        const yes = this.through(node.consequent, exits);
        return before(node.test, this.#test(node.test, yes, this.through(node.alternate, exits)));
      }
      case "LogicalExpression": {
        const right = this.through(node.right, exits);
        const [yes, no] = node.operator === "&&" ? [right, exits.next] : [exits.next, right];
        return before(node.left, this.#test(node.left, yes, no));
      }
      case "SwitchStatement":
        return before(node.discriminant, this.#switch(node, exits));
      case "ForStatement":
      case "WhileStatement":
        return this.#loop(node.test, node.body, exits);
      case "ForOfStatement":
      case "ForInStatement":
        return this.#loop(node.right, node.body, exits);
      case "DoWhileStatement":
      case "LabeledStatement":
        return this.through(node.body, { ...exits, break: exits.next, continue: exits.next });
      case "TryStatement":
        return this.#try(node, exits);
      case "BreakStatement":
        return exits.break;
      case "ContinueStatement":
        return exits.continue;
      case "ReturnStatement":
        return before(node.argument, exits.return(node.argument));
      case "ThrowStatement":
        return before(node.argument, exits.throw(node.argument));
      case "VariableDeclarator":
        return before(node.init, (known) => exits.next(values.declare(node.id, node.init, known)));
      case "AssignmentExpression":
        return before(node.right, (known) => {
          return exits.next(values.assign(node.left, values.of(node.right, known), known));
        });
      case "YieldExpression":
        return before(node.argument, node.argument ? this.#task(node.argument, exits) : exits.next);
      default:
        return this.#sequence(Array.from(childrenOf(node), ([, child]) => child), exits);
    }
  }

  /**
   * The path through several nodes in order. It skips names and literals, which would only use up
   * visits.
   */
  #sequence(nodes: readonly Node[], exits: Exits): Rest {
    return nodes.filter(({ type }) => !/^Identifier$|Literal$/.test(type))
      .reduceRight((next: Rest, node) => this.through(node, { ...exits, next }), exits.next);
  }

  #test(test: Node, yes: Rest, no: Rest): Rest {
    if (test.type === "UnaryExpression" && test.operator === "!") {
      return this.#test(test.argument, no, yes);
    }
    if (test.type === "LogicalExpression" && test.operator !== "??") {
      const right = this.#test(test.right, yes, no);
      return test.operator === "&&"
        ? this.#test(test.left, right, no)
        : this.#test(test.left, yes, right);
    }
    return this.#counted((known) => branch(this.#values.of(test, known), yes, no)(known));
  }

  /** The path through a loop, whose body is assumed to run once or not at all. */
  #loop(head: Node | null | undefined, body: Node, exits: Exits): Rest {
    const round = this.through(body, { ...exits, break: exits.next, continue: exits.next });
    return head
      ? this.through(head, { ...exits, next: this.#test(head, round, exits.next) })
      : round;
  }

  #switch({ discriminant, cases }: ast.SwitchStatement, exits: Exits): Rest {
    const from = (index: number): Rest =>
      this.#sequence(cases.slice(index).flatMap((each) => each.consequent), {
        ...exits,
        break: exits.next,
      });
    const fallback = cases.findIndex(({ test }) => !test);
    return (known) => {
      const value = this.#values.of(discriminant, known);
      const isGuard = this.#values.dependsOnError(discriminant, known);
      return cases.reduceRight((otherwise: Rest, { test }, index) => {
        if (!test) return otherwise;
        const equality = equalityOf(value, this.#values.of(test, known));
        const fits = isGuard && equality === "unrelated" ? "derived" : equality;
        return branch(fits, from(index), otherwise);
      }, fallback < 0 ? exits.next : from(fallback))(known);
    };
  }

  #try({ block, handler, finalizer }: ast.TryStatement, exits: Exits): Rest {
    const outer = beforeEach(exits, (next) => this.through(finalizer, { ...exits, next }));
    if (!handler) return this.through(block, outer);
    const { param, body } = handler;
    const caught = (error: Node): Rest => (known) =>
      this.through(body, outer)(param ? this.#values.declare(param, error, known) : known);
    return this.through(block, { ...outer, throw: caught });
  }

  /**
   * The path through a call. A call that makes no task matters only if it is given the error, which
   * it may throw.
   */
  #call(call: CallNode, exits: Exits): Rest {
    return (known) => {
      const isChecked = this.#values.dependsOnError(call, known) &&
        this.#tasks.madeBy(call) === undefined;
      if (!isChecked) return exits.next(known);
      const [callee, ...others] = this.#tasks.origins.of(call.callee);
      if (isFunction(callee) && !callee.generator && others.length === 0) {
        return this.#enter(callee, call.arguments, exits, () => exits.next)(known);
      }
      return assertions.test(dottedName(call.callee)) ? undefined : exits.next(known);
    };
  }

  #enter(callee: FunctionNode, given: readonly Node[], exits: Exits, end: Exits["return"]): Rest {
    const { body } = callee;
    const next = body.type === "BlockStatement" ? exits.next : end(body);
    const path = this.through(body, { ...exits, next, return: end });
    return (known) => path(this.#values.enter(callee, given, known));
  }

  /** The path that runs a task, or an array of tasks. */
  #task(node: Node, exits: Exits): Rest {
    return this.#counted((known) => this.#taskPathOf(node, exits)(known));
  }

  #taskPathOf(node: Node, exits: Exits): Rest {
    const { origins } = this.#tasks;
    if (isCast(node)) return this.#task(node.expression, exits);
    if (isCall(node)) return this.#calledTask(node, exits);
    if (node.type === "SpreadElement") return this.#task(node.argument, exits);
    if (node.type === "ConditionalExpression") {
      const yes = this.#task(node.consequent, exits);
      return this.#test(node.test, yes, this.#task(node.alternate, exits));
    }
    if (node.type === "ArrayExpression") {
      return origins.elementsOf(node)
        .reduceRight((next: Rest, each) => this.#task(each, { ...exits, next }), exits.next);
    }
    const sources = origins.sourcesOf(node);
    if (sources.length === 0) return this.#unknownTask(node, exits);
    return anyOf(sources.map((each) => this.#task(each, exits)));
  }

  #calledTask(call: CallNode, exits: Exits): Rest {
    const method = this.#tasks.methodOf(call.callee);
    const [first] = call.arguments;
    if (effectMethods.includes(method)) return () => call;
    if (combinators.includes(method) && first) return this.#task(first, exits);
    if (method === "restart") return deadEnd;
    if (method !== "") return exits.next;
    const isMapped = isMember(call.callee) && nameOf(call.callee) === "map" && first !== undefined;
    const callees = this.#tasks.origins.of(isMapped ? first : call.callee);
    return anyOf(callees.map((callee) => {
      if (!isFunction(callee)) return this.#unknownTask(call, exits);
      const end: Exits["return"] = (result) =>
        result && !callee.generator ? this.#task(result, exits) : exits.next;
      return this.#enter(callee, isMapped ? [] : call.arguments, exits, end);
    }));
  }

  /**
   * A task whose code cannot be found, such as `undos.pop()()`, counts as a step, unless it is
   * given the error.
   */
  #unknownTask(node: Node, exits: Exits): Rest {
    return (known) => this.#values.dependsOnError(node, known) ? exits.next(known) : node;
  }
}

/** Wraps each exit so that it first takes another path, such as that of a `finally` block. */
function beforeEach(exits: Exits, first: (next: Rest) => Rest): Exits {
  return {
    next: first(exits.next),
    break: first(exits.break),
    continue: first(exits.continue),
    return: (result) => first(exits.return(result)),
    throw: (error) => first(exits.throw(error)),
  };
}

/**
 * Follows the arms of a condition. One that depends on the error but cannot be evaluated counts as
 * a guard, unless both arms lead to a step.
 */
function branch(test: AbstractValue, yes: Rest, no: Rest): Rest {
  const truth = truthOf(test);
  if (truth === "derived") return (known) => yes(known) && no(known);
  if (truth === "unrelated") return anyOf([yes, no]);
  return truth ? yes : no;
}

function anyOf(paths: readonly Rest[]): Rest {
  return (known) => paths.values().map((path) => path(known)).find((step) => step !== undefined);
}
