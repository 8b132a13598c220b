// The folder of a continuous backup, while that runs: its lock, and the removal of chains.

import { basename, join } from "@std/path";
import { OvidError } from "../../core/error.ts";
import { exists, namesIn } from "../../box/if_there.ts";
import { makeFolderDurably, syncFolderOf } from "../../box/journal/replace_file.ts";
import { markerName, requireWhole } from "./checksums.ts";
import { gridError } from "../error.ts";
import { describeFileError } from "../files.ts";
import type { OnProgress } from "../progress.ts";
import { markBackup } from "./marker.ts";
import { type Chain, chainsIn, isChainName } from "./pieces.ts";
import { isContinuous, lastPointOf, lockName, pointsOf } from "./points.ts";
import { ownerOnly } from "../../box/owner_only.ts";
import { unlock } from "../../box/system.ts";

/** The files that do not make a folder foreign: those of a new volume, and those of an interrupted first start. */
const harmless = ["lost+found", ".gitignore", ".DS_Store", lockName, `${markerName}.tmp`];

/**
 * Makes the folder if it is missing, and locks it until the result is disposed.
 *
 * @throws {OvidError} `folder.exists`, `folder.unwritable` or `format.newer`
 */
export async function claimFolder(folder: string): Promise<Disposable> {
  const cannot = `Cannot write ${JSON.stringify(folder)}`;
  using open = new DisposableStack();
  try {
    makeFolderDurably(folder, { mode: ownerOnly.folder });
    const other = namesIn(folder).find((name) =>
      !harmless.includes(name) && !name.startsWith("._")
    );
    if (other !== undefined && !isContinuous(folder)) {
      const why = `it has ${JSON.stringify(other)}, and is no continuous backup`;
      throw gridError("folder.exists", `${cannot}: ${why}; name a new or an empty folder`);
    }
    const lock = open.use(Deno.openSync(join(folder, lockName), { write: true, create: true }));
    if (!lock.tryLockSync(true)) {
      throw gridError("folder.exists", `${cannot}: another backup is writing to it`);
    }
    open.defer(() => unlock(lock));
    await requireWhole(folder);
    if (![markerName, ".gitignore"].every((name) => exists(join(folder, name)))) markBackup(folder);
  } catch (error) {
    if (error instanceof OvidError) throw error;
    throw gridError("folder.unwritable", `${cannot}: ${describeFileError(error, "folder")}`);
  }
  return open.move();
}

/** @throws {OvidError} `folder.unwritable` if the folder has been deleted or emptied since `claimFolder`. */
export function requireClaimed(folder: string): void {
  const missing = [markerName, lockName].find((name) => !exists(join(folder, name)));
  if (missing === undefined) return;
  const why =
    `its file ${missing} is gone. Copy the files of a running backup, and do not move them`;
  throw gridError("folder.unwritable", `Cannot write ${JSON.stringify(folder)}: ${why}`);
}

/** Removes what an interrupted backup has left. Returns the chains, of which each has a point. */
export async function recoverChains(folder: string, onProgress?: OnProgress): Promise<Chain[]> {
  const chains: Chain[] = [];
  const draftsIn = (path: string) => namesIn(path).filter((name) => name.endsWith(".tmp"));
  for (const name of draftsIn(folder).filter((name) => isChainName(basename(name, ".tmp")))) {
    await Deno.remove(join(folder, name), { recursive: true });
  }
  for (const chain of chainsIn(folder)) {
    for (const name of draftsIn(chain.path)) await Deno.remove(join(chain.path, name));
    if (pointsOf([chain]).length > 0) chains.push(chain);
    else await removeChain(chain, onProgress);
  }
  return chains;
}

/** Removes a chain. It is renamed first, so that a half-deleted chain is not taken for a damaged one. */
export async function removeChain(chain: Chain, onProgress: OnProgress | undefined): Promise<void> {
  const { name, path } = chain;
  if (!exists(path)) return;
  await Deno.rename(path, `${path}.tmp`);
  syncFolderOf(path);
  const last = lastPointOf([chain]);
  const content = last ? `the points up to ${new Date(last.time).toISOString()}` : "no point";
  onProgress?.(`deleted ${name}, which had ${content}`);
  await Deno.remove(`${path}.tmp`, { recursive: true });
}
