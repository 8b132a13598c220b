// The mistakes with tasks that the source of workflows shows. A run cannot notice a generator that never begins.

import { compareProblems, type Problem } from "../../core/config/problem.ts";
import { printable } from "../../core/text/escape.ts";
import { findRepeat } from "./begun_twice.ts";
import { adviceIfNeverBegun } from "./never_begun.ts";
import { isCall, isMember, nameOf, type Node } from "../../box/plugins/compile/syntax.ts";
import { type Modules, Syntax } from "./syntax.ts";
import { Tasks } from "./tasks.ts";

/** Reads these files and what they import, and runs none of it. */
export function taskProblems(files: readonly string[], modules: Modules): Problem[] {
  const syntax = new Syntax(files, modules);
  const tasks = new Tasks(syntax);
  const problems = Array.from(syntax.unread, ([file, error]): Problem => ({
    file,
    line: 0,
    column: 0,
    severity: "warning",
    path: "the file",
    found: "was not checked for a missing yield*",
    wanted: "",
    hint: printable(String(error)),
  }));
  for (const node of syntax.nodes) {
    const advice = adviceIfNeverBegun(tasks, node);
    if (advice !== undefined) {
      problems.push(
        node.type === "YieldExpression"
          ? problemAt(node, "returns a task that never begins", "write return yield* in it")
          : problemAt(node, "makes a task that never begins", advice),
      );
    }
    const variable = syntax.variableOf(node);
    const repeat = variable?.declaration === node ? findRepeat(tasks, variable) : undefined;
    if (repeat === undefined) continue;
    const { first, second } = repeat;
    const when = first === second
      ? "in each round of a loop"
      : `after line ${first.loc?.start.line}`;
    problems.push(problemAt(
      second,
      `is begun again ${when}, but a task runs once`,
      "make a new one for each yield*: keep a function such as () => pay(flow), and call it each time",
    ));
  }
  return problems.sort(compareProblems);
}

function problemAt(node: Node, found: string, hint: string): Problem {
  return {
    file: node.loc?.filename ?? "",
    line: node.loc?.start.line ?? 0,
    column: (node.loc?.start.column ?? 0) + 1,
    severity: "warning",
    failsCheck: true,
    path: printable(labelOf(node)),
    found,
    wanted: "",
    hint,
  };
}

/** A short form of an expression, such as `flow.run(...)`. */
function labelOf(node: Node): string {
  if (node.type === "YieldExpression" && node.argument) return labelOf(node.argument);
  if (node.type === "ThisExpression") return "this";
  if (isCall(node)) return `${labelOf(node.callee)}(...)`;
  const name = nameOf(node);
  if (isMember(node)) return labelOf(node.object) + (name === undefined ? "[...]" : `.${name}`);
  return name ?? "(...)";
}
