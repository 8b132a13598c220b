// Whether a box may start without data. An empty folder looks the same at a first start and after
// a loss, so the box needs a witness: its operator, another box, or its machine. The operator's
// --new may linger in a script, so it counts only where no loss is known. A known loss is accepted
// by its id, which no later loss has.

import type { Deployment } from "../../box/box_options.ts";
import { isHere } from "../../core/config/address.ts";
import type { BoxId } from "../../core/id.ts";
import type { OptionNamer } from "../../core/text/option_name.ts";
import { nameAgents } from "../../core/grid/parts.ts";
import { soleCopiesOn } from "../change/lost_data.ts";
import { entryOf, type Memory } from "../change/machine_memory.ts";
import { gridError } from "../error.ts";

const manual = '(see "Begin empty" in docs/reference/recovery.md)';

/** What a starting box has on its disk, and what its machine and its operator say of that. */
export interface DiskAtStart {
  readonly box: BoxId;
  /** Its data folder, and whether that is the default one. */
  readonly folder: string;
  readonly isAtHome: boolean;
  /** The id of the disk; undefined if no box has run on it. */
  readonly disk: string | undefined;
  /** The agents that have data on it. */
  readonly stored: readonly string[];
  readonly memory: Memory | undefined;
  /** The ids of the losses that the operator accepts. */
  readonly dropLost: readonly string[];
  readonly hasPeers: boolean;
  readonly nameOption: OptionNamer;
}

/** A box that other machines reach may be in a new container, or on a new machine. */
export const isReachable = (address: string): boolean => !isHere(`tcp://${address}`);

/**
 * For a box of whose disk no other box has told.
 *
 * @param needsNew Whether only the operator could tell that this is a first start, and has not.
 * @throws {OvidError} `start.failed` if an agent would serve empty, though it has had data or may have.
 */
export function requireOwnDisk(
  running: Pick<Deployment, "grid" | "definitions">,
  start: DiskAtStart,
  needsNew: boolean,
): void {
  const { box, folder, disk, stored, memory, nameOption } = start;
  const sole = soleCopiesOn(box, running);
  if (sole.some(({ id }) => stored.includes(id))) return;
  requireNoLoss(sole.map(({ id }) => id), start);
  if (disk !== undefined || !needsNew || isDropped(memory, start.dropLost)) return;
  const empty = sole.filter((each) => each.isLikelyToStore).map(({ id }) => id);
  if (empty.length === 0) return;
  throw refusal(
    start,
    `${folder} has no data of ${nameAgents(empty)}, and no other box can tell whether it had any`,
    "If it has run before, start it with its data",
    `If this is its first start, use ${nameOption("isNew")} once ${manual}`,
  );
}

/**
 * @param beginning The agents that are about to begin empty.
 * @throws {OvidError} `start.failed` if the machine remembers data of one, and the operator has not accepted their loss.
 */
export function requireNoLoss(beginning: readonly string[], start: DiskAtStart): void {
  const { folder, isAtHome, disk, stored, memory, dropLost, nameOption } = start;
  if (memory === undefined || isDropped(memory, dropLost)) return;
  // A run with --watch leaves no memory, so a default folder that has been used may be a later one.
  if (disk !== undefined && (disk === memory.disk || (isAtHome && memory.isAtHome))) return;
  const missing = new Set(memory.entries).difference(new Set(stored.map(entryOf)));
  const lost = beginning.filter((id) => missing.has(entryOf(id)));
  if (lost.length === 0) return;
  throw refusal(
    start,
    `${folder} lacks the data of ${nameAgents(lost)}, which this box has had in ${memory.folder}`,
    "Start it with those data",
    howToDrop([memory], nameOption),
  );
}

/**
 * For a grid of which no box has its folder.
 *
 * @throws {OvidError} `start.failed` unless the operator accepts the loss of all that the machine remembers.
 */
export function requireAllDropped(
  { path, nameOption }: { readonly path: string; readonly nameOption: OptionNamer },
  memories: readonly Memory[],
  dropLost: readonly string[],
): void {
  if (memories.every((memory) => isDropped(memory, dropLost))) return;
  const entries = [...new Set(memories.flatMap((each) => each.entries))].join(", ");
  const folders = memories.map(({ folder }) => folder).join(", ");
  throw gridError(
    "start.failed",
    `Cannot start grid ${JSON.stringify(path)}: it lacks the data of ${entries}, which it has ` +
      `had in ${folders}. Start it with those data. ${howToDrop(memories, nameOption)}`,
  );
}

/** Whether the operator accepts the loss of the disk that the machine remembers. */
export function isDropped(memory: Memory | undefined, dropLost: readonly string[]): boolean {
  return memory !== undefined && dropLost.includes(memory.disk);
}

function howToDrop(memories: readonly Memory[], nameOption: OptionNamer): string {
  const ids = memories.map(({ disk }) => disk).join(",");
  return `To begin empty, add ${nameOption("dropLost")} ${ids} ${manual}`;
}

function refusal({ box, hasPeers }: DiskAtStart, why: string, remedy: string, other: string) {
  const peers = hasPeers ? ", or start the other boxes first" : "";
  return gridError("start.failed", `Cannot start box ${box}: ${why}. ${remedy}${peers}. ${other}`);
}
