// Loads the simulation of a grid file for a command, and watches for handlers that do not return.

import type { GridSimulation } from "../../sim/grid/scenario.ts";
import { guardHandlers } from "../../sim/world/ambient.ts";
import { readGridOptions } from "../grid/file.ts";
import { HandlerWatch } from "../grid/handler_watch.ts";
import type { Flags, ParsedArguments } from "../shell/command.ts";
import {
  loadSimulation,
  readSimulatedFile,
  refuseSandboxes,
  type SimulatedFile,
} from "../../sim/simulate/load.ts";
import { requireRightCode } from "../../admin/code_check.ts";
import { inspectGrid, type ReadGridOptions } from "../../admin/grid_file.ts";

export const runPluginsFlag: Flags = {
  "--run-plugins": "Run plugins that ask for a sandbox without one, with all your permissions",
};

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
  call: ParsedArguments,
  more: Pick<ReadGridOptions, "rewriter" | "text" | "warn"> = {},
): Promise<SimulatedFile> {
  makeDeterministic();
  return await readSimulatedFile(path, { ...readOptions(call), ...more });
}

/** Refuses a grid that asks for a sandbox, before another grid can run the same plugins. */
export async function requireNoSandbox(path: string, call: ParsedArguments): Promise<void> {
  const options = { ...readOptions(call), runPlugins: false };
  refuseSandboxes(path, await inspectGrid(path, { ...options, warn: undefined }), options);
}

function readOptions(call: ParsedArguments): ReadGridOptions {
  return { ...readGridOptions(call), sandbox: call.has("run-plugins") ? "ignored" : undefined };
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
