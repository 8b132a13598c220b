// Whether a box may start without data. An empty folder looks the same at a first start and after
// a loss, so the box needs a witness: its operator, another box, or its machine.

import type { Deployment } from "../../box/box_options.ts";
import { isHere } from "../../core/config/address.ts";
import type { BoxId } from "../../core/id.ts";
import { nameAgents, soleCopiesOn } from "../change/lost_data.ts";
import { entryOf, type Memory } from "../change/machine_memory.ts";
import { gridError } from "../error.ts";

const manual = '(see "Begin empty" in docs/reference/recovery.md)';

/** A start of which no other box can tell whether it has lost data. */
export interface LoneStart {
  readonly box: BoxId;
  /** Its data folder, and whether that is the default one. */
  readonly folder: string;
  readonly isAtHome: boolean;
  /** The id of the disk; undefined if no box has run on it. */
  readonly disk: string | undefined;
  /** The agents that have data on it. */
  readonly stored: readonly string[];
  readonly memory: Memory | undefined;
  /** Whether the machine may be as new as the folder, so that its lack of a memory proves nothing. */
  readonly mayBeNewMachine: boolean;
  /** The user's name for the option `isNew`. */
  readonly option: string;
}

/** A box that other machines reach may be in a new container, or on a new machine. */
export const isReachable = (address: string): boolean => !isHere(`tcp://${address}`);

/** @throws {OvidError} `start.failed` if an agent would serve empty, though it has had data or may have. */
export function requireOwnDisk(
  running: Pick<Deployment, "grid" | "definitions">,
  { box, folder, isAtHome, disk, stored, memory, mayBeNewMachine, option }: LoneStart,
): void {
  const sole = soleCopiesOn(box, running);
  if (sole.some(({ id }) => stored.includes(id))) return;
  const hasPeers = running.grid.boxes.length > 1;
  const refuse = (why: string, remedy: string) =>
    gridError(
      "start.failed",
      `Cannot start box ${box}: ${why}. ${remedy}${
        hasPeers ? ", or start the other boxes first" : ""
      }. To begin empty, use ${option} once ${manual}`,
    );
  // A run with --watch leaves no memory, so a default folder that has been used may be a later one.
  const isUsed = disk !== undefined && (disk === memory?.disk || (isAtHome && memory?.isAtHome));
  const lost = sole.map(({ id }) => id).filter((id) => memory?.entries.includes(entryOf(id)));
  if (memory !== undefined && lost.length > 0 && !isUsed) {
    throw refuse(
      `${folder} lacks the data of ${nameAgents(lost)}, which this box has had in ${memory.folder}`,
      "Start it with those data",
    );
  }
  const empty = sole.filter((each) => each.isLikelyToStore).map(({ id }) => id);
  if (disk !== undefined || !mayBeNewMachine || empty.length === 0) return;
  throw refuse(
    `${folder} has no data of ${nameAgents(empty)}, and no other box can tell whether it had any`,
    "If it has run before, start it with its data",
  );
}

/** The error for a grid whose boxes have all lost their folders. */
export function gridHasHadData(path: string, memories: readonly Memory[], option: string): Error {
  const entries = [...new Set(memories.flatMap((each) => each.entries))].join(", ");
  const folders = memories.map(({ folder }) => folder).join(", ");
  return gridError(
    "start.failed",
    `Cannot start grid ${JSON.stringify(path)}: it lacks the data of ${entries}, which it has ` +
      `had in ${folders}. Start it with those data. To begin empty, use ${option} once ${manual}`,
  );
}
