// Checks the source of a grid's workflows before they run. A run cannot notice a task that never
// begins, nor that a bug has led it into a `catch`, until a further step has had its effect. Only a
// grid with a workflow loads the parser.

import { relative } from "@std/path";
import type { Problem } from "../../core/config/problem.ts";
import { isWorkflow } from "../../core/contract/is_workflow.ts";
import { digestOf } from "../../core/data/digest.ts";
import { printable } from "../../core/text/escape.ts";
import { isScript } from "../plugins/own_files.ts";
import { readSources, type Sources } from "../plugins/sources.ts";
import type { Loaded } from "../start/loader.ts";

/**
 * Finds the tasks that never begin or are begun twice, and each `try` that lacks `flow.expect`, in
 * the workflows and the user's files that they import.
 *
 * @param passed The {@linkcode digestOfWorkflows} of code that has passed, and is not parsed again.
 */
export async function checkTasks(
  loaded: Pick<Loaded, "types">,
  passed?: number,
): Promise<Problem[]> {
  const workflows = await readWorkflows(loaded);
  return passed !== undefined && passed === digestOfSources(workflows)
    ? []
    : await checkSources(workflows);
}

/** A digest of all that {@linkcode checkTasks} reads. */
export async function digestOfWorkflows(loaded: Pick<Loaded, "types">): Promise<number> {
  return digestOfSources(await readWorkflows(loaded));
}

const digestOfSources = (all: readonly Sources[]): number =>
  digestOf(all.map(({ content }) => content));

function readWorkflows({ types }: Pick<Loaded, "types">): Promise<Sources[]> {
  const workflows = [...types.values()].flatMap(({ file, definition, plugin }) =>
    file !== undefined && isWorkflow(definition) ? [plugin?.sources ?? readSources(file)] : []
  );
  return Promise.all(workflows);
}

async function checkSources(workflows: readonly Sources[]): Promise<Problem[]> {
  if (workflows.length === 0) return [];
  const { taskProblems } = await import("./task_problems.ts");
  const own = new Map(workflows.flatMap((each) => [...each.files]));
  const resolve = (specifier: string, importer: string): string | undefined => {
    const file = own.get(importer)?.imports.get(specifier) ?? "";
    // The workflow has loaded, so an import that is missing names only types.
    return own.has(file) && isScript(file) ? file : undefined;
  };
  const read = (file: string): string => own.get(file)?.text ?? Deno.readTextFileSync(file);
  return taskProblems(workflows.map(({ file }) => file), { read, resolve })
    .map((problem) => ({ ...problem, file: printable(relative(Deno.cwd(), problem.file)) }));
}
