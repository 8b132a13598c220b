// The sources of an older build, for its data, or for boxes that must work with today's.

import { execFile, spawnSync } from "node:child_process";
import { promisify } from "node:util";
import { join, toFileUrl } from "@std/path";
import type { AgentClient } from "../../../client/agent_client.ts";
import { builtOnce } from "../../built_once.ts";
import { commitOf } from "../../releases/releases.ts";
import { projectPath } from "./support.ts";

const run = promisify(execFile);

/** Whether the history has the commit of a release. A shallow clone may lack it. */
export function hasCommit(release: string): boolean {
  const tree = `${commitOf(release)}^{tree}`;
  return spawnSync("git", ["-C", projectPath(), "cat-file", "-e", tree]).status === 0;
}

/** Writes the sources of a release, or those below `path`, into an existing folder. */
export async function unpackCommit(release: string, folder: string, path = "."): Promise<void> {
  const script = 'git archive --format=tar "$1" "$3" | tar -x -C "$2"';
  await run("sh", ["-c", script, "sh", commitOf(release), folder, path], { cwd: projectPath() });
}

/** The folder with the sources of a release. They are compiled already, which no deadline of a test allows for. */
export function sourcesOf(release: string): Promise<string> {
  return builtOnce(release, async (cwd) => {
    await unpackCommit(release, cwd);
    await run(Deno.execPath(), ["cache", "--quiet", "cli/main.ts", "mod.ts"], { cwd });
  });
}

/** The client class of a release, for boxes that today's client refuses. */
export async function clientClassOf(release: string): Promise<typeof AgentClient> {
  const entry = toFileUrl(join(await sourcesOf(release), "client/mod.ts"));
  return (await import(entry.href)).AgentClient;
}
