// Loads the simulation of a grid file for a command, and watches for handlers that do not return.

import type { Rewriter } from "../../box/plugins/rewriter.ts";
import type { GridSimulation } from "../../sim/grid/scenario.ts";
import { guardHandlers } from "../../sim/world/ambient.ts";
import { readGridOptions } from "../grid/file.ts";
import { HandlerWatch } from "../grid/handler_watch.ts";
import type { Call } from "../shell/command.ts";
import { printError } from "../shell/output.ts";
import { loadSimulation, readSimulatedFile, type SimulatedFile } from "../../sim/simulate/load.ts";
import { requireRightCode } from "../../admin/code_check.ts";

/**
 * Makes a seed give the same run on every machine, by guarding global functions and fixing the time
 * zone. Call it before any plugin loads, since a plugin could keep an unguarded function.
 */
export function makeDeterministic(): void {
  guardHandlers();
  // A handler may call getHours() on a date, which depends on the time zone.
  Deno.env.set("TZ", "UTC");
}

/** Reads a grid file whose agents are to be simulated, with its plugins. */
export async function readSimulatedGrid(
  path: string,
  call: Call,
  rewriter?: Rewriter,
): Promise<SimulatedFile> {
  makeDeterministic();
  const file = await readSimulatedFile(path, { ...readGridOptions(call), rewriter });
  const sandboxed = [...file.draft.agents.values()].filter(({ sandbox }) => sandbox);
  if (sandboxed.length > 0) {
    const ids = sandboxed.map(({ id }) => id).join(", ");
    printError(`ovid: simulated without a sandbox, with all that you may do: ${ids}`);
  }
  return file;
}

/** @throws {OvidError} `grid.invalid`. */
export async function loadWatched(
  file: SimulatedFile,
  watch = new HandlerWatch(),
): Promise<GridSimulation> {
  const simulation = await loadSimulation(file, { watch });
  await requireRightCode("simulate", file.path, file);
  return simulation;
}
