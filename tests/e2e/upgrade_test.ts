// Real boxes get new code one after another, with snapshots and kills on the way, while clients count.

import { rollUpgrade } from "../soak/rolling/rolling.ts";
import { olderBuild } from "./older.ts";
import { Workspace } from "./support.ts";

/** The latest release. */
const unpack = olderBuild("3777d019");

Deno.test({
  name: "Ovid is upgraded from the latest release, box by box: no answer is lost",
  ignore: unpack === undefined,
  async fn() {
    using workspace = new Workspace();
    await unpack?.(workspace.path);
    await rollUpgrade({ clients: 4, consensus: "vr", older: workspace.path });
  },
});

Deno.test("a plugin is upgraded from version 1 to 2, box by box: no answer is lost", async () => {
  await rollUpgrade({ clients: 4, consensus: "paxos" });
});
