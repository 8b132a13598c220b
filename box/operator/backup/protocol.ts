// What a backup asks of a box. The client keeps all progress, so it goes on after a lost link:
//
//   subscribe, scan      It reads a store while that changes,
//   changes              and applies the transactions since the scan began. That gives an exact copy at each later position.
//   hold, release        All boxes stop writing for some milliseconds. That moment is the cut: their disks have what they
//                        would have after a loss of power, and every agent can go on from that.
//   changes, read        It takes the stores up to the cut, and what it lacks of the journals and snapshots.
//   acknowledge          The point is durable.

import { z } from "zod";
import { tables } from "../../../core/store.ts";
import { storePattern } from "../../store/folder.ts";

/** The most bytes in a part of a result. In base64, a part must fit in one line. */
export const partBytes = 512 * 1024;

/** How long a box holds its writes at most. */
export const holdMsMax = 5000;

/** The names of the files that a backup has of a box, beside its stores. */
export const filePattern = /^(agents\.json|grid|(journal|snapshot)-\d+)$/;

function makeDescriptionSchema() {
  const name = z.string();
  const count = z.int().nonnegative();
  return z.object({
    grid: z.object({ id: name, foundedAt: z.number(), aliases: z.array(name).readonly() })
      .optional(),
    /** The name of the restore that the box's data come from; empty for none. */
    origin: name,
    /** The box's last start on an empty disk, with the agents that began without data. Null if it knows of none. */
    emptyStart: z.object({
      id: name,
      at: z.number(),
      agents: z.array(name),
      /** Empty. A backup of 0.7.0 refuses a description without it, as during a rolling upgrade. */
      founders: z.array(name).optional(),
    }).nullable(),
    /** The box's agents whose data were lost with an earlier disk, until an operator accepts that. */
    lost: z.array(name),
    /** The box's agents that have nothing to lose with the disk. */
    stateless: z.array(name),
    /** The number of the grid version that the box runs. */
    version: count,
    stage: z.enum(["running", "changing", "outside"]),
    /** All boxes of the grid, each with the agents whose data no other box has. */
    boxes: z.array(z.object({ box: name, address: name, agents: z.array(name) })),
    /** All groups of the grid, spares included. */
    groups: z.array(z.object({ name, replicas: z.array(z.object({ id: name, box: name })) })),
    /** The box's own voting replicas. */
    replicas: z.array(z.object({
      id: name,
      epoch: count,
      members: z.array(name),
      leads: z.boolean(),
      /** Whether the replica's store follows its log. Single rows may be damaged all the same. */
      isSound: z.boolean(),
      /** Where its log begins, and the position of its checkpoint. */
      base: count,
      checkpoint: count,
    })),
    /** The stores that the box's snapshot names. The grid may no longer have their agents. */
    stores: z.array(z.object({
      name: name.regex(storePattern),
      agent: name.optional(),
      /** The damage that the store's replica has found. */
      damage: name.optional(),
      /** Whether the fault lies with the machine, so that the store itself may be sound. */
      isUnavailable: z.boolean(),
      end: z.object({ log: name, at: count }).optional(),
    })),
  });
}

/** Makes the schemas of each call and of its result. A box builds them for its first backup. */
export function makeCallSchemas() {
  const name = z.string();
  const count = z.int().nonnegative();
  const nothing = z.object({});
  const position = z.object({ log: name, at: count });
  const cursor = z.object({ table: z.enum(tables), from: name });
  const description = makeDescriptionSchema();
  const part = z.object({ base64: name });
  /** While a file keeps its `tag`, it only grows. */
  const file = z.object({ name: name.regex(filePattern), bytes: count, tag: name });
  return {
    describe: [nothing, description],
    subscribe: [z.object({ store: name, reader: name }), position],
    /** The rows have `bytes` in all. Without `next`, they are the last. With `damage`, some may be marked as lost. */
    scan: [
      z.object({ store: name, cursor }),
      part.extend({
        bytes: count,
        next: cursor.optional(),
        damage: name.optional(),
        moment: name.optional(),
      }),
    ],
    /** More of the rows of the last scan. */
    scanned: [z.object({ at: count }), part],
    /** A part of the value of one row, if it has this checksum, or its store is at the `moment` of another replica's scan. */
    row: [
      z.object({
        store: name,
        table: z.enum(tables),
        key: name,
        checksum: z.int().optional(),
        moment: name.optional(),
        at: count,
      }),
      z.object({ found: part.extend({ bytes: count }).optional() }),
    ],
    /** Reads a store's transactions. The result is empty if the log no longer has them. */
    changes: [z.object({ store: name, reader: name, from: position, to: count }), part.partial()],
    /**
     * `leftOut` describes the damaged small files that the box does not offer. The only box of a cut waits for no
     * other: with `isAlone` it resumes writing at once, and `heldAt` is its time of day during the hold.
     */
    hold: [
      z.object({ ms: count.max(holdMsMax), isAlone: z.boolean().optional() }),
      description.extend({
        files: z.array(file),
        leftOut: z.array(name),
        heldAt: z.number().optional(),
      }),
    ],
    /** Releases the hold on the journal. Fails if the hold has already ended. */
    release: [nothing, nothing],
    read: [z.object({ file: name, at: count }), part],
    /**
     * Tells the box that a file is damaged. The call fails, and so does each hold until a snapshot has replaced that
     * file.
     */
    reject: [z.object({ file: name.regex(filePattern), why: name }), nothing],
    /** The CRC-32 of the first bytes of a file. */
    checksum: [z.object({ file: name, bytes: count }), z.object({ checksum: count })],
    acknowledge: [
      z.object({
        reader: name,
        positions: z.array(position),
        point: z.object({ ageMs: count, everyMs: count.optional() }).optional(),
      }),
      nothing,
    ],
  } as const;
}

export type CallSchemas = ReturnType<typeof makeCallSchemas>;
export type CallName = keyof CallSchemas;
export type InputOf<Name extends CallName> = z.infer<CallSchemas[Name][0]>;
export type CallResultOf<Name extends CallName> = z.infer<CallSchemas[Name][1]>;

/** What a box knows of its grid, and has on its disk. */
export type Description = CallResultOf<"describe">;

/** The position at which a scan continues. */
export type Cursor = InputOf<"scan">["cursor"];
