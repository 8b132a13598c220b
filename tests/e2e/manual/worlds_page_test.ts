// Runs docs/teaching/worlds.md.

import { linuxTest } from "../../rigs/linux.ts";
import { followPage } from "../shared/page_shell.ts";
import { projectPath, Workspace } from "../shared/support.ts";

linuxTest("the manual's world, workload and scenario pass", async () => {
  using workspace = new Workspace();
  const page = Deno.readTextFileSync(projectPath("docs/teaching/worlds.md"));
  await followPage(page, workspace.path);
});
