// Keeps data that a box must give up, and that its grid knows nothing of: it may have acknowledged them on an empty disk,
// while it could reach no other box. They go to a folder like that of a backup, and only an operator deletes them.

import { dirname, join } from "@std/path";
import type { DurableImage } from "../../core/messages/envelope.ts";
import { isEmpty } from "../../core/host/records/image.ts";
import type { AgentId } from "../../core/id.ts";
import { entryOfData } from "../../core/grid/parts.ts";
import type { BoxLog } from "../../box/box_options.ts";
import { namesIn, textIfThere } from "../../box/if_there.ts";
import { type GridRecord, writeGridRecord } from "../../box/journal/grid_record.ts";
import type { Journal } from "../../box/journal/journal.ts";
import { fileName as manifestName } from "../../box/journal/manifest.ts";
import { replaceFile } from "../../box/journal/replace_file.ts";
import { fileNameOf } from "../folders.ts";
import { writeImages } from "../offline/write_images.ts";
import type { BoxFolder } from "./stage_data.ts";

/** @param folder The journal of a box. */
const homeOf = (folder: string): string => join(dirname(folder), "set-aside");

/** The folders with the data that the box of the journal `folder` has set aside. */
export function foldersSetAside(folder: string): string[] {
  return namesIn(homeOf(folder)).map((name) => join(homeOf(folder), name)).sort();
}

export const describeSetAside = (folder: string): string =>
  `has set data aside in ${folder}. It may have acknowledged them, and the grid does not have them. ` +
  'Read "Data that were set aside" in docs/reference/recovery.md, and then delete that folder';

/**
 * Copies the data of agents that do not run. The caller may discard them afterwards.
 *
 * @param record Says which grid they were written in.
 */
export async function setAside(
  agents: readonly AgentId[],
  record: GridRecord,
  { box, folder, journal, log }: BoxFolder & { journal: Pick<Journal, "read">; log: BoxLog },
): Promise<void> {
  const images = new Map<AgentId, DurableImage>();
  for (const agent of agents) {
    const image = await journal.read(agent);
    if (!isEmpty(image)) images.set(agent, image);
  }
  if (images.size === 0) return;
  const aside = join(homeOf(folder), fileNameOf(new Date().toISOString()));
  const copy = join(aside, fileNameOf(box), "journal");
  await writeImages(copy, images);
  const manifest = textIfThere(join(folder, manifestName));
  if (manifest !== undefined) replaceFile(join(copy, manifestName), manifest);
  writeGridRecord(copy, record);
  const names = [...new Set(images.keys().map(entryOfData))].join(", ");
  log.error(`ran ${names} apart from the grid, and ${describeSetAside(aside)}`);
}
