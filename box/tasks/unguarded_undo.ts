// Finds the `catch` and `finally` blocks of workflows that take a step with an effect after a bug.
// The bug then makes the run stuck, and the fixed code would go on from work that the step has
// undone.

import type * as ast from "@babel/types";
import { type Node, nodesBelow } from "../plugins/compile/syntax.ts";
import { Accidents } from "./accidents.ts";
import { BugPaths, deadEnd, type Exits, type Rest } from "./bug_paths.ts";
import { type AbstractValue, type Bindings, BugValues } from "./bug_values.ts";
import type { Variable } from "./syntax.ts";
import type { Tasks } from "./tasks.ts";

export interface UnguardedUndo {
  readonly keyword: "catch" | "finally";
  readonly block: Node;
  /** The first step that a bug reaches, which may be in a called function. */
  readonly step: Node;
}

const deadEnds: Exits = {
  next: deadEnd,
  break: deadEnd,
  continue: deadEnd,
  return: () => deadEnd,
  throw: () => deadEnd,
};

/** Finds the first `catch` or `finally` block that would take a step after a bug in `try`. */
export function findUnguardedUndo(
  tasks: Tasks,
  statement: ast.TryStatement,
): UnguardedUndo | undefined {
  const owner = tasks.syntax.functionOf(statement);
  if (!tasks.generators.has(owner)) return undefined;
  const { runs, recoveringRuns } = tasks;
  // A helper counts as recovering if any workflow does, since any of them may call it.
  const recovers = runs.has(owner) ? recoveringRuns.has(owner) : recoveringRuns.size > 0;
  const accidents = new Accidents(tasks, recovers);
  if (!accidents.mayHappenIn(statement.block)) return undefined;
  const { handler, finalizer } = statement;
  const firstStep = (pathOf: (paths: BugPaths) => Rest): Node | undefined =>
    accidents.errorClasses.values().map((errorClass) => {
      const values = new BugValues(tasks, errorClass);
      const bindings = bindingsAtBug(statement, { tasks, values, accidents });
      return pathOf(new BugPaths(tasks, values))(bindings);
    }).find((step) => step !== undefined);
  const isChecked = handler && !handlesOwnErrors(tasks, statement, accidents);
  const caught = isChecked && firstStep((paths) => paths.through(handler.body, deadEnds));
  if (handler && caught) return { keyword: "catch", block: handler, step: caught };
  const step = finalizer && firstStep((paths) => pathThroughFinally(statement, paths, accidents));
  return finalizer && step ? { keyword: "finally", block: finalizer, step } : undefined;
}

/**
 * Whether a `catch` handles the errors of a computation, such as `JSON.parse`, for good. Its `try`
 * block takes no step, so it was written for just those errors, and it passes none of them on.
 */
function handlesOwnErrors(
  { syntax }: Tasks,
  statement: ast.TryStatement,
  accidents: Accidents,
): boolean {
  const { block, handler } = statement;
  const ownNodes = (root: Node): Node[] =>
    nodesBelow(root).filter((node) => syntax.functionOf(node) === syntax.functionOf(statement));
  return !!handler && !ownNodes(block).some(({ type }) => type === "YieldExpression") &&
    ownNodes(handler).every((node) =>
      node.type !== "ThrowStatement" || accidents.isDeliberate(node.argument)
    );
}

/**
 * The path of a bug into the `finally` block. If the `catch` swallows the bug or fails the run on
 * purpose, no run gets stuck, so the `finally` does no harm.
 */
function pathThroughFinally(
  { handler, finalizer }: ast.TryStatement,
  paths: BugPaths,
  accidents: Accidents,
): Rest {
  const cleanup = paths.through(finalizer, deadEnds);
  if (!handler) return cleanup;
  return paths.through(handler.body, {
    ...deadEnds,
    throw: (error) => accidents.isDeliberate(error) ? deadEnd : cleanup,
  });
}

interface Analyses {
  readonly tasks: Tasks;
  readonly values: BugValues;
  readonly accidents: Accidents;
}

/**
 * The bindings when a bug is thrown: the error, and the flags that still have their initial values.
 * These are those that are set only in the `catch`, or after the last statement of the `try` block
 * that may throw by accident.
 */
function bindingsAtBug(
  { block, handler }: ast.TryStatement,
  { tasks: { syntax }, values, accidents }: Analyses,
): Bindings {
  const tail = block.body.slice(
    block.body.findLastIndex((each) => accidents.mayHappenIn(each)) + 1,
  );
  const targets = (handler ? [...tail, handler] : tail).flatMap((each) => nodesBelow(each))
    .flatMap((node): Node[] => node.type === "AssignmentExpression" ? [node.left] : []);
  const flags = new Map<Variable | string, AbstractValue>();
  for (const target of targets) {
    const key = values.keyOf(target);
    const isVariable = typeof key !== "string";
    if (key === "" || (isVariable && !key.writes.every((each) => targets.includes(each)))) continue;
    const declarator = isVariable ? syntax.parentOf(key.declaration) : undefined;
    const first = declarator?.type === "VariableDeclarator"
      ? values.of(declarator.init, new Map())
      : "unrelated";
    if (first !== "unrelated") flags.set(key, first);
    else if (handler && syntax.pathOf(target).includes(handler)) flags.set(key, "derived");
  }
  return handler?.param ? values.assign(handler.param, "bug", flags) : flags;
}
