// Reads the journals of a backup, or of the folder of a stopped grid.

import { join } from "@std/path";
import { ifThere } from "../../box/if_there.ts";
import { realFiles } from "../../box/journal/files.ts";
import { readData } from "../../box/journal/recovery.ts";
import { verifySmallFiles } from "../../box/journal/small_files.ts";
import type { StoredBox } from "../change/stored_version.ts";
import { requireWhole } from "../backup/checksums.ts";
import { readOwner } from "../data_owner.ts";
import { describeFileError } from "../files.ts";
import { readSecret } from "../keys/secret.ts";
import type { OnProgress } from "../progress.ts";
import { restoreDraftPrefix } from "./journals.ts";

/**
 * @param refuse Makes the error for a folder that cannot be listed.
 * @throws {OvidError} if a file is damaged, or has a newer format.
 */
export async function readBoxes(
  folder: string,
  refuse: (why: string) => Error,
  onProgress?: OnProgress,
): Promise<StoredBox[]> {
  const entries = await Array.fromAsync(Deno.readDir(folder)).catch((error) => {
    const target = ifThere(() => Deno.lstatSync(folder).isSymlink && Deno.readLinkSync(folder));
    if (!target) throw refuse(describeFileError(error, "folder"));
    throw refuse(`it is only a link to the folder ${target} that was beside it; move that one`);
  });
  await requireWhole(folder, onProgress);
  readSecret(folder);
  const boxes: StoredBox[] = [];
  for (const { name } of entries.filter(({ isFile }) => !isFile)) {
    if (name.startsWith(restoreDraftPrefix)) continue;
    const journal = join(folder, name, "journal");
    readOwner(join(folder, name));
    verifySmallFiles(journal);
    boxes.push({ journal, images: await readData(realFiles, journal) });
  }
  return boxes;
}
