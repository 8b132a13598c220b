// The checks that a box makes before a change is proposed. An agreed change cannot be undone, and a box that could not
// enter a stage would hold up all others.

import type { LoadedType } from "../../box/start/loader.ts";
import { dirname, join } from "@std/path";
import { addedBy, type AgreedChange, fingerprintOf } from "../../core/grid/change.ts";
import { messageOf } from "../../core/error.ts";
import { type AgentEntry, agentsOf } from "../../core/grid/grid.ts";
import { attrsOf } from "../../core/host/handlers/instance.ts";
import { diskFullText, refusesData } from "../../core/host/disk/free_space.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import type { StewardedBox } from "../../box/box_options.ts";
import type { ActivitiesByAgent } from "../../box/devices/activities.ts";
import type { Journal } from "../../box/journal/journal.ts";
import { readManifest } from "../../box/journal/manifest.ts";
import { requireReadable } from "../../box/journal/meanings.ts";
import { agentOfGroup, entryOfData, groupOf, roleOf, wholeType } from "../../core/grid/parts.ts";
import { type DeployOptions, deployVersion } from "../deploy.ts";
import type { LoadedGrid } from "../load.ts";
import { hasOnly, requireShareable } from "../shared_folder.ts";
import { arrivalsOn, type SourceObstacles, sourceObstaclesOf } from "./obstacles.ts";
import { type BoxFolder, hasOwnData } from "./stage_data.ts";
import type { LoadedChange, Stages } from "./stages.ts";
import { type CodeHashes, differingModules, hashesOnDisk } from "../code_hashes.ts";

/** A box that is asked to prepare for a change. */
export interface Preparing extends BoxFolder, DeployOptions {
  readonly stages: Stages;
  readonly journal: Pick<Journal, "read">;
  /** Whether its folder is in the default place. */
  readonly isAtHome: boolean;
}

/** What a box has loaded for a change, and what it has found. */
export interface Prepared extends CodeHashes {
  /** The modules whose files have changed since the box loaded them. */
  readonly outdated: string[];
  readonly activities: ActivitiesByAgent;
  readonly obstacles: SourceObstacles;
}

/**
 * Loads the code of a change, and checks that the box can do its part.
 *
 * @throws {Error} if the box could not carry the change out.
 */
export async function prepareFor(
  versions: Pick<AgreedChange, "from" | "to">,
  preparing: Preparing,
  running: StewardedBox,
): Promise<Prepared> {
  const { box, stages, isAtHome } = preparing;
  const change = await stages.change(versions);
  const { from, to, plan: { refusals: [refusal] } } = change;
  if (fingerprintOf(to.grid) !== versions.to.fingerprint) {
    throw new Error(
      `it makes other agents of ${versions.to.file}: it has another version of Ovid, or of a composite`,
    );
  }
  if (refusal !== undefined) throw new Error(`${refusal.found}. ${refusal.advice}`);
  const asksForSandbox = (each: LoadedType) => Boolean(each.sandboxed) && !each.staysSandboxed;
  for (const [type, after] of to.types) {
    const before = from.types.get(type);
    const sandboxed = asksForSandbox(after);
    if (before === undefined || asksForSandbox(before) === sandboxed) continue;
    throw new Error(
      `all agents of type ${type} would ${sandboxed ? "enter" : "leave"} their sandboxes. ` +
        "Change the grid file, and restart the boxes one after another",
    );
  }
  const { activities = {} } = await deployVersion(to, box, preparing);
  requireStartable(to, box);
  await requireNoEarlierData(change, preparing);
  await requireReadable(preparing.folder, { grid: to.grid, definitions: to.definitions, box });
  const arrivals = arrivalsOn(change.plan, box).join(", ");
  if (arrivals !== "" && refusesData(running.status().room ?? "enough")) {
    throw new Error(`it would get the data of ${arrivals}, but ${diskFullText}`);
  }
  const beside = (name: string) => join(dirname(to.grid.file), name);
  // On this machine, another grid may have a file of either name. The box then leaves that alone.
  const boxes = [...from.grid.boxes, ...to.grid.boxes];
  if (isAtHome && [versions.from, versions.to].every(({ file }) => hasOnly(beside(file), boxes))) {
    requireShareable({
      from: beside(versions.from.file),
      to: beside(versions.to.file),
      boxes: from.grid.boxes,
      added: addedBy(versions),
    });
  }
  const obstacles = sourceObstaclesOf(change.plan, box, running);
  const hashes = await stages.code.hashesOf(to, box, activities);
  const outdated = differingModules(hashes, await hashesOnDisk(to, box));
  return { ...hashes, outdated, activities, obstacles };
}

/** Tries the `init` of each agent, which may throw for its new attrs. */
function requireStartable({ grid, types }: LoadedGrid, box: BoxId): void {
  for (const entry of agentsOf(grid, box)) {
    const isExecutor = roleOf(entry.type) === "executor";
    const { definition, sandboxed } = types.get(isExecutor ? wholeType(entry.type) : entry.type) ??
      {};
    if (definition === undefined || sandboxed || (!isExecutor && roleOf(entry.type))) continue;
    const whole = isExecutor
      ? { ...entry, id: agentOfGroup(groupOf(entry.id)), attrs: entry.attrs.agent }
      : entry;
    try {
      definition.init(attrsOf(whole as AgentEntry, definition), whole.id as AgentId);
    } catch (error) {
      throw new Error(`init of agent ${whole.id} throws: ${messageOf(error)}`, { cause: error });
    }
  }
}

/** Refuses to let an agent begin on data from another time. */
async function requireNoEarlierData(
  { from, to, plan }: LoadedChange,
  { box, folder, journal }: Preparing,
): Promise<void> {
  const manifest = await readManifest(folder, from.grid);
  const arriving = plan.stages.flatMap(({ grid }) => agentsOf(grid, box))
    .filter(({ id }) => id in manifest && from.grid.agents.get(id)?.box !== box);
  for (const entry of new Map(arriving.map((each) => [each.id, each])).values()) {
    if (!await hasOwnData(journal, entry, to.definitions)) continue;
    const remedy = from.grid.boxes.includes(box)
      ? "Give the new agent another name, or name it in the grid file and restart the boxes, so that it goes on with them"
      : "Stop the box, move that folder away, and let the box stand by";
    throw new Error(
      `${dirname(folder)} has data of an earlier ${entryOfData(entry.id)}. ${remedy}`,
    );
  }
}
