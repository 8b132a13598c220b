// Runs docs/tutorial.md. Only the ports differ.

import { followPage } from "../e2e/shared/page_shell.ts";
import { freePorts, projectPath, Workspace } from "../e2e/shared/support.ts";
import { linuxTest } from "../rigs/linux.ts";

linuxTest("docs/tutorial.md: a service is built, fixed, replicated and repaired", async () => {
  using workspace = new Workspace();
  const written = ["5301", "5302", "5303", "8080"];
  const free = freePorts(written.length).map(String).sort();
  // Addresses are part of what a seed draws, so simulations get those of the page.
  const back = free.map((port, index) => `s/\\b${port}\\b/${written[index]}/`).join(";");
  const page = Deno.readTextFileSync(projectPath("docs", "tutorial.md"))
    .replaceAll(/\b\d{4}\b/g, (port) => free[written.indexOf(port)] ?? port)
    .replaceAll(/^ovid sim grid/gm, `sed '${back}' grid.json > written.json; ovid sim written`);
  await followPage(page, workspace.path);
});
