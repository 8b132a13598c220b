// Checks the source of a grid's workflows, for `ovid check`, `ovid sim` and `--watch`. Only a grid
// with a workflow loads the parser.

import { relative } from "@std/path";
import type { Loaded } from "../../box/start/loader.ts";
import { describeProblem, type Problem } from "../../core/config/problem.ts";
import { messageOf } from "../../core/error.ts";
import { printable } from "../../core/text/escape.ts";
import { isWorkflow } from "../../core/contract/is_workflow.ts";
import { readSources } from "../../box/plugins/sources.ts";
import type { Version } from "../../box/plugins/version.ts";
import { isScript } from "../../box/plugins/own_files.ts";

/**
 * Finds the tasks that never begin, are begun twice or run after a bug, in the workflows and the
 * user's files that they import.
 */
export async function checkTasks(loaded: Pick<Loaded, "types">): Promise<Problem[]> {
  const files = workflowFiles(loaded);
  if (files.length === 0) return [];
  const { taskProblems } = await import("./task_problems.ts");
  const imported = await Promise.all(files.map(readSources));
  const own = new Map(imported.flatMap((each) => [...each.files]));
  const resolve = (specifier: string, importer: string): string | undefined => {
    const file = own.get(importer)?.imports.get(specifier) ?? "";
    // The workflow has loaded, so an import that is missing names only types.
    return own.has(file) && isScript(file) ? file : undefined;
  };
  return taskProblems(files, { read: (file) => Deno.readTextFileSync(file), resolve })
    .map((problem) => ({ ...problem, file: printable(relative(Deno.cwd(), problem.file)) }));
}

/** The current code of plugins, keyed by file. A plugin that was never edited may be missing. */
type Sources = ReadonlyMap<string, Pick<Version, "content">>;

/**
 * Runs the check for `--watch`. Without it, a box would run a workflow that lacks a `yield*` on to
 * its next step, which may have effects.
 */
export class TaskWarnings {
  /** The workflows of the last check, with their code. */
  #checked = "";

  constructor(readonly warn: (line: string) => void) {}

  /** Checks the workflows, unless all are as they were at the last check. */
  async check(loaded: Pick<Loaded, "types">, sources: Sources): Promise<void> {
    const workflows = JSON.stringify(
      workflowFiles(loaded).map((file) => [file, sources.get(file)?.content]),
    );
    if (workflows === this.#checked) return;
    this.#checked = workflows;
    try {
      for (const problem of await checkTasks(loaded)) this.warn(describeProblem(problem));
    } catch (error) {
      this.warn(`cannot check the workflows for a missing yield*: ${messageOf(error)}`);
    }
  }
}

function workflowFiles({ types }: Pick<Loaded, "types">): string[] {
  return [...types.values()].flatMap(({ file, definition }) =>
    file !== undefined && isWorkflow(definition) ? [file] : []
  );
}
