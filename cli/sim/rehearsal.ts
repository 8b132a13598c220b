// `ovid sim NEW_GRID` with `--from` or `--apply-to`: reads both grid files, and makes the rehearsal
// of an upgrade or a change.

import { placedLike } from "../../core/config/change/placed.ts";
import { roleOf } from "../../core/grid/parts.ts";
import { checkSimulation } from "../../sim/grid/check.ts";
import { type Rehearsal, rehearsalOf } from "../../sim/rehearsal/upgrade/scenario.ts";
import type { ChangeBaseline, RehearsalBaseline } from "../../sim/report/repeat_command.ts";
import type { Scenario } from "../../sim/search/scenario.ts";
import type { GridFile } from "../../admin/grid_file.ts";
import { refused } from "../grid/file.ts";
import { HandlerWatch } from "../grid/handler_watch.ts";
import { resolveBox } from "../../sim/world/box_names.ts";
import { BadGridError, badValue, type ParsedArguments, UsageError } from "../shell/command.ts";
import { loadWatched, readSimulatedGrid, requireNoSandbox } from "./grid_scenario.ts";
import { printError } from "../shell/output.ts";
import { codeOf, loadRehearsed, type SimulatedFile } from "../../sim/simulate/load.ts";
import { oneOf } from "../../core/text/wording.ts";
import { rehearsalOfChange } from "../../sim/rehearsal/change/rehearsal.ts";
import { requireRightCode } from "../../admin/code_check.ts";

/**
 * The scenario in which the grid of `path` takes the place of a running one.
 *
 * @throws {UsageError} if one of them is no grid file, or a lost box is not one that leaves.
 * @throws {BadGridError} if one of them has mistakes, or the one cannot follow the other.
 */
export async function loadRehearsal(
  path: string,
  origin: RehearsalBaseline,
  call: ParsedArguments,
): Promise<Scenario> {
  const { from, flag, article, noun } = "from" in origin
    ? { from: origin.from, flag: "--from", article: "an", noun: "upgrade" }
    : { from: origin.to, flag: "--apply-to", article: "a", noun: "change" };
  const other = [path, from].find((each) => !each.endsWith(".json"));
  if (other !== undefined) {
    const act = `rehearse ${article} ${noun} with ${JSON.stringify(other)}`;
    const usage = `ovid sim NEW.json ${flag} OLD.json`;
    throw new UsageError(`Cannot ${act}, expected two grid files: ${usage}`);
  }
  await requireNoSandbox(from, call);
  const next = await readSimulatedGrid(path, call);
  const old = await readSimulatedGrid(from, call);
  try {
    const { scenario, notices } = "from" in origin
      ? await loadUpgrade(old, next)
      : await loadChange(old, next, origin);
    if (!call.has("worker")) { for (const notice of notices) printError(`ovid: ${notice}`); }
    return scenario;
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    const what = `the ${noun} from ${JSON.stringify(from)} to ${JSON.stringify(path)}`;
    throw new BadGridError(`Cannot rehearse ${what}:\n${error.message}`);
  }
}

async function loadChange(
  before: SimulatedFile,
  after: SimulatedFile,
  applied: ChangeBaseline,
): Promise<Rehearsal> {
  const [old, next] = await loadRehearsed(before, after, { watch: new HandlerWatch() });
  await requireRightCode("simulate", after.path, after);
  const leaving: string[] = old.grid.boxes.filter((box) => !next.grid.boxes.includes(box));
  const notLeaving = applied.lost.find((name) => !leaving.includes(resolveBox(old.grid, name)));
  if (notLeaving !== undefined) {
    const wanted = leaving.length > 0 ? oneOf(leaving) : "a box that the change removes";
    throw badValue("--lost", notLeaving, wanted);
  }
  const lost = applied.lost.map((name) => resolveBox(old.grid, name));
  const { scenario, whyIdle } = rehearsalOfChange(old, next, { ...applied, lost });
  const isAsAsked = whyIdle === undefined || applied.isIdle;
  return { scenario, notices: isAsAsked ? [] : [`the change has no clients, since ${whyIdle}`] };
}

async function loadUpgrade(
  before: SimulatedFile,
  after: SimulatedFile,
): Promise<Rehearsal> {
  const watch = new HandlerWatch();
  const next = await loadWatched(after, watch);
  if (before.grid === undefined) throw refused("upgrade from", before.path, before.problems);
  const old = codeOf(before, watch, "old agent type");
  const same = sameTypes(before, after);
  const shared = [...next.definitions].filter(([type]) => same.includes(type));
  const { scenario, notices } = rehearsalOf(next, {
    ...old,
    definitions: new Map([...old.definitions, ...shared]),
    // The old file may name a placement, as `ovid grid` prints it, while the user's file does not.
    grid: placedLike(after.draft, { grid: old.grid, draft: before.draft }).grid,
    // The old simulation's modules are not loaded: only a workload that the grid file itself
    // describes says what old clients send.
    simulation: checkSimulation(before.draft, before.source, before.lookUp).simulation,
  });
  return { scenario, notices: [...notices, ...sameCodeNotice(before, after)] };
}

/** The types that both grids share: built-in ones, and plugins from one file. */
function sameTypes({ loaded: old }: GridFile, { loaded: next }: GridFile): string[] {
  // Files are compared, not definitions, since the executable makes new ones at each load.
  return [...old.types].filter(([type, { file }]) =>
    roleOf(type) === undefined && next.types.has(type) && next.types.get(type)?.file === file
  ).map(([type]) => type);
}

/**
 * Warns if both grids run the same files. A user who edits a plugin in place and copies only the
 * grid file would otherwise not notice that nothing is upgraded.
 */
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
