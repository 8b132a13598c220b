// The first start of a group of replicas: when a box must be started as new, and which of its replicas may then begin.

import { join } from "@std/path";
import { asLost, asNew, replicasIn, strangersIn } from "../../agents/new_group.ts";
import type { DurableImage } from "../../core/messages/envelope.ts";
import { type AgentEntry, agentsOf, byPresentNames, type Grid } from "../../core/grid/grid.ts";
import { type AgentId, agentId, type BoxId } from "../../core/id.ts";
import { formerOf, groupOf, roleOf } from "../../core/grid/parts.ts";
import { exists } from "../../box/if_there.ts";
import { realFiles } from "../../box/journal/files.ts";
import { foundersOf, markFounders } from "../../box/journal/founders.ts";
import { forgetHeard, readHeard } from "../../box/journal/heard.ts";
import { readData } from "../../box/journal/recovery.ts";
import { gridError } from "../error.ts";
import { dataFolder } from "../folders.ts";
import type { CheckedGrid, LoadedGrid, RunnableGrid } from "../load.ts";
import type { Witnesses } from "./lost_disk.ts";

type Images = ReadonlyMap<AgentId, DurableImage>;

/** It brings VR, Paxos and Gobby's machine with it, so only a box with data of a replica loads it. */
const loadStoredReplica = () => import("../../agents/stored_replica.ts");

const notMoved = (name: string, isNew: string) =>
  `"${name}" has not moved to its "boxes" yet; use ${isNew} for their first start, which keeps all data`;

/**
 * Fails if the replicas of a grid would wait forever unless they start as new: all of them, or those of an agent that moves to
 * several boxes.
 *
 * @throws {OvidError} `start.needs_new` in that case.
 */
export async function requireBegun(
  loaded: LoadedGrid,
): Promise<void> {
  const { path, grid, definitions, nameOption } = loaded;
  const isNew = nameOption("isNew");
  const refuse = (why: string) =>
    gridError(
      "start.needs_new",
      `Cannot start grid ${JSON.stringify(path)} without ${isNew}: ${why}`,
    );
  const members = strangersIn(grid, definitions);
  if (members.length === 0) return;
  for (const former of grid.agents.values().filter(({ type }) => roleOf(type) === "former")) {
    const name = groupOf(former.id);
    if (await pastOf(loaded, name, members) === "begun") continue;
    if ((await dataOf(loaded, former.box))?.has(former.id)) throw refuse(notMoved(name, isNew));
  }
  if (members.some(({ box }) => exists(dataFolder(path, box)))) return;
  throw refuse(`its replicas have no data yet; use ${isNew} for the first start only`);
}

/**
 * Whether a grid whose boxes are all on this machine has gained an agent with replicas, which may then start as new.
 *
 * @param atStart The grid with which the command has started. A replica of it that has no journal may have lost its data.
 */
export async function hasAddedGroup(loaded: LoadedGrid, atStart: Grid): Promise<boolean> {
  const members = strangersIn(loaded.grid, loaded.definitions);
  const isAddedSince = ({ id }: AgentEntry) => !atStart.agents.has(id);
  if (!members.every((each) => isAddedSince(each) || hasJournal(loaded, each.box))) return false;
  for (const [name, replicas] of Map.groupBy(members, ({ id }) => groupOf(id))) {
    if (name === "") continue;
    const past = await pastOf(loaded, name, members);
    if (past === "none" || (past === "unknown" && replicas.every(isAddedSince))) return true;
  }
  return false;
}

/**
 * Whether the folders of this machine show that a replica of the agent `name` has taken part in its group, or that none has
 * ever run. One that has only waited for its group may have lost its disk before, and an unreadable journal proves nothing.
 */
async function pastOf(
  loaded: LoadedGrid,
  name: string,
  members: readonly AgentEntry[],
): Promise<"begun" | "none" | "unknown"> {
  const replicas = members.filter(({ id }) => groupOf(id) === name);
  // Mostly this spares reading the journals.
  const heard = replicas.flatMap(({ box }) => readHeard(journalOf(loaded, box)));
  if (heard.some((id) => groupOf(id) === name)) return "begun";
  const { hasTakenPart } = await loadStoredReplica();
  let mayHaveRun = false;
  for (const each of replicas) {
    const images = await dataOf(loaded, each.box);
    if (images !== undefined && hasTakenPart(each, loaded.definitions, images)) return "begun";
    mayHaveRun ||= images?.has(each.id) ?? true;
  }
  return mayHaveRun ? "unknown" : "none";
}

const journalOf = ({ path }: LoadedGrid, box: BoxId): string =>
  join(dataFolder(path, box), "journal");

/** A folder whose files are gone is a lost disk too. */
function hasJournal(loaded: LoadedGrid, box: BoxId): boolean {
  const folder = journalOf(loaded, box);
  return exists(folder) &&
    [...Deno.readDirSync(folder)].some(({ isFile, isSymlink }) => isFile || isSymlink);
}

/** Undefined if the journal cannot be read. Its box reports what is wrong with it. */
async function dataOf(loaded: LoadedGrid, box: BoxId): Promise<Images | undefined> {
  const images = await readData(realFiles, journalOf(loaded, box)).catch(() => undefined);
  return images && byPresentNames(images, loaded.grid);
}

/**
 * For a box that does not start as new: refuses an agent that moves to several boxes and has its old data here, since
 * its replicas would wait forever.
 */
export function requireNew({ grid, nameOption }: CheckedGrid, box: BoxId, images: Images): void {
  const isNew = nameOption("isNew");
  for (const { id, type } of agentsOf(grid, box)) {
    if (roleOf(type) !== "replica" || images.has(id)) continue;
    const name = agentId(groupOf(id));
    if (!images.has(formerOf(name))) continue;
    throw gridError(
      "start.needs_new",
      `Cannot start box ${box} without ${isNew}: ${notMoved(name, isNew)}`,
    );
  }
}

/** A box that is about to start. */
interface Start {
  readonly box: BoxId;
  /** Its journal, and the data in it. */
  readonly folder: string;
  readonly images: Images;
  readonly isNew: boolean;
  readonly warn: (text: string) => void;
  /** Throws if these replicas, of which no other box has heard, must not found a group. */
  readonly requireFirst?: (founders: readonly AgentId[]) => void;
}

/**
 * Marks the founders of a box, and returns the grid that it runs. With `isNew`, or by their attr `bootstrap`, replicas that
 * are really new may begin.
 */
export async function beginReplicas(
  { grid, definitions }: Pick<RunnableGrid, "grid" | "definitions">,
  { box, folder, images, isNew, warn, requireFirst }: Start,
  witnesses: Witnesses,
): Promise<Grid> {
  const here = replicasIn(grid, definitions).filter((replica) => replica.box === box);
  const strangers = new Set(strangersIn(grid, definitions));
  const stored = here.some(({ id }) => images.has(id)) ? await loadStoredReplica() : undefined;
  const { withData = [], empty = [] } = Object.groupBy(
    here,
    (replica) => stored?.hasTakenPart(replica, definitions, images) ? "withData" : "empty",
  );
  // A replica that has only waited relies on no promise, but stored data may count the requests that it got.
  forgetHeard(folder, foundersOf(empty.filter(({ id }) => images.has(id))));
  const claiming = empty.filter((replica) => isNew || !strangers.has(replica));
  const lost = claiming.length > 0
    ? await (await import("./lost_disk.ts")).findLost(
      { grid, definitions },
      claiming,
      folder,
      witnesses,
    )
    : new Set<AgentId>();
  for (const id of lost) {
    warn(`agent ${id} is not new, but has lost its disk: other boxes have heard from it`);
  }
  const beginning = claiming.filter(({ id }) => !lost.has(id));
  if (beginning.length > 0) requireFirst?.(beginning.map(({ id }) => id));
  markFounders(folder, { beginning, withData, now: Date.now() });
  const notNew = new Set([...lost, ...withData.map(({ id }) => id)]);
  return asLost(isNew ? asNew(grid, definitions, notNew) : grid, lost);
}
