// What a point consists of, and the place to which a backup writes it.

import type { LostRow } from "../../core/host/store/lost_rows.ts";
import type { Description } from "../../box/operator/backup/protocol.ts";
import type { LogPosition } from "../../box/store/change_log.ts";

/** A file or a store of a box. */
export interface Copied {
  /** Names the copy in its target. */
  readonly id: number;
  readonly box: string;
  readonly name: string;
}

export interface CopiedFile extends Copied {
  tag: string;
  /** How much of it the target has, and the CRC-32 of that. */
  bytes: number;
  checksum: number;
}

export interface CopiedStore extends Copied {
  readonly owner: string;
  /** How far the target has its transactions. */
  position: LogPosition;
  /** The rows that no box could read; undefined for none. */
  lost?: readonly LostRow[] | undefined;
}

/** What a point knows of the disk of a box. */
export interface Disk {
  readonly box: string;
  /** The agents whose data no other box has. */
  readonly agents: readonly string[];
  /** The id of the box's last start on an empty disk; null for none, and undefined if the box has not told. */
  readonly emptyStart?: string | null | undefined;
}

/** The data of a grid at one cut. */
export interface Point {
  /** By the clock of the backup's machine. It has every write that was acknowledged before, and none that began later. */
  readonly time: number;
  readonly grid?: Description["grid"];
  /** Undefined in a point of release 0.2.0. */
  readonly disks?: readonly Disk[] | undefined;
  readonly files: readonly Readonly<CopiedFile>[];
  readonly stores: readonly Readonly<CopiedStore>[];
  /** No copy has had this id, or a higher one. */
  readonly nextId: number;
}

/** Rows are given as whole lines: see box/store/row_lines.ts. */
export interface Target {
  append(file: Copied, bytes: Uint8Array): Promise<void>;
  /** The rows that this id has now will count only if they are written again before the scan ends. */
  beginScan(store: Copied): Promise<void>;
  writeRows(store: Copied, lines: Uint8Array): Promise<void>;
  endScan(store: Copied): Promise<void>;
}
