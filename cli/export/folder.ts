// Writes a grid, its plugins, its activities and their packages into a folder that runs without their project.

import { dirname, join, relative } from "@std/path";
import { ifThere } from "../../box/if_there.ts";
import type { ImportGraph } from "../../box/plugins/graph.ts";
import { quote } from "../../core/config/wording.ts";
import { UsageError } from "../shell/command.ts";
import { describeFileError } from "../shell/files.ts";
import { commonFolder, type GridFiles } from "./files.ts";
import { CarriedPackages } from "./packages.ts";

/** Writes the folder `out`, which must be new or empty; returns the path of the grid's file in it. */
export async function writeFolder(
  files: GridFiles,
  graph: ImportGraph,
  out: string,
): Promise<string> {
  const root = commonFolder(files);
  const packages = new CarriedPackages(graph);
  const placeOf = (path: string) => join(out, relative(root, path));
  const cannot = `Cannot write folder ${quote(out)}`;
  const made = [...packages.ownMap(root), ...packages.whole(root)];
  try {
    if (ifThere(() => Array.from(Deno.readDirSync(out)).length)) {
      throw new UsageError(`${cannot}: it has files already; delete it, or name another`);
    }
    for (const path of [...files.keys(), ...made.map(([path]) => path)]) {
      await Deno.mkdir(dirname(placeOf(path)), { recursive: true });
    }
    // A copy keeps its mode, and a grid may hold passwords.
    for (const path of files.keys()) await Deno.copyFile(path, placeOf(path));
    for (const [path, content] of made) {
      await Deno.writeFile(
        placeOf(path),
        typeof content === "string" ? new TextEncoder().encode(content) : content,
      );
    }
  } catch (error) {
    if (error instanceof UsageError) throw error;
    throw new UsageError(`${cannot}: ${describeFileError(error, "folder")}`);
  }
  const [grid = ""] = files.keys();
  return placeOf(grid);
}
