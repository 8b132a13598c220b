// Keeps a box from starting on the volume of another box.

import { join } from "@std/path";
import { readBox } from "../core/config/address.ts";
import type { Grid } from "../core/grid/grid.ts";
import type { AgentId, BoxId } from "../core/id.ts";
import {
  checkedBody,
  type CheckedContent,
  readContent,
  writeChecked,
} from "../box/journal/checked_file.ts";
import { gridError } from "./error.ts";

const fileName = "owner";

/**
 * The box that a data folder is marked for, if any. A release or a user writes only an address, without a checksum.
 *
 * @throws {OvidError} `journal.corrupt` or `format.newer`
 */
export function readOwner(folder: string): CheckedContent<string> | undefined {
  return readContent(join(folder, fileName), {
    format: "owner",
    advice: "Replace all of its text with the address of the box whose data these are",
    checked: (text) => checkedBody("owner", text)?.trim(),
    unchecked: (text) => readBox(text.trim()).box,
  });
}

/**
 * Marks `folder` as that of `box`.
 *
 * @param stored The agents that have data in it. They identify the owner of a folder without a mark.
 * @param remedy What else the user can do about a folder of another box.
 * @throws {OvidError} `start.foreign_data` if it is another box's; what {@linkcode readOwner} throws.
 */
export function claimData(
  folder: string,
  grid: Grid,
  box: BoxId,
  stored: Iterable<AgentId>,
  remedy = "Give it another folder",
): void {
  const file = join(folder, fileName);
  const { value: marked, isChecked } = readOwner(folder) ?? {};
  if (marked === box && isChecked) return;
  const homes = Array.from(stored).flatMap((id) => grid.agents.get(id)?.box ?? []);
  // A mark that names no box of the grid may be the former address of this one.
  const owner = grid.boxes.find((other) => other === marked) ??
    (homes.includes(box) ? box : homes[0] ?? box);
  if (owner !== box) {
    throw gridError(
      "start.foreign_data",
      `Cannot start box ${box}: ${folder} has the data of box ${owner}. ${remedy}, ` +
        `or write ${box} into ${file} if this box is to have them, in place of all its text`,
    );
  }
  writeChecked("owner", file, `${box}\n`);
}
