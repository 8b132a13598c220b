// Shared code of the tests that install the npm package.

import { assertEquals, assertMatch } from "@std/assert";
import { join } from "@std/path";
import { fine, freeOffset, projectPath } from "./support.ts";

const { version } = JSON.parse(Deno.readTextFileSync(projectPath("package.json")));

export const installFlags = ["--no-audit", "--no-fund", "--prefer-offline"];

/** The archive that `ovid new service` has put into a project. */
export const archiveIn = (project: string) => join(project, "vendor", `ovid-${version}.tgz`);

/** What every install must give: the program, and the client for Node. */
export async function assertWorks(cwd: string): Promise<void> {
  const box = ["ovid", "box", `--port-offset=${freeOffset([5000, 5001])}`];
  assertEquals((await fine("npx", box, { cwd, stdin: "put a 1\nget a\n" })).stdout, "ok\n1\n");
  await fine("npx", ["ovid", "new", "agent", "counter", "--into", "own"], { cwd });
  assertMatch((await fine("npx", ["ovid", "test", "own"], { cwd })).stdout, /\| [1-9]\d* passed/);
  assertEquals((await fine("node", importClient, { cwd })).stdout, "function\n");
}

export const importClient = [
  "-e",
  'import("ovid/client").then((it) => console.log(typeof it.GobbyClient))',
];
