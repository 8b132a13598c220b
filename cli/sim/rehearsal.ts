// `ovid sim NEW_GRID --from OLD_GRID`: reads both grid files, and makes the rehearsal of the upgrade.

import { placedLike } from "../../core/config/change/placed.ts";
import { roleOf } from "../../core/grid/parts.ts";
import { checkSimulation } from "../../sim/grid/check.ts";
import { rehearsalOf } from "../../sim/rehearsal/upgrade/scenario.ts";
import type { Upgraded } from "../../sim/report/repeat_command.ts";
import type { Scenario } from "../../sim/search/scenario.ts";
import type { GridFile } from "../../admin/grid_file.ts";
import { refused } from "../grid/file.ts";
import { HandlerWatch } from "../grid/handler_watch.ts";
import { watchedCode, watchedSimulation } from "../grid/watched_simulation.ts";
import { BadGridError, type Call, UsageError } from "../shell/command.ts";
import { readScenarioFile, readSimulatedGrid } from "./grid_scenario.ts";
import { printError } from "../shell/output.ts";

/**
 * The scenario in which the grid of `from` is upgraded to that of `path`.
 *
 * @throws {UsageError} if one of them is no grid file.
 * @throws {BadGridError} if one of them has mistakes, or they differ in more than their code.
 */
export async function loadRehearsal(
  path: string,
  { from, acceptedLosses }: Upgraded,
  call: Call,
): Promise<Scenario> {
  const other = [path, from].find((each) => !each.endsWith(".json"));
  if (other !== undefined) {
    throw new UsageError(
      `Cannot rehearse an upgrade with ${JSON.stringify(other)}, expected two grid files: ` +
        "ovid sim NEW.json --from OLD.json",
    );
  }
  const read = await readScenarioFile(path, call);
  const file = await readSimulatedGrid(from, call);
  if (file.grid === undefined) throw refused("upgrade from", from, file.problems);
  const watch = new HandlerWatch();
  const next = watchedSimulation(read, watch);
  // Its modules are not needed: only a workload that the file itself describes tells what old clients ask.
  const { simulation } = checkSimulation(file.draft, file.source, file.lookUp);
  const code = watchedCode(file.loaded, watch, "old agent type");
  const definitions = new Map(code.definitions);
  for (const type of sameTypes(file, read.file)) {
    const same = next.definitions.get(type);
    if (same !== undefined) definitions.set(type, same);
  }
  let rehearsal;
  try {
    rehearsal = rehearsalOf(next, {
      ...code,
      definitions,
      // A file that `ovid grid` has printed names a placement, and the user's own file does not.
      grid: placedLike(read.file.draft, { grid: file.grid, draft: file.draft }).grid,
      simulation,
      acceptedLosses,
    });
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    const what = `the upgrade from ${JSON.stringify(from)} to ${JSON.stringify(path)}`;
    throw new BadGridError(`Cannot rehearse ${what}:\n${error.message}`);
  }
  const notices = [...rehearsal.notices, ...sameCodeNotice(file, read.file)];
  if (!call.has("worker")) { for (const notice of notices) printError(`ovid: ${notice}`); }
  return rehearsal.scenario;
}

/** The types that are the very same in both grids: built-in ones, and plugins from one file. */
function sameTypes({ loaded: old }: GridFile, { loaded: next }: GridFile): string[] {
  // An executable loads a file anew each time, so the definitions themselves do not tell.
  return [...old.types].filter(([type, { file }]) =>
    roleOf(type) === undefined && next.types.has(type) && next.types.get(type)?.file === file
  ).map(([type]) => type);
}

/** A user who has changed a plugin in place, and copied only the grid file, would rehearse nothing without knowing it. */
function sameCodeNotice(old: GridFile, next: GridFile): string[] {
  const filesOf = ({ loaded }: GridFile) =>
    [...loaded.types.values()].flatMap(({ file }) => file ?? []);
  const before = filesOf(old);
  return filesOf(next).every((file) => before.includes(file))
    ? [
      "both grids run the same files, so the boxes only restart: keep the old code in files of its own",
    ]
    : [];
}
