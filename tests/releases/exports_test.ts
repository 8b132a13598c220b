// A box that got another's volume would lose its data. cli/export/export_test.ts has the same for 3777d019.

import { assert, assertEquals, assertNotEquals } from "@std/assert";
import { join } from "@std/path";
import { command } from "../../cli/export/export.ts";
import { type System, volumesIn } from "../../cli/export/volumes.ts";
import { parseCall } from "../../cli/shell/command.ts";
import { exportedGrids, exportsFile } from "./exports_grids.ts";
import { releasesSince } from "./releases.ts";

/** The volumes of today's export, in a new folder that has this record of volumes, if any. */
async function exportVolumes(system: System, record: string | undefined, ...flags: string[]) {
  const folder = Deno.makeTempDirSync({ prefix: "ovid-releases-" });
  const [grid, out] = [join(folder, "g.json"), join(folder, "out")];
  try {
    Deno.writeTextFileSync(grid, JSON.stringify(exportedGrids.at(-1)));
    if (record !== undefined) Deno.copyFileSync(record, join(folder, "g.volumes"));
    const call = parseCall(command, [system, grid, "--out", out, "--insecure", ...flags]);
    assert(call !== undefined);
    assertEquals(await command.run(call), 0);
    return volumesIn(system, Deno.readTextFileSync(out));
  } finally {
    Deno.removeSync(folder, { recursive: true });
  }
}

for (const release of releasesSince("8cd9f530")) {
  for (const system of ["compose", "kubernetes"] as const) {
    Deno.test(`ovid export ${system}: each box keeps the volume that ${release} gave it`, async () => {
      const old = exportsFile(`${release}_${system}`);
      const released = volumesIn(system, Deno.readTextFileSync(old));
      assertEquals(released.size, 4);
      assertNotEquals(await exportVolumes(system, undefined), released);
      assertEquals(await exportVolumes(system, exportsFile(`${release}_volumes`)), released);
      assertEquals(await exportVolumes(system, undefined, "--from", old), released);
    });
  }
}
