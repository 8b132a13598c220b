// The differences between operating systems. Only the layers below this one, and functions that a
// thread gets as text, ask for the system themselves.

import { unlessThrown } from "../core/error.ts";

/** The system's name. The page of `ovid play` loads this module too, and has no `Deno`. */
const os: string = typeof Deno === "undefined" ? "browser" : Deno.build.os;

/** In Node, the name of the system is "win32". */
export const isWindows: boolean = os.startsWith("win");
export const isLinux: boolean = os === "linux";

// Defined by the bundler.
declare const OVID_BUILT: true | undefined;

/** Whether the program is bundled, as users get it, and does not run from its sources. */
export const isBuilt: boolean = typeof OVID_BUILT !== "undefined";

/** Features that Unix has and Windows lacks. */
export const systemHas = {
  /**
   * Locks that only exclude other locks. On Windows a shared lock fails all writes, and an
   * exclusive one fails reads and writes by any other handle (Microsoft's LockFileEx, "Remarks").
   */
  advisoryLocks: !isWindows,
  /**
   * Renaming while files are open. Windows renames no folder with an open file, and not every file system replaces an
   * open file (Microsoft's FILE_RENAME_INFORMATION, "Remarks"). A file that Deno has open can be renamed or removed,
   * but not one that SQLite has open.
   */
  renamesWhileOpen: !isWindows,
  /** Syncing a folder. Windows cannot open a folder, and logs changes of names itself. */
  folderSync: !isWindows,
  fileModes: !isWindows,
  colonsInNames: !isWindows,
  /** Signals between processes, and process groups. On Windows, sending SIGTERM is a hard kill. */
  signals: !isWindows,
  /** execv(3), by which a process restarts in place. */
  exec: !isWindows,
  /** Opening an inherited pipe as a file. On Windows, Deno gives it to `node:net`, but not to `node:fs`. */
  pipesAsFiles: !isWindows,
} as const;

/** @throws {Error} on Windows, which cannot do `action`, such as "pause a box". */
export function requireUnix(action: string): void {
  if (!isWindows) return;
  throw new Error(`Cannot ${action} on Windows; run Ovid in WSL, the Windows Subsystem for Linux`);
}

/** A path with forward slashes, for use as text. */
export const slashed = (path: string): string => isWindows ? path.replaceAll("\\", "/") : path;

/** Where programs keep their caches for the user with this home folder. */
export function userCacheFolder(home: string): string {
  if (isWindows) return Deno.env.get("LOCALAPPDATA") || `${home}/AppData/Local`;
  return `${home}/${os === "darwin" ? "Library/Caches" : ".cache"}`;
}

/** Links to a folder. Windows gets a junction, which needs no privilege but cannot be relative. */
export function makeFolderLink(link: string, target: string, relativeTarget = target): void {
  if (isWindows) Deno.symlinkSync(target, link, { type: "junction" });
  else Deno.symlinkSync(relativeTarget, link);
}

/**
 * Unlocks a file that is about to be closed. Closing alone may take effect late: on Windows, and
 * while a child process that is being started has the file open. Errors are ignored, since closing
 * unlocks too, and Wine throws after a successful unlock.
 */
export function unlock(file: Deno.FsFile): void {
  unlessThrown(() => file.unlockSync());
}

/** Quotes one of Ovid's own values as a JSON argument for sh, or on Windows for cmd.exe. */
export function jsonWord(value: object): string {
  const text = JSON.stringify(value);
  return isWindows ? JSON.stringify(text) : `'${text}'`;
}
