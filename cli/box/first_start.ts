// The first start of a group of replicas: when a box needs --new, and which of its replicas that flag lets begin.

import { join } from "@std/path";
import { asNew, strangersIn } from "../../agents/new_group.ts";
import { hasTakenPart } from "../../agents/stored_replica.ts";
import { exists } from "../../box/if_there.ts";
import { realFiles } from "../../box/journal/files.ts";
import { foundersOf, markFounders } from "../../box/journal/founders.ts";
import { forgetHeard, readHeard } from "../../box/journal/heard.ts";
import { readData } from "../../box/journal/recovery.ts";
import type { DurableImage } from "../../core/envelope.ts";
import { agentsOf, byPresentNames, type Grid } from "../../core/grid.ts";
import { type AgentId, agentId, type BoxId } from "../../core/id.ts";
import { formerOf, groupOf, roleOf } from "../../core/parts.ts";
import { dataFolder } from "../grid/boxes.ts";
import type { RunnableGrid } from "../grid/file.ts";
import { type Call, UsageError } from "../shell/command.ts";
import type { Witnesses } from "./lost_disk.ts";

type Images = ReadonlyMap<AgentId, DurableImage>;

const notMoved = (name: string) =>
  `"${name}" has not moved to its "boxes" yet; use --new for their first start, which keeps all data`;

/**
 * Fails if the replicas of a grid would wait forever without `--new`: all of them, or those of an agent that moves to
 * several boxes.
 *
 * @throws {UsageError} in that case.
 */
export async function requireBegun(
  path: string,
  { grid, definitions }: RunnableGrid,
  call: Call,
): Promise<void> {
  if (call.has("new")) return;
  const refuse = (why: string) =>
    new UsageError(`Cannot start grid ${JSON.stringify(path)} ${why}`);
  const members = strangersIn(grid, definitions);
  if (members.length === 0) return;
  const journalOf = (box: BoxId) => join(dataFolder(path, box), "journal");
  // A box reports itself what is wrong with its journal.
  const dataOf = async (box: BoxId) =>
    byPresentNames(await readData(realFiles, journalOf(box)).catch(() => []), grid);
  for (const former of grid.agents.values().filter(({ type }) => roleOf(type) === "former")) {
    const name = groupOf(former.id);
    const replicas = members.filter(({ id }) => groupOf(id) === name);
    // Mostly this spares reading the journals.
    let hasBegun = replicas.flatMap(({ box }) => readHeard(journalOf(box)))
      .some((id) => groupOf(id) === name);
    for (const each of replicas) {
      hasBegun ||= hasTakenPart(each, definitions, await dataOf(each.box));
    }
    if (!hasBegun && (await dataOf(former.box)).has(former.id)) {
      throw refuse(`without --new: ${notMoved(name)}`);
    }
  }
  if (members.some(({ box }) => exists(dataFolder(path, box)))) return;
  throw refuse("without --new: its replicas have no data yet; use --new for the first start only");
}

/**
 * Refuses the first start of an agent on several boxes without --new if its old data are here: its replicas would wait
 * forever.
 */
export function requireNew(grid: Grid, box: BoxId, images: Images, call: Call): void {
  if (call.has("new")) return;
  for (const { id, type } of agentsOf(grid, box)) {
    if (roleOf(type) !== "replica" || images.has(id)) continue;
    const name = agentId(groupOf(id));
    if (!images.has(formerOf(name))) continue;
    throw new UsageError(`Cannot start box ${box} without --new: ${notMoved(name)}`);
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
}

/** Marks the founders of a box, and returns the grid that it runs: with --new, replicas that are really new may begin. */
export async function beginReplicas(
  { grid, definitions }: Pick<RunnableGrid, "grid" | "definitions">,
  { box, folder, images, isNew, warn }: Start,
  witnesses: Witnesses,
): Promise<Grid> {
  const { withData = [], empty = [] } = Object.groupBy(
    strangersIn(grid, definitions).filter((replica) => replica.box === box),
    (replica) => hasTakenPart(replica, definitions, images) ? "withData" : "empty",
  );
  // A replica that has only waited relies on no promise, but earlier releases have counted the requests that it got.
  forgetHeard(folder, foundersOf(empty.filter(({ id }) => images.has(id))));
  const lost = isNew && empty.length > 0
    ? await (await import("./lost_disk.ts")).findLost(
      { grid, definitions },
      empty,
      folder,
      witnesses,
    )
    : new Set<AgentId>();
  for (const id of lost) {
    warn(`agent ${id} is not new, but has lost its disk: other boxes have heard from it`);
  }
  const beginning = isNew ? empty.filter(({ id }) => !lost.has(id)) : [];
  markFounders(folder, { beginning, withData, now: Date.now() });
  return isNew
    ? asNew(grid, definitions, new Set([...lost, ...withData.map(({ id }) => id)]))
    : grid;
}
