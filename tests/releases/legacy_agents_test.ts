// The data of each release tell whose rules their agents keep, even without the file `reserve`.

import { assertEquals } from "@std/assert";
import { join } from "@std/path";
import { legacyAgentsIn } from "../../admin/legacy/format4_agents.ts";
import { exists } from "../../box/if_there.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { slow } from "../rigs/slow.ts";
import { archiveNames, readArchive } from "./data_archive.ts";
import { releasesSince } from "./releases.ts";
import { Site } from "./service/site.ts";

for (const name of archiveNames("").filter((name) => name.includes("_service_"))) {
  const isLegacy = !releasesSince("0.2.0").some((release) => name.startsWith(release));
  const tier = name.includes("_one_") ? Deno : slow;

  tier.test(`${isLegacy ? "all" : "no"} agents of ${name} keep the rules of 0.1`, async () => {
    const archive = readArchive(name);
    const files = Object.entries(archive.files).filter(([path]) => !/reserve$|\.sqlite/.test(path));
    using site = new Site({ ...archive, files: Object.fromEntries(files) });
    const { grid } = parseGrid(Deno.readTextFileSync(site.gridFile(-1)), site.gridFile(-1));
    const folder = ["backup", ".ovid/grid"].map((path) => join(site.folder, path)).find(exists);
    const found = await legacyAgentsIn(folder, { grid });
    const fillers = grid.agents.keys().filter((id) => id.startsWith("filler"));
    assertEquals(
      new Set(found),
      new Set(isLegacy ? [...Object.keys(archive.agents), ...fillers] : []),
    );
  });
}
