// `ovid sim NEW_GRID --apply-to GRID`: reads both grid files, and makes the rehearsal of `ovid apply GRID NEW_GRID`.

import type { GridFile } from "../../admin/grid_file.ts";
import { assert } from "../../core/error.ts";
import { oneOf } from "../../core/config/wording.ts";
import { rehearsalOfChange, type Rehearsed } from "../../sim/rehearsal/change/rehearsal.ts";
import type { Applied } from "../../sim/report/repeat_command.ts";
import type { Scenario } from "../../sim/search/scenario.ts";
import { requireSimulation } from "../../sim/simulate/simulation_file.ts";
import { refused } from "../grid/file.ts";
import { HandlerWatch } from "../grid/handler_watch.ts";
import { watchedRehearsed } from "../grid/watched_simulation.ts";
import { BadGridError, type Call, UsageError } from "../shell/command.ts";
import { printError } from "../shell/output.ts";
import { readSimulatedGrid, requireRightTasks } from "./grid_scenario.ts";

/**
 * The scenario in which the grid of `path` is applied to a running one.
 *
 * @throws {UsageError} if one of them is no grid file, or a lost box is not one that leaves.
 * @throws {BadGridError} if one of them has mistakes, or the change would be refused.
 */
export async function loadChange(path: string, applied: Applied, call: Call): Promise<Scenario> {
  const other = [path, applied.to].find((each) => !each.endsWith(".json"));
  if (other !== undefined) {
    throw new UsageError(
      `Cannot rehearse a change with ${JSON.stringify(other)}, expected two grid files: ` +
        "ovid sim NEW.json --apply-to OLD.json",
    );
  }
  const watch = new HandlerWatch();
  const [before, after] = [
    await readSimulatedGrid(applied.to, call),
    await readSimulatedGrid(path, call),
  ];
  const isBare = (before.draft.simulation ?? after.draft.simulation) === undefined;
  const old = await read(applied.to, before, watch, isBare);
  const next = await read(path, after, watch, isBare);
  await requireRightTasks(path, after);
  const leaving: string[] = old.grid.boxes.filter((box) => !next.grid.boxes.includes(box));
  const stranger = applied.lost.find((box) => !leaving.includes(box));
  if (stranger !== undefined) {
    const wanted = leaving.length > 0 ? oneOf(leaving) : "a box that the change removes";
    throw new UsageError(`Cannot use ${JSON.stringify(stranger)} for --lost, expected ${wanted}`);
  }
  const cannot = `Cannot rehearse the change from ${JSON.stringify(applied.to)} to ${
    JSON.stringify(path)
  }`;
  let rehearsal;
  try {
    rehearsal = rehearsalOfChange(old, next, applied);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    throw new BadGridError(`${cannot}:\n${error.message}`);
  }
  assert(rehearsal !== undefined, "one of the grids has a simulation");
  const { scenario, whyIdle } = rehearsal;
  if (whyIdle !== undefined && !applied.isIdle && !call.has("worker")) {
    printError(`ovid: the change has no clients, since ${whyIdle}`);
  }
  return scenario;
}

/** @param isBare Whether neither grid has a "simulation", so that both get the default one. */
async function read(
  path: string,
  file: GridFile,
  watch: HandlerWatch,
  isBare: boolean,
): Promise<Rehearsed> {
  const { grid, draft, loaded, problems } = file;
  if (grid === undefined) throw refused("simulate", path, problems);
  const hasParts = draft.simulation !== undefined || isBare;
  const parts = hasParts ? (await requireSimulation(path, file)).parts : undefined;
  return watchedRehearsed({ grid, draft, parts }, loaded, watch);
}
