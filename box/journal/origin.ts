// Records which restore a box's data come from. A machine that was offline while its grid was
// restored from a backup returns with other data. Its replicas contradict the restored ones, and
// acknowledged changes could be lost. So boxes ignore a peer whose data have another origin.

import { join } from "@std/path";
import type { Json } from "../../core/data/data.ts";
import { fieldsOf } from "../../core/data/record.ts";
import { unlessThrown } from "../../core/error.ts";
import type { BoxId } from "../../core/id.ts";
import { textIfThere } from "../if_there.ts";
import {
  damaged,
  readWithSumFile,
  type Unchecked,
  writeSumFile,
  writeWithSumFile,
} from "./checked_file.ts";
import { afterMarker, markerOf } from "./markers.ts";
import { replaceFile } from "./replace_file.ts";

const fileName = "restored";
/** This file has the id of the hold that `ovid release` has ended. */
const releasedFileName = "released";

/**
 * Generates a unique name for a restore. The name includes the version marker, because all boxes,
 * even of releases without markers, compare the file's whole text.
 *
 * @param held The agents whose activities the restore holds. They are a part of the name, so that a
 *   box which begins empty learns them from its peers.
 */
export function drawRestoreName(held: readonly string[] = []): string {
  const name = `${markerOf("restored")} ${crypto.randomUUID()}`;
  return held.length === 0 ? name : `${name} holds ${JSON.stringify(held)}`;
}

/** The agents whose activities a restore holds, and the id of that restore. */
export interface RestoreHold {
  readonly id: string;
  readonly agents: ReadonlySet<string>;
}

function holdIn(name: string | undefined): RestoreHold | undefined {
  const [, id, list = ""] = / (\S+) holds (\[.*\])$/.exec(name ?? "") ?? [];
  return id === undefined ? undefined : { id, agents: new Set(JSON.parse(list)) };
}

/** Matches the restore names that are stored without a checksum. */
const releasedName = /^(ovid restored 1 )?[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/;

/**
 * The name of the restore that the data in the journal `folder` come from, if any. The whole file
 * is the name, so the checksum is in a second file.
 *
 * @throws {OvidError} `journal.corrupt` or `format.newer`
 */
export function readRestored(folder: string, unchecked?: Unchecked): string | undefined {
  const path = join(folder, fileName);
  const advice = "Copy it from another box of the grid; if no other box has it, delete it";
  const found = readWithSumFile(path, advice);
  if (found === undefined) return undefined;
  afterMarker("restored", found.value, path);
  if (found.isChecked) return found.value;
  if (!releasedName.test(found.value)) throw damaged(path, advice);
  if (unchecked === "addChecksum") writeSumFile(path, found.value);
  return found.value;
}

/** Whether the data in the journal `folder` come from a restore; false if that is unreadable. */
export function isRestored(folder: string): boolean {
  return unlessThrown(() => readRestored(folder)) !== undefined;
}

/** Records that the data in the journal `folder`, so far unmarked, come from the restore `name`. */
export function markRestored(folder: string, name: string): void {
  writeWithSumFile(join(folder, fileName), name);
}

/** The restore that a box's data come from, which the box compares with its peers'. */
export class RestoreOrigin {
  readonly #folder: string | undefined;
  /** The name of the restore, empty for none; undefined while the replicas of this box have no data. */
  #name: string | undefined;
  #hold: RestoreHold | undefined;
  #isReleased: boolean;

  /** @param folder The journal's folder; undefined if the journal is in memory. */
  constructor(folder: string | undefined, hasReplicas: boolean) {
    this.#folder = folder;
    const name = folder && readRestored(folder);
    this.#name = name ?? (hasReplicas ? "" : undefined);
    this.#hold = holdIn(name);
    this.#isReleased = folder !== undefined && this.#hold !== undefined &&
      textIfThere(join(folder, releasedFileName)) === this.#hold.id;
  }

  /** The name of the restore; undefined if the data come from none. */
  get name(): string | undefined {
    return this.#name || undefined;
  }

  /** The restore's hold on activities; undefined if the data come from no restore with a hold. */
  get hold(): RestoreHold | undefined {
    return this.#hold;
  }

  /** Whether the whole grid has been released from that hold. */
  get isReleased(): boolean {
    return this.#isReleased;
  }

  /** @throws {Error} if the disk fails. */
  markReleased(): void {
    if (this.#hold === undefined || this.#isReleased) return;
    if (this.#folder !== undefined) {
      replaceFile(join(this.#folder, releasedFileName), this.#hold.id);
    }
    this.#isReleased = true;
  }

  /** The name of the restore that this box's data come from, for its hello to another box. */
  get hello(): { readonly restored?: string; readonly released?: true } {
    if (this.#name === undefined) return {};
    return { restored: this.#name, ...this.#isReleased && { released: true } };
  }

  /**
   * Returns whether a peer's data, by its hello, may come from the same restore as this box's. If
   * this box's replicas have no data yet, it records the peer's restore as its own. It also
   * learns of a release that it has missed.
   *
   * @throws {Error} if the disk fails.
   */
  meet(hello: Json | undefined): boolean {
    const { restored, released } = fieldsOf(hello);
    if (typeof restored !== "string") return true;
    if (this.#name === undefined) {
      // The replicas of this box will get their data from the others.
      if (restored === "") return true;
      this.#name = restored;
      this.#hold = holdIn(restored);
      if (this.#folder !== undefined) markRestored(this.#folder, restored);
    }
    if (restored !== this.#name) return false;
    if (released === true) this.markReleased();
    return true;
  }
}

/** Why a box ignores a peer whose data are not from the same restore, and what to do. */
export const describeOrigin = (peer: BoxId): string =>
  `ignores all mail from ${peer}: the data of one of the two boxes are older than the last ovid restore. ` +
  "Stop that box, move its data folder away, and start it again";
