// `startGrid`: real boxes for a test. The code that runs them needs Node's library, so only a call loads it.

import type { StartGridOptions, TestGrid } from "./options.ts";
import { requireGridOptions } from "../error.ts";
import type { OptionTable } from "../../core/text/option_table.ts";

const startOptions: OptionTable<StartGridOptions> = {
  env: true,
  log: true,
  deadlineMs: true,
  command: true,
};

/**
 * Starts each box of a grid as a child process, from Node or Deno, and waits until all serve. Boxes and gateways get free
 * ports on loopback, without certificates or NATS. They and their data go with this process at the latest.
 *
 * @example
 * ```ts ignore
 * import { startGrid } from "ovid/grid";
 *
 * await using grid = await startGrid("grid.json");
 * await grid.kill("127.0.0.1:5101");
 * await grid.client("meter").ask({ type: "add", customer: "ann", amount: 2 });
 * ```
 *
 * @param grid The path or the `file:` URL of a grid file.
 * @throws {OvidError} `grid.unreadable`, `grid.invalid`, or `start.failed` with the log of a box. Nothing is left then.
 */
export async function startGrid(
  grid: string | URL,
  options: StartGridOptions = {},
): Promise<TestGrid> {
  requireGridOptions("start a grid", options, startOptions);
  const { ChildGrid } = await import("./child_grid.ts");
  return await ChildGrid.start(grid, options);
}
