// Checks the source of a grid's workflows, for `ovid check` and `ovid sim`. Only a grid with a workflow loads the parser.

import { relative } from "@std/path";
import type { Loaded } from "../../box/start/loader.ts";
import type { Problem } from "../../core/config/problem.ts";
import { printable } from "../../core/text/escape.ts";
import { isWorkflow } from "../../core/contract/is_workflow.ts";

/** The tasks that never begin or are begun twice, in the workflows and the user's files that they import. */
export async function checkTasks({ types }: Loaded): Promise<Problem[]> {
  const files = [...types.values()].flatMap(({ file, definition }) =>
    file !== undefined && isWorkflow(definition) ? [file] : []
  );
  if (files.length === 0) return [];
  const { taskProblems } = await import("./task_problems.ts");
  const { isRemote, requireModule, Resolver } = await import("../../box/plugins/resolver.ts");
  const resolver = new Resolver();
  const resolve = (specifier: string, importer: string): string | undefined => {
    try {
      const { module = "" } = requireModule(
        resolver.resolve(specifier, importer, ["node", "import"]),
      );
      const isScript = /\.[cm]?[jt]sx?$/.test(module);
      return isScript && !isRemote(module) && !resolver.isPackaged(module) ? module : undefined;
    } catch {
      // The workflow has loaded, so an import that is missing names only types.
      return undefined;
    }
  };
  return taskProblems(files, { read: (file) => Deno.readTextFileSync(file), resolve })
    .map((problem) => ({ ...problem, file: printable(relative(Deno.cwd(), problem.file)) }));
}
