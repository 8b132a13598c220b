// Lets a release write its files in exports/:
//
//   deno run -A tests/releases/exports_write.ts VERSION SOURCE
//
// The grid gets a box after its first export, so that the order of the volumes is not that of the boxes.

import { join, resolve } from "@std/path";
import { exportedGrids, exportsFile } from "./exports_grids.ts";

const [release = "", given = ""] = Deno.args;
const source = resolve(given);
const folder = Deno.makeTempDirSync({ prefix: "ovid-release-" });
const program = ["-A", "--no-check", "-c", join(source, "deno.json"), join(source, "cli/main.ts")];

for (const grid of exportedGrids) {
  Deno.writeTextFileSync(join(folder, "g.json"), JSON.stringify(grid));
  for (const system of ["compose", "kubernetes"]) {
    const args = [
      "run",
      ...program,
      "export",
      system,
      "g.json",
      "--insecure",
      `--out=${system}.yaml`,
    ];
    const { success } = await new Deno.Command(Deno.execPath(), { args, cwd: folder }).spawn()
      .status;
    if (!success) throw new Error(`Cannot export for ${system}`);
    Deno.copyFileSync(join(folder, `${system}.yaml`), exportsFile(`${release}_${system}`));
  }
}
Deno.copyFileSync(join(folder, "g.volumes"), exportsFile(`${release}_volumes`));
Deno.removeSync(folder, { recursive: true });
