// `simulate`: what `ovid sim GRID` does, for a test. Every invariant imports `ovid/sim`, so the
// code that reads a grid file is only loaded by a call.

import type { GridObject } from "./grid_object.ts";
import type { SimulateOptions } from "./options.ts";
import type { SimulationSummary } from "./search.ts";

/**
 * Simulates a grid with many seeds, in this process, until one fails. It pauses between runs, so
 * the timers of a test runner go on.
 *
 * @example
 * ```ts ignore
 * import { simulate } from "ovid/sim";
 * import { test } from "vitest";
 *
 * test("no crash makes the books wrong", async () => {
 *   await simulate("grid.json", { runs: 200 });
 * }, 60_000);
 * ```
 *
 * @param grid The file, relative to the current folder; or its content, in which types may be
 * imported definitions.
 * @throws {SimulationError} with the seed that failed, its shortest story, and the command that
 * repeats it.
 * @throws {OvidError} `grid.unreadable` or `grid.invalid`; `sim.unreached` if the runs have missed
 * a mark of "sometimes"; `sim.untested` if they have left out what `failOnUntested` asks for.
 * @throws {TypeError} for an unknown option, or a value that cannot be used.
 */
export async function simulate(
  grid: string | URL | GridObject,
  options: SimulateOptions = {},
): Promise<SimulationSummary> {
  const { search } = await import("./search.ts");
  return await search(grid, options);
}
