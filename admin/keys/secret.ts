// The shared secret of a grid's boxes on one machine. Other users cannot read it, so they can neither act as a box or its
// agents nor read their mail.

import { dirname, join } from "@std/path";
import { messageOf, OvidError, unlessThrown } from "../../core/error.ts";
import type { Grid } from "../../core/grid/grid.ts";
import { drawSecret, type Forwarding, withSecret } from "../../transport/secret.ts";
import type { Transport } from "../../transport/transport.ts";
import { ifThere } from "../../box/if_there.ts";
import {
  type CheckedContent,
  damaged,
  readWithSumFile,
  sumFileOf,
  writeSumFile,
  writeWithSumFile,
} from "../../box/journal/checked_file.ts";
import { makeFolderDurably } from "../../box/journal/replace_file.ts";
import { gridError } from "../error.ts";
import { gridFolder, realOf } from "../folders.ts";
import { ignoreOvidFolder } from "../git/ignore_data.ts";

const name = "secret";

const ownerOnly = { mode: 0o600 };

/**
 * The secret in the folder of a grid, if any. The whole text is the secret, so the checksum is in a second file.
 *
 * @throws {OvidError} `journal.corrupt` or `format.newer`
 */
export function readSecret(folder: string): CheckedContent<string> | undefined {
  const path = join(folder, name);
  const advice =
    "Stop all boxes of the grid, delete it, and start them with ovid box GRID, which draws a new one";
  const found = readWithSumFile(path, advice);
  if (found === undefined || found.isChecked) return found;
  // A full disk may have left an empty file without a checksum.
  if (found.value === "") return undefined;
  if (/^[\da-f]{64}$/.test(found.value)) return found;
  throw damaged(path, advice);
}

/** Deletes the secret in the folder of a grid, and its checksum. */
export function removeSecret(folder: string): void {
  const path = join(folder, name);
  for (const file of [path, sumFileOf(path)]) ifThere(() => Deno.removeSync(file));
}

/**
 * Creates the secret of a grid, unless there is one. Boxes that already run from the same grid file use it for their next
 * connections.
 *
 * @throws {OvidError} `start.failed` if it cannot be read or written.
 */
export function makeSecret(grid: Grid): void {
  if (grid.security !== undefined || findSecret(grid) !== undefined) return;
  const folder = gridFolder(grid.file);
  const advice = `Let this user write to ${dirname(folder)}, which may be a link to another disk`;
  refuseOnError("write", folder, advice, () => {
    makeFolderDurably(folder);
    ignoreOvidFolder(folder);
    // Boxes that start together must not each draw their own.
    using lock = Deno.openSync(join(dirname(folder), ".lock"), { write: true, create: true });
    lock.lockSync(true);
    if (findSecret(grid) !== undefined) return;
    removeSecret(folder);
    writeWithSumFile(join(folder, name), drawSecret(), ownerOnly);
  });
}

function refuseOnError<T>(verb: string, folder: string, advice: string, act: () => T): T {
  try {
    return act();
  } catch (error) {
    if (error instanceof OvidError) throw error;
    const cannot = `Cannot ${verb} the grid's secret in ${folder}`;
    throw gridError("start.failed", `${cannot}: ${messageOf(error)}. ${advice}`);
  }
}

function secretOf(grid: Grid): CheckedContent<string> | undefined {
  // Certificates prove more than a secret.
  return grid.security === undefined ? readSecret(gridFolder(grid.file)) : undefined;
}

/**
 * The secret for a box, if there is one. One without a checksum gets it here.
 *
 * @throws {OvidError} `journal.corrupt`, `format.newer`, or `start.failed` if it cannot be read.
 */
export function findSecret(grid: Grid): string | undefined {
  const advice = "Start the box as the user who owns that folder";
  const found = refuseOnError("read", gridFolder(grid.file), advice, () => secretOf(grid));
  if (found?.isChecked !== false) return found?.value;
  // A box with a data folder of its own must start even if that of the grid is read-only.
  unlessThrown(() => writeSumFile(join(gridFolder(grid.file), name), found.value, ownerOnly));
  return found.value;
}

/**
 * Wraps the connections of a client that reads all mail. The secret may exist only once the grid runs.
 *
 * @param versions A grid, or several versions of it. Its boxes may have been started from any of their files.
 * @throws {OvidError} `journal.corrupt` or `format.newer`
 */
export function withGridSecret(
  transport: Transport,
  versions: Grid | readonly Grid[],
  forwarding?: Forwarding,
): Transport {
  const grids = [versions].flat();
  const secret = () => grids.values().map(secretOf).find((found) => found !== undefined)?.value;
  // An error while dialling would look like a box that is down.
  secret();
  return {
    listen: (address) => transport.listen(address),
    // The secret is read once a box has answered, since that box may have drawn it during the dial.
    dial: withSecret(transport, secret, forwarding).dial,
  };
}

/**
 * The secret of a box that starts now. A box that starts later may create it, and a new box gets that of the running grid
 * when a change joins their folders.
 */
export function followSecret(grid: Grid): () => string | undefined {
  let folder = gridFolder(grid.file);
  let secret = findSecret(grid);
  return () => {
    const now = gridFolder(grid.file);
    // Only the name of its file may have gone to another grid, or to another release.
    if (now !== folder && realOf(folder) === realOf(now)) {
      [folder, secret] = [now, findSecret(grid)];
    }
    // A damaged file is reported by the next start or command.
    if (grid.security === undefined) secret ??= unlessThrown(() => readSecret(folder))?.value;
    return secret;
  };
}
