// What commands look up about the boxes of a grid: which one a user means, where its data is, and who has a terminal.

import { join } from "@std/path";
import { isFolder } from "../../box/if_there.ts";
import { readBox } from "../../core/config/address.ts";
import type { Grid } from "../../core/grid.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import { unknownWord, UsageError } from "../shell/command.ts";
import type { RunnableGrid } from "./file.ts";
import { gridFolder } from "./secret.ts";
import { fileNameOf } from "./security.ts";

/** The box of `grid` that `text` refers to. */
export function requireBox(grid: Grid, text: string): BoxId {
  const read = readBox(text);
  const box = grid.boxes.find((each) => "box" in read && each === read.box);
  if (box !== undefined) return box;
  throw new UsageError(unknownWord(`box ${JSON.stringify(text)}`, text, grid.boxes));
}

export function dataFolder(gridFile: string, box: BoxId): string {
  const [name = "", ...olderNames] = folderNames(box).map((name) =>
    join(gridFolder(gridFile), name)
  );
  return olderNames.find(isFolder) ?? name;
}

/** The folder names of a box. Older versions used the plain address, so data under that name is still found. */
export function folderNames(box: BoxId): readonly string[] {
  return [fileNameOf(box), ...Deno.build.os === "windows" ? [] : [box]];
}

export function terminalsOf(grid: Grid, definitions: RunnableGrid["definitions"]): AgentId[] {
  return [...grid.agents.values()]
    .filter((entry) => definitions.get(entry.type)?.devices?.includes("terminal"))
    .map((entry) => entry.id);
}
