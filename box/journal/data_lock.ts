// The lock on a box's data folder: two processes that append to one journal would destroy it.

import { join } from "@std/path";
import { messageOf, OvidError } from "../../core/error.ts";
import { ifThere, textIfThere } from "../if_there.ts";
import { systemHas, unlock } from "../system.ts";

/**
 * The lock on a data folder. The system releases it when the process ends, even in a crash.
 *
 * @internal
 */
export interface DataLock {
  release(): void;
}

/** The file with the process id of the lock's holder, which other processes must be able to read. */
const pidFile = (folder: string) => join(folder, systemHas.advisoryLocks ? "lock" : "lock.pid");

/**
 * Locks the folder for this process: an exclusive lock on the file `lock`. The file is
 * never removed: otherwise two processes could lock two different files of that name.
 *
 * @throws {OvidError} `journal.locked` if the folder is in use.
 */
export function lockData(folder: string): DataLock {
  const path = join(folder, "lock");
  let file: Deno.FsFile | undefined;
  try {
    file = Deno.openSync(path, { read: true, write: true, create: true });
    if (!file.tryLockSync(true)) throw inUse(folder);
    if (systemHas.advisoryLocks) {
      file.truncateSync(0);
      file.writeSync(new TextEncoder().encode(`${Deno.pid}\n`));
    } else Deno.writeTextFileSync(pidFile(folder), `${Deno.pid}\n`);
  } catch (error) {
    file?.close();
    if (error instanceof OvidError) throw error;
    throw new Error(`Cannot lock "${path}": ${messageOf(error)}`, { cause: error });
  }
  const locked = file;
  return {
    release() {
      unlock(locked);
      locked.close();
    },
  };
}

/** Whether any process holds the folder's lock. */
export function isLocked(folder: string): boolean {
  using file = ifThere(() => Deno.openSync(join(folder, "lock")));
  if (file === undefined) return false;
  if (!file.tryLockSync(false)) return true;
  unlock(file);
  return false;
}

function inUse(folder: string): OvidError {
  const pid = textIfThere(pidFile(folder))?.trim() ?? "";
  const who = pid === String(Deno.pid)
    ? "this process already"
    : /^[0-9]+$/.test(pid)
    ? `another process (pid ${pid})`
    : "another process";
  return new OvidError(
    "journal.locked",
    `Cannot use data folder "${folder}": it is in use by ${who}`,
  );
}
