// Writes a grid, its plugins, its activities and their packages into a folder that runs without
// their project.

import { dirname, join, relative } from "@std/path";
import { applyEdits, modify } from "jsonc-parser";
import { ifThere } from "../../box/if_there.ts";
import type { ImportGraph } from "../../box/plugins/graph.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { quote } from "../../core/text/wording.ts";
import { UsageError } from "../shell/command.ts";
import { describeFileError } from "../shell/files.ts";
import { commonFolder, type GridFiles } from "./files.ts";
import { CarriedPackages } from "./packages.ts";

/**
 * Writes the folder `out`, which must be new or empty; returns the path of the grid's file in it.
 */
export async function writeFolder(
  files: GridFiles,
  graph: ImportGraph,
  out: string,
): Promise<string> {
  const [[grid, gridText] = ["", ""], ...modules] = files;
  const root = commonFolder(files);
  const packages = new CarriedPackages(graph);
  const placeOf = (path: string) => join(out, relative(root, path));
  const cannot = `Cannot write folder ${quote(out)}`;
  const { links } = packages.addDeclared();
  const made = [...packages.ownMap(root), ...packages.whole(root)];
  try {
    if (ifThere(() => Array.from(Deno.readDirSync(out)).length)) {
      throw new UsageError(`${cannot}: it has files already; delete it, or name another`);
    }
    for (const path of [...files.keys(), ...made.map(([path]) => path)]) {
      await Deno.mkdir(dirname(placeOf(path)), { recursive: true });
    }
    // Copy the grid file's mode, since the file may hold passwords.
    const mode = (await Deno.stat(grid)).mode ?? 0o600;
    await Deno.writeTextFile(placeOf(grid), withoutSimulation(gridText, grid), { mode });
    for (const [path] of modules) await Deno.copyFile(path, placeOf(path));
    for (const [path, content] of made) {
      await Deno.writeFile(
        placeOf(path),
        typeof content === "string" ? new TextEncoder().encode(content) : content,
      );
    }
    for (const path of packages.executables(root)) await Deno.chmod(placeOf(path), 0o755);
    for (const [path, target] of links) {
      const link = join(out, "node_modules", path);
      await Deno.mkdir(dirname(link), { recursive: true });
      await Deno.symlink(relative(dirname(path), target), link);
    }
  } catch (error) {
    if (error instanceof UsageError) throw error;
    throw new UsageError(`${cannot}: ${describeFileError(error, "folder")}`);
  }
  return placeOf(grid);
}

/**
 * Removes "simulation" from a grid's text. Its modules are not exported, and a grid that names
 * missing modules fails `ovid check`.
 */
function withoutSimulation(text: string, path: string): string {
  if (parseGrid(text, path).draft.simulation === undefined) return text;
  return applyEdits(text, modify(text, ["simulation"], undefined, {}));
}
