// Makes the salvaged file of a store, and puts it in the place of the damaged one.

import { basename, dirname } from "@std/path";
import { fitToLoss } from "../../core/host/store/lost_rows.ts";
import { readMeta } from "../../core/host/store/meta.ts";
import { tables } from "../../core/store.ts";
import { exists, ifThere } from "../if_there.ts";
import { syncFolderOf } from "../journal/replace_file.ts";
import { freeBytesOf } from "../journal/reserve.ts";
import { inTurns } from "../turns.ts";
import { draftOf, removeDraft } from "./rewrite.ts";
import { salvage, type SalvageOptions } from "./salvage.ts";
import { commitTo, loadModules, openToWrite, SqliteReader } from "./sqlite.ts";

/** The damaged file is kept only while the disk has this much room, beside that for another copy of it. */
const spareBytes = 256 * 1024 * 1024;

/** @throws {Error} that says why the store cannot be salvaged. No draft is left then. */
export async function draftSalvaged(
  path: string,
  meta: string | undefined,
  options: SalvageOptions,
): Promise<void> {
  const draft = draftOf(path);
  removeDraft(path);
  if (!exists(path)) throw new Error("it has no file");
  const { size } = Deno.statSync(path);
  const free = await freeBytesOf(dirname(path));
  // A draft that fills the disk would take the journal's room.
  if (free < size) throw new Error(`a copy needs ${size} bytes, and the disk has ${free} free`);
  using onError = new DisposableStack();
  onError.defer(() => removeDraft(path));
  const { entities, emptied } = await salvage({ path, draft, meta }, options);
  {
    using open = new DisposableStack();
    const reader = open.adopt(new SqliteReader(draft, "live"), (reader) => reader.close());
    const found = readMeta(reader, basename(path));
    if (entities < found.entities) {
      throw new Error(`it has lost ${found.entities - entities} entities whose keys are unknown`);
    }
    const changes = await inTurns(fitToLoss(reader, { ...found, entities }, emptied));
    const modules = loadModules();
    const database = open.adopt(openToWrite(modules, draft, tables), (each) => each.close());
    commitTo(modules, database, changes);
    reader.refresh();
  }
  if (exists(`${draft}-wal`)) throw new Error("the disk has not taken all of the new file");
  onError.move();
  keepDamaged(path, free >= 2 * size + spareBytes);
}

/** Gives the draft the name of its closed store. Returns the path of the damaged file, if that is kept. */
export function installSalvaged(path: string): string | undefined {
  // The salvage has emptied SQLite's log. A backup that still reads the old file must not share it with the new one.
  for (const suffix of ["-wal", "-shm"]) ifThere(() => Deno.removeSync(path + suffix));
  const { mode } = Deno.statSync(path);
  if (Deno.build.os !== "windows" && mode !== null) Deno.chmodSync(draftOf(path), mode & 0o777);
  syncFolderOf(path);
  Deno.renameSync(draftOf(path), path);
  syncFolderOf(path);
  return exists(damagedFileOf(path)) ? damagedFileOf(path) : undefined;
}

const damagedFileOf = (path: string): string => `${path}.damaged`;

function keepDamaged(path: string, hasRoom: boolean): void {
  ifThere(() => Deno.removeSync(damagedFileOf(path)));
  try {
    if (hasRoom) Deno.linkSync(path, damagedFileOf(path));
  } catch {
    // The file system may have no hard links.
  }
}
