// `applyGrid`: combines the change of a running grid (admin/apply/apply.ts) with its rehearsal,
// since boxes know nothing of the simulator. Both are imported lazily.

import {
  type AppliedGrid,
  type ApplyGridOptions,
  applyOptions,
} from "../../admin/apply/options.ts";
import { type LoadedGrid, loadGrid } from "../../admin/load.ts";
import type { CodeWatch } from "./load.ts";
import { requireGridOptions } from "../../admin/error.ts";
import { requireRightCode } from "../../admin/code_check.ts";

/**
 * Changes a running grid, as `ovid apply GRID --yes` does: it compares the file with the grid that
 * runs, rehearses it in the simulator, waits for the new boxes, and follows the change to its end.
 * It starts no box. Once the boxes have agreed on the change, they finish it without this call;
 * another call follows the same change.
 *
 * @example
 * ```ts ignore
 * import { applyGrid } from "ovid/grid";
 *
 * const { version } = await applyGrid("grid.json", {
 *   onProgress: ({ text }) => console.log(text),
 * });
 * ```
 *
 * @param next The grid that is to run: a loaded one, or the path of its file.
 * @throws {OvidError} with a {@linkcode GridErrorCode}, such as `apply.unsupported` or
 * `apply.conflict`. Unless that is `apply.unfinished`, this change has not begun, and will not.
 */
export function applyGrid(
  next: LoadedGrid | string,
  options?: ApplyGridOptions,
): Promise<AppliedGrid>;
/**
 * Changes a running grid, but refuses unless the boxes run `grid`. With the option `plan`, no box
 * needs to run.
 *
 * @param grid The grid that runs: a loaded one, or the path of its file.
 * @param next The grid that is to run.
 */
export function applyGrid(
  grid: LoadedGrid | string,
  next: LoadedGrid | string,
  options?: ApplyGridOptions,
): Promise<AppliedGrid>;
export async function applyGrid(
  first: LoadedGrid | string,
  second: LoadedGrid | string | ApplyGridOptions = {},
  third: ApplyGridOptions = {},
): Promise<AppliedGrid> {
  const load = async (grid: LoadedGrid | string) =>
    typeof grid === "string" ? await loadGrid(grid) : grid;
  const hasTwo = typeof second === "string" || "grid" in second;
  const options = hasTwo ? third : second;
  requireGridOptions("apply a grid", options, applyOptions);
  const given = hasTwo ? await load(first) : undefined;
  return await applyLoaded(given, await load(hasTwo ? second : first), options);
}

/**
 * The body of {@linkcode applyGrid}, which `ovid apply` calls directly.
 *
 * @param given The grid that runs, if the user has named it.
 */
export async function applyLoaded(
  given: LoadedGrid | undefined,
  file: LoadedGrid,
  options: ApplyGridOptions,
  startWatch?: () => CodeWatch,
): Promise<AppliedGrid> {
  await requireRightCode("apply", file.path, file);
  const { changeGrid, findEnds } = await import("../../admin/apply/apply.ts");
  const { origin, to } = await findEnds(given, file, options);
  const { from } = origin;
  return await changeGrid(origin, to, async (limits) => {
    const { rehearseChange } = await import("./rehearse.ts");
    const definitions = [from, to].flatMap(({ written }) => written?.options.definitions ?? []);
    return await rehearseChange(from.path, to.path, {
      ...limits,
      load: { ...to.written?.options, definitions },
      texts: [from.written?.text, to.written?.text],
      isUnfiled: given === undefined,
      watch: startWatch?.(),
      signal: options.signal,
    });
  }, options);
}
