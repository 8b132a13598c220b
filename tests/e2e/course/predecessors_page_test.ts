// Runs the master's script in docs/predecessors.md. Only the ports differ.

import { freeOffset, originalPorts } from "../../ports.ts";
import { linuxTest } from "../../rigs/linux.ts";
import { followPage } from "../shared/page_shell.ts";
import { projectPath, Workspace } from "../shared/support.ts";

linuxTest("docs/predecessors.md: the master's script prints what the page says", async () => {
  using workspace = new Workspace();
  using _turn = await originalPorts();
  // The servers link to each other from port 3000 on.
  const offset = freeOffset([3000, 3001, 10_000, 10_001]);
  const page = Deno.readTextFileSync(projectPath("docs/predecessors.md"))
    .replace(/^ovid master/m, `$& --port-offset=${offset}`);
  await followPage(page, workspace.path);
});
