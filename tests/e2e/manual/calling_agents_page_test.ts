// Runs docs/services/calling_agents.md, and then docs/testing/simulation.md, which puts a race into the same service.

import { linuxTest } from "../../rigs/linux.ts";
import { followPage } from "../shared/page_shell.ts";
import { freePorts, projectPath, Workspace } from "../shared/support.ts";

const read = (page: string) => Deno.readTextFileSync(projectPath("docs", page));

linuxTest("the manual's agents call each other, and the simulator finds their race", async () => {
  using workspace = new Workspace();
  const [port = 0] = freePorts(1);
  // Addresses are part of what a seed draws, so the grid file keeps that of the page.
  const calling = read("services/calling_agents.md")
    .replaceAll(/^ovid \w+/gm, `$& --port-offset=${port - 5401}`);
  await followPage(calling + read("testing/simulation.md"), workspace.path);
});
