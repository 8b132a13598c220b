// Refuses a grid whose workflows would skip a step, or take one after a bug.

import type { Loaded } from "../box/start/loader.ts";
import { checkTasks } from "../box/tasks/check_tasks.ts";
import { refused } from "./grid_file.ts";

/**
 * Only code that is about to run is checked. The old code of a change is exempt, since the new may
 * mend it.
 *
 * @param act What the error says cannot be done with the grid.
 * @throws {OvidError} `grid.invalid`.
 */
export async function requireRightTasks(
  act: string,
  path: string,
  loaded: Pick<Loaded, "types">,
): Promise<void> {
  const problems = await checkTasks(loaded);
  if (problems.some(({ severity }) => severity === "error")) throw refused(act, path, problems);
}
