// Decides which replicas of a box may begin their groups: those that it had at its grid's birth, and those of a group
// that an edit of the grid file or a restore has added. Any other replica without data may have lost them, and waits to
// rejoin its group.

import { join } from "@std/path";
import { asLost, asNew, foundersOf, replicasIn } from "../../agents/new_group.ts";
import { groupName, soleReplicasOf } from "../../box/groups.ts";
import {
  type BirthRecord,
  readBirthRecord,
  writeBirthRecord,
} from "../../box/journal/birth_record.ts";
import { type GridRecord, readGridRecord } from "../../box/journal/grid_record.ts";
import { fingerprintOf } from "../../core/grid/change.ts";
import type { AgentEntry, Grid } from "../../core/grid/grid.ts";
import { isMajority } from "../../core/grid/majority.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import type { DurableImage } from "../../core/messages/envelope.ts";
import { shellWord } from "../../core/text/wording.ts";
import { gridOfVersion } from "../change/kept_version.ts";
import { drawId } from "../change/known_grid.ts";
import { gridError } from "../error.ts";
import { dataFolder } from "../folders.ts";
import type { LoadedGrid, RunnableGrid } from "../load.ts";

type Running = Pick<RunnableGrid, "grid" | "definitions">;

/** Records in the journal `folder` that these replicas may begin, while the grid has the version `number`. */
export function allowToBegin(folder: string, replicas: readonly AgentEntry[], number = 0): void {
  if (replicas.length === 0) return;
  const record = readBirthRecord(folder) ?? { disk: drawId() };
  const all = new Set([...allowedIn(record, number), ...replicas.map(({ id }) => id)]);
  writeBirthRecord(folder, { ...record, begins: { number, replicas: [...all] } });
}

function allowedIn(record: BirthRecord | undefined, number: number): readonly string[] {
  return record?.begins?.number === number ? record.begins.replicas : [];
}

/** The replicas of the groups that a file has, and that none of the versions in `records` had. */
function addedIn(file: LoadedGrid, records: readonly GridRecord[]): AgentEntry[] {
  const replicas = replicasIn(file.grid, file.definitions);
  if (replicas.length === 0 || records.length === 0) return [];
  const fingerprint = fingerprintOf(file.grid);
  if (records.some(({ version }) => version.fingerprint === fingerprint)) return [];
  const earlier = records.map(({ version }) => gridOfVersion(file, version));
  const isAdded = (id: AgentId) => earlier.every((grid) => grid?.agents.has(id) === false);
  return replicas.filter((replica) => [replica.id, ...foundersOf([replica])].every(isAdded));
}

/** Before all boxes of an edited file start in their default folders, lets its new groups begin, on new boxes too. */
export function allowAddedOnAll(file: LoadedGrid): void {
  const journals = file.grid.boxes.map((box) => join(dataFolder(file.path, box), "journal"));
  const records = journals.flatMap((journal) => readGridRecord(journal) ?? []);
  const added = addedIn(file, records);
  const number = Math.max(0, ...records.map(({ number }) => number));
  for (const journal of journals) allowToBegin(journal, added, number);
}

/**
 * Lets the new groups of an edited file begin on a disk that is older than they are.
 *
 * @param record What the journal `folder` says of the version that it has run last.
 * @throws {OvidError} `start.failed` if too few boxes of such a group can know that it is new.
 */
export function allowAdded(file: LoadedGrid, folder: string, record: GridRecord): void {
  const allowed = allowedIn(readBirthRecord(folder), record.number);
  const added = addedIn(file, [record]).filter(({ id }) => !allowed.includes(id));
  const founders = added.filter((replica) => foundersOf([replica]).has(replica.id));
  for (const group of Map.groupBy(founders, ({ attrs }) => String(attrs["replicas"])).values()) {
    const known = group.filter(({ box }) => record.version.boxes.includes(box));
    if (group.length === 1 || isMajority(known.length, group.length)) continue;
    throw gridError(
      "start.failed",
      `Cannot start: ${file.path} adds the replicas of ${groupName(group)}, mostly on new boxes. ` +
        `Start this box from the file that it has run, and then run ovid apply ${
          shellWord(file.path)
        }`,
    );
  }
  allowToBegin(folder, added, record.number);
}

/** A box that is about to start. */
export interface ReplicaStart {
  readonly box: BoxId;
  /** The folder of its journal, and the data in it. */
  readonly folder: string;
  readonly images: ReadonlyMap<AgentId, DurableImage>;
  /** The number of the grid's version. */
  readonly number: number;
  /** Whether its disk has replaced another one. */
  readonly isReplacement: boolean;
  /** The agents that have had data on this box, as other boxes remember. */
  readonly remembered: readonly string[];
  /** Whether the grid is in the middle of a change. */
  readonly isChanging?: boolean;
}

/** The grid that a box runs: only the replicas that may begin have the attr `bootstrap`. */
export async function beginReplicas(
  { grid, definitions }: Running,
  { box, folder, images, number, isReplacement, remembered, isChanging }: ReplicaStart,
): Promise<Grid> {
  const replicas = replicasIn(grid, definitions);
  const here = replicas.filter((replica) => replica.box === box);
  // The only replica of a group has no peer to catch up from. It begins anyway, and after a lost disk its box refuses calls.
  const sole = isChanging ? [] : soleReplicasOf({ grid, definitions });
  const isLost = (replica: AgentEntry) =>
    !sole.includes(replica) &&
    (isReplacement || (remembered.includes(replica.id) && !images.has(replica.id)));
  const record = readBirthRecord(folder);
  const allowed = [...allowedIn(record, number), ...sole.map(({ id }) => id)];
  let beginning = here.filter((replica) => allowed.includes(replica.id) && !isLost(replica));
  if (beginning.some(({ id }) => images.has(id))) {
    // Loaded late, since this module imports VR, Paxos and Gobby's machine.
    const { hasTakenPart } = await import("../../agents/stored_replica.ts");
    beginning = beginning.filter((replica) => !hasTakenPart(replica, definitions, images));
  }
  if (record?.begins !== undefined && beginning.length === 0) {
    writeBirthRecord(folder, { ...record, begins: undefined });
  }
  const idsOf = (entries: readonly AgentEntry[]) => new Set(entries.map(({ id }) => id));
  const begun = beginning.length === 0
    ? grid
    : asNew(grid, definitions, idsOf(replicas).difference(idsOf(beginning)));
  return asLost(begun, idsOf(here.filter(isLost)));
}
