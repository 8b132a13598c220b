// Builds the scenario of a grid file, with the user's code under a watch.

import { type GridFile, inspectGrid, refused } from "../../admin/grid_file.ts";
import type { Rewriter } from "../../box/plugins/rewriter.ts";
import { gridScenario, type GridSimulation } from "../../sim/grid/scenario.ts";
import type { Scenario } from "../../sim/search/scenario.ts";
import { requireSimulation } from "../../sim/simulate/simulation_file.ts";
import { guardHandlers } from "../../sim/world/ambient.ts";
import { readGridOptions } from "../grid/file.ts";
import { HandlerWatch } from "../grid/handler_watch.ts";
import { watchedSimulation } from "../grid/watched_simulation.ts";
import type { Call } from "../shell/command.ts";
import { printError } from "../shell/output.ts";
import { checkTasks } from "../tasks/check_tasks.ts";

/** Lets a seed give the same run on every machine. Call it before any plugin can take a function that it replaces. */
export function leaveAllToSeed(): void {
  guardHandlers();
  // A handler may ask for the hour of a time that it is given.
  Deno.env.set("TZ", "UTC");
}

/** Reads a grid file whose agents are to be simulated, with its plugins. */
export async function readSimulatedGrid(
  path: string,
  call: Call,
  rewriter?: Rewriter,
): Promise<GridFile> {
  leaveAllToSeed();
  // Simulated boxes do not listen on real addresses.
  const quiet = { ...call, has: (flag: string) => flag === "insecure" };
  const file = await inspectGrid(path, { ...readGridOptions(quiet), sandbox: "ignored", rewriter });
  const asked = [...file.draft.agents.values()].filter(({ sandbox }) => sandbox);
  if (asked.length > 0) {
    const ids = asked.map(({ id }) => id).join(", ");
    printError(`ovid: simulated without a sandbox, with all that you may do: ${ids}`);
  }
  return file;
}

/** Reads a grid file that is to be simulated; throws what {@linkcode requireSimulation} throws. */
export async function readScenarioFile(path: string, call: Call, file?: GridFile) {
  const read = await requireSimulation(path, file ?? await readSimulatedGrid(path, call));
  await requireRightTasks(path, read.file);
  return read;
}

/** Refuses a workflow with a missing or second `yield*`. The old code of a rehearsal is exempt, since the new may mend it. */
export async function requireRightTasks(path: string, { loaded }: GridFile): Promise<void> {
  const mistakes = (await checkTasks(loaded)).filter(({ failsCheck }) => failsCheck);
  if (mistakes.length === 0) return;
  throw refused("simulate", path, mistakes.map((each) => ({ ...each, severity: "error" })));
}

/**
 * What a grid file says of its simulation, with all modules.
 *
 * @param file The grid file, if it has been read.
 * @throws {OvidError} as {@linkcode readScenarioFile} does.
 */
export async function readGridSimulation(
  path: string,
  call: Call,
  file?: GridFile,
): Promise<GridSimulation> {
  return watchedSimulation(await readScenarioFile(path, call, file), new HandlerWatch());
}

/** The scenario of a grid file; throws what {@linkcode readGridSimulation} throws. */
export async function loadGridScenario(path: string, call: Call): Promise<Scenario> {
  return gridScenario(await readGridSimulation(path, call));
}
