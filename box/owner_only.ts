// Keeps the data of agents from the other users of a machine. They lie in folders that only their owner can enter, so
// the modes of the files in there do not matter. The umask stays as it is, since activities share it.

import { unlessThrown } from "../core/error.ts";
import { writeAll } from "./streams.ts";
import { systemHas } from "./system.ts";

/** The modes for new folders, and for new files outside of such folders. Windows ignores them. */
export const ownerOnly = { folder: 0o700, file: 0o600 } as const;

const groupAndOthers = 0o077;
const others = 0o007;
const sticky = 0o1000;

/**
 * Removes other users' permissions from one of Ovid's folders or files. Returns false if it stays open to everyone, as
 * when it belongs to another user, or its file system has no modes.
 */
export function restrictToOwner(path: string): boolean {
  if (!systemHas.fileModes) return true;
  const found = unlessThrown(() => Deno.statSync(path));
  // A user may name a device or a pipe as a file.
  if (!found?.isFile && !found?.isDirectory) return true;
  const mode = found.mode ?? 0;
  if ((mode & groupAndOthers) === 0) return true;
  // A sticky folder, such as /tmp, is meant to be shared.
  if ((mode & sticky) === 0) unlessThrown(() => Deno.chmodSync(path, mode & 0o7700));
  return !isOpenToAll(path);
}

export function isOpenToAll(path: string): boolean {
  return ((unlessThrown(() => Deno.statSync(path).mode) ?? 0) & others) !== 0;
}

/** Returns the result of `read`, or undefined if permission is denied. */
export function ifPermitted<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof Deno.errors.PermissionDenied) return undefined;
    throw error;
  }
}

/**
 * Writes a file that only its owner can read. An append keeps the mode of an existing file, which a log shipper may need.
 * The `mode` of `Deno.writeFile` would also change a device.
 */
export function writeOwnerOnly(path: string, text: string, { append = false } = {}): void {
  const how = append ? { append } : { write: true, truncate: true };
  using file = Deno.openSync(path, { ...how, create: true, mode: ownerOnly.file });
  if (!append) restrictToOwner(path);
  writeAll(file, text);
}
