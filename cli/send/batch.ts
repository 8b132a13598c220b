// The idempotency key of `ovid send --where`. An agent scopes such a key to the entity, so one key serves a whole batch.
//
// The key is on disk from before the first request until the batch has ended, so the same command finds it after any
// interruption. A key derived from the command would need no file, but would swallow a second batch that is meant.

import { createHash } from "node:crypto";
import { homedir } from "node:os";
import { join } from "@std/path";
import { ifThere } from "../../box/if_there.ts";
import { makeFolderDurably } from "../../box/journal/replace_file.ts";
import type { Json } from "../../core/data/data.ts";
import { fieldsOf } from "../../core/data/record.ts";
import { unlessThrown } from "../../core/error.ts";
import { quote } from "../../core/text/wording.ts";
import { describeFileError, updateFile } from "../shell/files.ts";

/** Agents remember a key for a day. The last hour is left for the batch to finish. */
export const batchAgeMsMax = 23 * 3_600_000;

export interface Batch {
  readonly key: string;
  /** When an earlier command began this batch; undefined if it is new. */
  readonly begunAt?: number;
  /** Lets the same command begin a new batch. */
  end(): void;
}

export interface BatchOptions {
  readonly folder: string;
  readonly now: number;
  /** Whether a new batch replaces an unfinished one. */
  readonly isNew: boolean;
}

/** The user's own folder, since an operator may have no data of the grid. */
export function batchFolder(): string {
  const state = Deno.env.get("XDG_STATE_HOME") || join(homedir(), ".local", "state");
  return join(state, "ovid", "batches");
}

/**
 * Finds the unfinished batch of a command, or begins one. Only a hash of `command` is stored.
 *
 * @throws {Error} if the key cannot be stored, or no longer makes a repetition safe.
 */
export function openBatch(command: Json, { folder, now, isNew }: BatchOptions): Batch {
  const path = join(folder, createHash("sha256").update(JSON.stringify(command)).digest("hex"));
  const fresh = JSON.stringify({ key: crypto.randomUUID(), begunAt: now });
  let text = fresh;
  try {
    makeFolderDurably(folder);
    updateFile(path, (before) => text = isNew ? fresh : before ?? fresh);
  } catch (cause) {
    const advice = "Give one with --key KEY, or set XDG_STATE_HOME to a writable folder";
    const why = describeFileError(cause, "folder");
    throw new Error(`Cannot keep an idempotency key in ${quote(folder)}: ${why}. ${advice}`, {
      cause,
    });
  }
  const { key, begunAt } = fieldsOf(unlessThrown(() => JSON.parse(text)));
  if (typeof key !== "string" || typeof begunAt !== "number") throw unsafe(`${path} is damaged`);
  if (now - begunAt > batchAgeMsMax) {
    throw unsafe(
      `it began at ${new Date(begunAt).toISOString()}, and agents remember its key for only a day`,
    );
  }
  return {
    key,
    ...text !== fresh && { begunAt },
    // Another command may have begun a new batch meanwhile.
    end: () => void ifThere(() => Deno.readTextFileSync(path) === text && Deno.removeSync(path)),
  };
}

function unsafe(why: string): Error {
  const advice = "To send to all that match, even those that have had the request, add --again";
  return new Error(`Cannot continue the unfinished batch of this command: ${why}\n${advice}`);
}
