// `applyGrid`: joins the change of a running grid (box/admin/apply/apply.ts) with its rehearsal, since boxes know nothing of the
// simulator. Both are only loaded by a call.

import type { AppliedGrid, ApplyGridOptions } from "../../box/admin/apply/options.ts";
import { type LoadedGrid, loadGrid } from "../../box/admin/load.ts";

/**
 * Changes a running grid, as `ovid apply GRID NEW_GRID --yes` does: it plans the change, rehearses it in the simulator,
 * waits for the new boxes, and follows the change to its end. It starts no box. Once the boxes have agreed on the change,
 * they finish it without this call; another call follows the same change.
 *
 * @example
 * ```ts ignore
 * import { applyGrid } from "ovid/grid";
 *
 * const { version } = await applyGrid("grid.json", "next.json", {
 *   onProgress: ({ text }) => console.log(text),
 * });
 * ```
 *
 * @param grid The grid that runs: a loaded one, or the path of its file.
 * @param next The grid that is to run.
 * @throws {OvidError} with a {@linkcode GridErrorCode}, such as `apply.unsupported` or `apply.conflict`. Unless that is
 * `apply.unfinished`, this change has not begun, and will not.
 */
export async function applyGrid(
  grid: LoadedGrid | string,
  next: LoadedGrid | string,
  options: ApplyGridOptions = {},
): Promise<AppliedGrid> {
  const from = typeof grid === "string" ? await loadGrid(grid) : grid;
  const to = typeof next === "string" ? await loadGrid(next) : next;
  const { changeGrid } = await import("../../box/admin/apply/apply.ts");
  return await changeGrid(from, to, async (limits) => {
    const { rehearseChange } = await import("./rehearse.ts");
    const definitions = [from, to].flatMap(({ written }) => written?.options.definitions ?? []);
    const found = await rehearseChange(from.path, to.path, {
      ...limits,
      load: { ...to.written?.options, definitions },
      texts: [from.written?.text, to.written?.text],
      signal: options.signal,
    });
    return { ...found, story: found.kind === "failed" ? found.story : undefined };
  }, options);
}
