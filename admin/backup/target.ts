// What a point consists of, and the place to which a backup writes it.

import { z } from "zod";
import { filePattern } from "../../box/operator/backup/protocol.ts";
import { storePattern } from "../../box/store/folder.ts";
import { tables } from "../../core/store.ts";

export function makePointSchema() {
  const text = z.string();
  const count = z.int().nonnegative();
  const copied = (name: RegExp) =>
    z.object({ id: count, box: text.regex(/:\d+$/), name: text.regex(name) });
  const disk = z.object({
    box: text,
    /** The agents whose data no other box has. */
    agents: z.array(text),
    /** The id of the box's last start on an empty disk; null for none, and undefined if the box has not reported it. */
    emptyStart: text.nullish(),
    /** The agents whose data were lost with an earlier disk; undefined for none. */
    lost: z.array(text).optional(),
  });
  const store = copied(storePattern).extend({
    owner: text,
    /** The position in the store's change log up to which the target has its transactions. */
    position: z.object({ log: text, at: count }),
    /** The rows that no box could read; undefined for none. */
    lost: z.array(z.tuple([z.enum(tables), text]).readonly()).readonly().optional(),
  });
  return z.object({
    /**
     * The point's time, by the backup's clock. It has every write that was acknowledged before, and none that began
     * later.
     */
    time: count,
    grid: z.object({ id: text, foundedAt: z.number(), aliases: z.array(text).readonly() })
      .optional(),
    /** Stored points may lack this: see `presumedDisksOf` in emptied.ts. */
    disks: z.array(disk).optional(),
    /** How much the target has of each file, and the CRC-32 of that. */
    files: z.array(copied(filePattern).extend({ tag: text, bytes: count, checksum: count })),
    stores: z.array(store),
    /** The lowest id that no copy has had yet. */
    nextId: count,
  });
}

/** The data of a grid at one cut. */
export type Point = Readonly<z.infer<ReturnType<typeof makePointSchema>>>;
export type CopiedFile = Point["files"][number];
export type CopiedStore = Point["stores"][number];

/** A file or a store of a box. Its id names the copy in its target. */
export type Copied = Readonly<Pick<CopiedFile, "id" | "box" | "name">>;

/** What a point knows of the disk of a box. */
export type BackedUpDisk = NonNullable<Point["disks"]>[number];

/** The place to which a backup writes. Rows are given as whole lines: see box/store/row_lines.ts. */
export interface BackupTarget {
  append(file: Copied, bytes: Uint8Array): Promise<void>;
  /** Begins a scan. The rows that the store's id has now count only if they are written again before the scan ends. */
  beginScan(store: Copied): Promise<void>;
  /** @param isScan Whether the rows continue the scan. Otherwise they are changes. */
  writeRows(store: Copied, lines: Uint8Array, isScan: boolean): Promise<void>;
  endScan(store: Copied): Promise<void>;
}
