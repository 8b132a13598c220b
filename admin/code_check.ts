// The one list of the checks that a grid's code must pass before it runs. `ovid check`, a start, a
// reload, `ovid apply` and a simulation all use it, so add a new check here. Loading a grid does
// not: a backup, a dump and the old side of a change must work with code that fails it.

import { unlessThrown } from "../core/error.ts";
import { withOwners } from "../core/config/check.ts";
import { compareProblems, type Problem, Problems } from "../core/config/problem.ts";
import { unsendableFindings } from "../core/config/unsendable.ts";
import { findBelow } from "../box/start/loader.ts";
import { checkTasks } from "../box/tasks/check_tasks.ts";
import { checkDualPackages } from "./dual_packages.ts";
import { type GridFile, refused } from "./grid_file.ts";
import type { LoadedGrid } from "./load.ts";

/**
 * All problems of a grid and its code. None of the code runs.
 *
 * @param passed See {@linkcode checkTasks}.
 */
export async function checkCode(
  file: GridFile,
  passed?: number,
): Promise<Problem[]> {
  const problems = [
    ...file.problems,
    ...checkSchemas(file),
    ...await checkTasks(file.loaded, passed),
    ...await checkDualPackages(modulesOf(file)),
  ];
  return problems.map(({ stopsCode, ...problem }): Problem =>
    stopsCode ? { ...problem, severity: "error" } : problem
  ).sort(compareProblems);
}

/**
 * Refuses code that is about to run, if {@linkcode checkCode} finds an error.
 *
 * @param act What the error says cannot be done with the grid.
 * @throws {OvidError} `grid.invalid`.
 */
export async function requireRightCode(
  act: string,
  path: string,
  code: GridFile | Pick<LoadedGrid, "types" | "written">,
  passed?: number,
): Promise<void> {
  const file = "problems" in code ? code : code.written?.file;
  // A grid that a program has put together has no file, and only its workflows can be read.
  const problems = file
    ? await checkCode(file, passed)
    : "types" in code
    ? await checkTasks(code)
    : [];
  if (problems.some(({ severity }) => severity === "error")) throw refused(act, path, problems);
}

/** Finds the schemas whose values cannot be sent, once for each type. */
function checkSchemas({ draft, lookUp, source: written }: GridFile): Problem[] {
  const source = withOwners(written, draft);
  const problems = new Problems(source.file);
  for (const [type, [first]] of Map.groupBy(draft.agents.values(), ({ type = "" }) => type)) {
    const shape = lookUp(type);
    if (first === undefined || shape === undefined || "error" in shape) continue;
    for (const finding of unsendableFindings(type, shape)) {
      problems.warn(source.locate([...source.agentsPath, first.id, "type"]), finding);
    }
  }
  return problems.list();
}

/** The files of the plugins and the activities. Loading them reports a wrong path. */
function modulesOf({ grid, draft, loaded, pluginFolders }: GridFile): string[] {
  const activities = draft.agents.values().map(({ activities: path }) =>
    grid && path && unlessThrown(() => findBelow(path, grid.file, { pluginFolders }))
  );
  return [...loaded.types.values().map(({ file }) => file), ...activities]
    .flatMap((file) => file || []);
}
